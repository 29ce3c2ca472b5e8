package prune

import (
	"cmp"
	"context"
	"fmt"

	"golang.org/x/sync/errgroup"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/backups/scope"
	"github.com/quorate/quorate/internal/operator/resource"
)

// parallelWrites is the number of EtcdBackups that are changed at a time.
const parallelWrites = 8

// HasAction reports whether backups or a Job are to be changed.
func (p *Part) HasAction() bool { return p.Decision.Action != None }

// Act performs the decision. Each action is idempotent.
func (p *Part) Act(ctx context.Context, a *act.Actor) (_ *scope.Event, err error) {
	d := p.Decision
	switch d.Action {
	case None:
		return nil, nil
	case StartJob:
		err = p.startJob(ctx, a)
	case StopJob:
		err = a.DeleteJob(ctx, p.targets[d.Store].job)
	default:
		err = p.changeBackups(ctx, a)
	}
	if err != nil {
		return nil, err
	}

	if p.Observation = p.Observation.AfterAction(d); d.Action == Unmark && d.IsLate {
		p.record.LateReprieves++
	}
	if d.Message.IsEmpty() {
		return nil, nil
	}
	event := &scope.Event{Action: string(d.Action), Reason: reason.Retention, Message: d.Message}
	if len(d.Backups) > 0 { // Kubernetes merges Events that differ only in their text.
		event.Related = p.Scope.BackupReference(d.Backups[0])
	}
	return event, nil
}

// Reject records that the API server has rejected the Job.
func (p *Part) Reject(cause message.Message) { p.Observation.CreateError = cause }

func (p *Part) startJob(ctx context.Context, a *act.Actor) error {
	var backups []*v1alpha1.EtcdBackup
	for _, name := range p.Decision.Backups {
		backups = append(backups, p.Scope.Backups[name])
	}

	t, in := p.targets[p.Decision.Store], a.JobInputs(p.Scope.Cluster, backups...)
	if t.store == nil {
		return act.NotYetf("the backups have become due after their store was observed")
	}
	in.Store = t.store.Spec
	job := resource.GuardJob(resource.PruneJob(p.Scope.Schedule, backups, t.settings, in), a.Now())
	job.Annotations[resource.AnnotationPruneScope] = t.inputs
	if err := a.CreateJob(ctx, job); err != nil {
		return &scope.CreateError{Object: "the Job that deletes them", Err: err}
	}
	return nil
}

func (p *Part) changeBackups(ctx context.Context, a *act.Actor) error {
	var group errgroup.Group
	group.SetLimit(parallelWrites)
	for _, name := range p.Decision.Backups {
		group.Go(func() error {
			if err := changeBackup(ctx, a, cmp.Or(p.Scope.Backups[name], p.released[name]), p.Decision); client.IgnoreNotFound(err) != nil {
				return fmt.Errorf("%s EtcdBackup %q: %w", p.Decision.Action, name, err)
			}
			return nil
		})
	}
	return group.Wait()
}

// changeBackup writes only to an EtcdBackup that is unchanged since the observation.
func changeBackup(ctx context.Context, a *act.Actor, b *v1alpha1.EtcdBackup, d Decision) error {
	changed := b.DeepCopy()
	switch d.Action {
	case Mark, Unmark:
		changed.Status.DeletionTime = scope.TimeOrNil(d.DeletionTime)
		return a.PatchStatus(ctx, b, changed)
	case Release:
		delete(changed.Labels, v1alpha1.LabelSchedule)
		return a.Patch(ctx, b, changed)
	case Forget, DeleteObjects:
		return a.Client.Delete(ctx, b, act.PreconditionsFor(b))
	default:
		return fmt.Errorf("unsupported action %s", d.Action)
	}
}
