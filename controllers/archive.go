package controllers

import (
	"context"
	"fmt"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups"
	"github.com/quorate/quorate/internal/operator/backups/archiveplan"
	"github.com/quorate/quorate/internal/operator/backups/scheduleplan"
)

// performArchiverAction starts or stops the archiver, if that is planned. It returns no error, because backups must
// continue without an archiver.
func (r *EtcdBackupScheduleReconciler) performArchiverAction(ctx context.Context, planned *schedulePlan) {
	action, observed := planned.archiveDecision.Action, planned.observedArchive
	if action == archiveplan.None {
		return
	}
	err := r.backupActor().DoArchiverAction(ctx, action, observed.Job, observed.DesiredJob)
	if isRejectedCreation(err) && action == archiveplan.Start {
		observed.Observation.Job.CreateError = describeRejection("the archiver's Job", err)
		planned.decideBackups(r.Observer.Now())
		return
	}
	if err != nil {
		log.FromContext(ctx).Error(err, "change the archiver's Job", "action", action)
		return
	}
	message := fmt.Sprintf("Starting the archiver, Job %q.", observed.Observation.Job.Name)
	if action == archiveplan.Stop {
		message = fmt.Sprintf("Deleting Job %q: the archiver has ended, is outdated or is not needed.", observed.Job.Name)
	}
	log.FromContext(ctx).Info(message, "action", action)
	r.recordEvent(planned.schedule, nil, false, string(reason.ArchiverChanged), string(action), message)
}

// decideBackups decides about the archive first, because it may delay a backup or ask for one.
func (p *schedulePlan) decideBackups(now time.Time) {
	p.archiveDecision = archiveplan.Next(p.observedArchive.Observation, now)
	p.observed.Observation.Archive = p.archiveDecision.Backups
	p.decision = scheduleplan.Next(p.observed.Observation, now)
}

// archiveInputsChanged accepts the updates of an EtcdCluster's status that stop the archiver, or need a new base.
func archiveInputsChanged() predicate.Predicate {
	return updatePredicate(func(old, updated *v1alpha1.EtcdCluster) bool {
		a, b := old.Status, updated.Status
		return (a.Record.Rewind == nil) != (b.Record.Rewind == nil) || a.Version != b.Version ||
			!slices.Equal(a.Record.OutvotedMembers, b.Record.OutvotedMembers) || backups.IsHibernating(old) != backups.IsHibernating(updated)
	})
}
