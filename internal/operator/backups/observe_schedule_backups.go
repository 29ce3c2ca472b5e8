package backups

import (
	"context"
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/operator/backups/scheduleplan"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/internal/operator/objectcache"
	"github.com/quorate/quorate/internal/operator/resource"
)

// listScheduleBackups returns the backups of the schedule's source, and the backups of other sources that may occupy
// its names. The latter always come from the cache, because the API server rejects a duplicate name anyway.
func (o Observer) listScheduleBackups(ctx context.Context, s *v1alpha1.EtcdBackupSchedule) ([]v1alpha1.EtcdBackup, error) {
	ofSource, named := &v1alpha1.EtcdBackupList{}, &v1alpha1.EtcdBackupList{}
	if err := o.Cached.List(ctx, ofSource, client.InNamespace(s.Namespace), objectcache.OfSource(s.Spec.SourceName())); err != nil {
		return nil, fmt.Errorf("list EtcdBackups: %w", err)
	}
	byName := objectcache.NamedLike(timetable.Name(s.Name, o.Now()))
	if err := o.CacheReader().List(ctx, named, client.InNamespace(s.Namespace), byName, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list EtcdBackups: %w", err)
	}
	others := slices.DeleteFunc(named.Items, func(b v1alpha1.EtcdBackup) bool { return b.Spec.SourceName() == s.Spec.SourceName() })
	return append(ofSource.Items, others...), nil
}

// addScheduleBackups adds to res those backups that concern the schedule.
func (o Observer) addScheduleBackups(ctx context.Context, s *v1alpha1.EtcdBackupSchedule, backups []v1alpha1.EtcdBackup, res *ScheduleResult) (err error) {
	obs, cluster := &res.Observation, res.Cluster
	for i := range backups {
		b := &backups[i]
		summary := summarizeBackup(b, o.Now())
		isMember := res.addSlot(s, b, summary.Inherited) && b.Labels[v1alpha1.LabelSchedule] == s.Name
		if b.Spec.SourceName() != s.Spec.SourceName() {
			continue
		}
		if summary.IsSaving() || summary.IsDeletionActive(o.Now()) {
			obs.StoreCheck.OtherActiveBackups = append(obs.StoreCheck.OtherActiveBackups, b.Name)
		}
		if isMember {
			if summary.Outdated, err = o.isBackupOutdated(ctx, b, s, res.Store); err != nil {
				return err
			}
			summary.OtherLineage, summary.Adopted = mayBeOtherLineage(b, cluster), isAdopted(b)
			res.Backups[b.Name] = b
			obs.Backups = append(obs.Backups, summary)
		}
		// A manual backup in the schedule's store shows, before the next run, that the cause of a failure is fixed.
		isManualProof := b.Labels[v1alpha1.LabelSchedule] == "" && summary.IsVerified() && summary.Store == storeref.URL(res.Store)
		if (isMember || isManualProof) && isBackupOfCluster(b, cluster) {
			res.clusterBackups = append(res.clusterBackups, summary)
		}
	}
	return nil
}

// addSlot records the slot in the name of a backup as started or as taken, and reports whether the schedule has made or inherited the backup.
// Name and label prove nothing, because the author of an EtcdBackup chooses them. An inherited backup displaces none until it is adopted.
func (s *ScheduleResult) addSlot(owner *v1alpha1.EtcdBackupSchedule, b *v1alpha1.EtcdBackup, inherited bool) bool {
	slot, hasSlotName := timetable.SlotOf(owner.Name, b.Name)
	if !hasSlotName {
		return false
	}
	// The schedule creates a backup and then marks it. If it was interrupted in between, the slot is still due, and it marks the backup then.
	unmarked := b.Status.ScheduleName == "" && resource.IsAsScheduled(owner, s.Store, b) && slot.Sub(b.CreationTimestamp.Time) <= scheduleplan.MaxNameLead
	switch obs := &s.Observation; {
	case b.Spec.SourceName() != owner.Spec.SourceName():
		obs.TakenSlots = append(obs.TakenSlots, slot)
		return false
	case b.Status.ScheduleName == owner.Name, unmarked && b.Name == owner.Status.LastBackup, inherited && slot.Before(owner.CreationTimestamp.Time):
		obs.StartedSlots = append(obs.StartedSlots, slot)
		return true
	case !unmarked:
		obs.TakenSlots = append(obs.TakenSlots, slot)
	}
	return inherited
}
