package storecheck

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/backups/scope"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/internal/operator/status"
)

// maxExpectedBackups limits how many backups one Job checks, so that the indexes of the missing ones fit into its
// termination message.
const maxExpectedBackups = 200

// HasAction reports whether a Job is to be started, or its result to be recorded.
func (p *Part) HasAction() bool { return p.Decision.Action != None }

// Act starts a check, marks a backup, or lets WriteStatus record the result.
func (p *Part) Act(ctx context.Context, a *act.Actor) (_ *scope.Event, err error) {
	d := p.Decision
	event := &scope.Event{
		Action: string(d.Action), Reason: d.Reason, Message: d.Message, Warn: d.Reason == reason.MissingInStore || d.Reason == reason.StoreCheckFailed,
	}
	switch d.Action {
	case None:
		return nil, nil
	case Start:
		err = p.startJob(ctx, a)
	case Mark:
		event.Related, err = p.Scope.BackupReference(d.Backup), setAvailability(ctx, a, p.Scope.Backups[d.Backup], d, p.Observation.Job.StartedAt)
	case Record:
		p.WasRecorded, p.Observation = true, p.Observation.AfterAction(d)
	}
	return event, err
}

// Reject records that the API server has rejected the Job.
func (p *Part) Reject(cause message.Message) { p.Observation.CreateError = cause }

// startJob creates the Job. If the previous one still exists, it deletes that and returns act.ErrNotYet.
func (p *Part) startJob(ctx context.Context, a *act.Actor) error {
	if old := p.job; old != nil {
		if err := a.DeleteJob(ctx, old); err != nil {
			return err
		}
		return act.NotYetf("the previous Job %q is deleted first", old.Name)
	}

	sc := p.Scope
	request := resource.StoreCheckRequest{
		NamePrefix: timetable.NamePrefix(sc.Schedule.Name), ExpectedBackups: expectedBackupNames(sc),
		Cluster: sc.Cluster, Scope: p.Inputs, RecoveryScope: sc.ResultInputs.Recovery,
		ExpireArchive: p.expireArchive, KeepArchiveFor: p.keepArchiveFor,
	}
	in := a.JobInputs(sc.Cluster, slices.Collect(maps.Values(sc.Backups))...)
	in.Store = sc.Store.Spec
	job := resource.StoreCheckJob(sc.Schedule, request, in)
	resource.SetInputs(&job.ObjectMeta, sc.ResultInputs.OfStore())
	if err := a.CreateJob(ctx, job); err != nil {
		return &scope.CreateError{Object: "the Job that checks the store", Err: err}
	}
	return nil
}

// expectedBackupNames returns the names, within the store, of the newest backups that should exist there.
func expectedBackupNames(s *scope.Scope) []backupformat.Name {
	var backups []*v1alpha1.EtcdBackup
	for _, b := range s.Backups {
		complete := meta.IsStatusConditionTrue(b.Status.Conditions, v1alpha1.ConditionComplete)
		isLeaving := b.DeletionTimestamp != nil || b.Status.DeletionTime != nil
		if complete && !isLeaving && b.Status.StoreURL == storeref.URL(s.Store) {
			backups = append(backups, b)
		}
	}
	slices.SortFunc(backups, func(a, b *v1alpha1.EtcdBackup) int {
		return cmp.Or(b.CreationTimestamp.Compare(a.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
	var names []backupformat.Name
	for _, b := range backups[:min(len(backups), maxExpectedBackups)] {
		names = append(names, resource.BackupName(b))
	}
	return names
}

// RecordSightings marks the EtcdBackups whose data a restore has found missing or damaged, or present again.
func RecordSightings(ctx context.Context, a *act.Actor, sightings []observe.BackupSighting) (err error) {
	for _, found := range sightings {
		err = errors.Join(err, recordSighting(ctx, a, found))
	}
	return err
}

func recordSighting(ctx context.Context, a *act.Actor, found observe.BackupSighting) error {
	b := found.Backup
	s := sighting{backup: b.Name, found: found.Finding, startedAt: found.StartedAt, recorded: reason.InStore, recordedAt: b.CreationTimestamp.Time}
	if c := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionAvailable); c != nil {
		s.recorded, s.recordedAt = reason.Reason(c.Reason), c.LastTransitionTime.Time
	}

	if d := s.next(); d.Action == Mark {
		return setAvailability(ctx, a, b, d, found.StartedAt)
	}
	return nil
}

// setAvailability records in a backup's condition Available whether it exists in the store. It uses optimistic locking.
// The transition gets the start of the Job that has seen it, so that findings are ordered by one clock, that of the API server.
func setAvailability(ctx context.Context, a *act.Actor, b *v1alpha1.EtcdBackup, d Decision, jobStart time.Time) error {
	marked := b.DeepCopy()
	meta.SetStatusCondition(&marked.Status.Conditions, metav1.Condition{
		Type: v1alpha1.ConditionAvailable, Status: status.ConditionStatus(d.Reason == reason.InStore), Reason: string(d.Reason),
		Message: scope.NewBackupPrinter(b).Print(d.Message), ObservedGeneration: b.Generation, LastTransitionTime: metav1.NewTime(jobStart),
	})
	if err := a.PatchStatus(ctx, b, marked); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("mark EtcdBackup %q: %w", b.Name, err)
	}
	return nil
}
