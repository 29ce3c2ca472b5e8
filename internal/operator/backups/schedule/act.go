package schedule

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/backups/scope"
	"github.com/quorate/quorate/internal/operator/resource"
)

// HasAction reports whether a backup is to be created or deleted.
func (p *Part) HasAction() bool { return p.Decision.Action != None }

// Act creates or deletes an EtcdBackup. Both are idempotent: a backup is named after its time slot, and is deleted only if it is
// unchanged since the observation.
func (p *Part) Act(ctx context.Context, a *act.Actor) (*scope.Event, error) {
	d := p.Decision
	switch d.Action {
	case None:
		return nil, nil
	case Make:
		if err := p.createBackup(ctx, a, d.Backup); err != nil {
			return nil, &scope.CreateError{Object: "the backup that is due", Err: err}
		}
		p.Made, p.Observation = d, p.Observation.AfterAction(d, a.Now())
	case Delete:
		b := p.Scope.Backups[d.Backup]
		if b == nil {
			return nil, act.NotYetf("EtcdBackup %q was not observed", d.Backup)
		}
		if err := a.Client.Delete(ctx, b, act.PreconditionsFor(b)); client.IgnoreNotFound(err) != nil {
			return nil, fmt.Errorf("delete EtcdBackup %q: %w", d.Backup, err)
		}
	}
	return &scope.Event{Action: string(d.Action), Reason: d.ActionReason, Message: d.ActionMessage, Related: p.Scope.BackupReference(d.Backup)}, nil
}

// Reject records that the API server has rejected the new EtcdBackup.
func (p *Part) Reject(cause message.Message) { p.Observation.CreateError = cause }

// createBackup creates an EtcdBackup, and marks it as the schedule's own in its status, which no author of an EtcdBackup can write.
func (p *Part) createBackup(ctx context.Context, a *act.Actor, name string) error {
	s := p.Scope
	b := resource.ScheduledBackup(s.Schedule, s.Store, name)
	if period := p.Observation.Archive.Period; period != "" {
		b.Annotations[v1alpha1.AnnotationArchivePeriod] = period
	}
	if s.Cluster != nil {
		podsettings.AddMetadata(b, s.Cluster.Spec.CommonMetadata)
	}

	err := a.Client.Create(ctx, b, client.FieldOwner(act.FieldManager))
	if apierrors.IsAlreadyExists(err) {
		b = &v1alpha1.EtcdBackup{}
		err = a.APIReader.Get(ctx, client.ObjectKey{Namespace: s.Schedule.Namespace, Name: name}, b)
		if err == nil && !resource.IsAsScheduled(s.Schedule, s.Store, b) {
			return act.NotYetf("another EtcdBackup has the name %q", name)
		}
	}
	if err != nil {
		return fmt.Errorf("create EtcdBackup %q: %w", name, err)
	}

	// The patch has the UID instead of the version, because the EtcdBackup controller writes the status at the same time.
	mark := fmt.Appendf(nil, `{"metadata":{"uid":%q},"status":{"scheduleName":%q}}`, b.UID, s.Schedule.Name)
	if err := a.Client.Status().Patch(ctx, b, client.RawPatch(types.MergePatchType, mark), client.FieldOwner(act.FieldManager)); err != nil {
		return fmt.Errorf("mark EtcdBackup %q: %w", name, err)
	}
	return nil
}
