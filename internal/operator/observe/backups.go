package observe

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/objectcache"
)

// observeArchiving records in res whether the members must serve an archiver. Package backups observes the archive itself.
func (o *Observer) observeArchiving(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result) error {
	schedules, err := o.ListSchedulesOf(ctx, client.ObjectKeyFromObject(c))
	s := FindArchivingSchedule(schedules)
	res.archived = s != nil && !s.Spec.Suspend
	res.Observation.Archived = res.archived
	return err
}

// ListSchedulesOf returns the schedules that back up the named source, sorted by name.
func (o *Observer) ListSchedulesOf(ctx context.Context, name client.ObjectKey) ([]v1alpha1.EtcdBackupSchedule, error) {
	list := &v1alpha1.EtcdBackupScheduleList{}
	if err := o.CacheReader().List(ctx, list, client.InNamespace(name.Namespace), objectcache.OfSource(name.Name)); err != nil {
		return nil, fmt.Errorf("list EtcdBackupSchedules: %w", err)
	}
	slices.SortFunc(list.Items, func(a, b v1alpha1.EtcdBackupSchedule) int { return strings.Compare(a.Name, b.Name) })
	return slices.DeleteFunc(list.Items, func(s v1alpha1.EtcdBackupSchedule) bool { return s.DeletionTimestamp != nil }), nil
}

// FindArchivingSchedule returns the oldest schedule that archives by its spec, or else one that does by default, or nil.
func FindArchivingSchedule(schedules []v1alpha1.EtcdBackupSchedule) *v1alpha1.EtcdBackupSchedule {
	var oldest, byDefault *v1alpha1.EtcdBackupSchedule
	for i := range schedules {
		switch s := &schedules[i]; {
		case s.EffectiveArchive() == nil:
		case s.Spec.Archive == nil:
			byDefault = cmp.Or(byDefault, s)
		case oldest == nil || s.IsOlderThan(oldest):
			oldest = s
		}
	}
	return cmp.Or(oldest, byDefault)
}

// RecordedOutcome returns the final outcome in the backup's status, or "" if the backup has not finished.
func RecordedOutcome(b *v1alpha1.EtcdBackup) backupplan.Outcome {
	c := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionComplete)
	switch {
	case c == nil:
		return ""
	case c.Status == metav1.ConditionTrue:
		return backupplan.OutcomeComplete
	case meta.IsStatusConditionTrue(b.Status.Conditions, v1alpha1.ConditionFailed):
		return backupplan.OutcomeFailed
	}
	return ""
}

// IsDeletionDeferred reports whether the requested deletion of a backup's data waits for a restore.
func IsDeletionDeferred(b *v1alpha1.EtcdBackup) bool {
	c := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionDataDeleted)
	return c != nil && c.Reason == string(reason.WaitingForRestore)
}

// findRunningBackup returns the name of a backup that the restore would interrupt, or "". Backups created after the
// restore are ignored, because a frequent schedule would otherwise block the restore forever.
func (o *Observer) findRunningBackup(ctx context.Context, r *v1alpha1.EtcdRestore) (name string, _ error) {
	backups := &v1alpha1.EtcdBackupList{}
	if err := o.Cached.List(ctx, backups, client.InNamespace(r.Namespace), objectcache.OfCluster(r.Spec.ClusterName)); err != nil {
		return "", fmt.Errorf("list EtcdBackups: %w", err)
	}
	for _, b := range backups.Items {
		c := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionComplete)
		running := c != nil && slices.Contains(activeBackupReasons, reason.Reason(c.Reason))
		if running && IsBackupBeforeRestore(&b, r) {
			name = max(name, b.Name) // The name is written to a status, so the choice must be deterministic.
		}
	}
	return name, nil
}

// activeBackupReasons are the reasons of a backup that a restore waits for. A queued backup then starts without a slot.
var activeBackupReasons = []reason.Reason{reason.Queued, reason.Starting, reason.Running}

// IsBackupBeforeRestore reports whether a backup of the restore's cluster was created no later than the restore.
func IsBackupBeforeRestore(b *v1alpha1.EtcdBackup, r *v1alpha1.EtcdRestore) bool {
	return b.Spec.ClusterName == r.Spec.ClusterName && !r.CreationTimestamp.Before(&b.CreationTimestamp)
}
