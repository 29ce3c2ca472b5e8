package scope

import (
	"context"
	"fmt"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/internal/operator/objectcache"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/resource"
)

// observeBackups reads the backups of the schedule's source, and finds those that belong to the schedule.
func (sc *Scope) observeBackups(ctx context.Context, o *observe.Observer) error {
	s, source := sc.Schedule, sc.Schedule.Spec.SourceName()
	ofSource := &v1alpha1.EtcdBackupList{}
	if err := o.Cached.List(ctx, ofSource, client.InNamespace(s.Namespace), objectcache.OfSource(source)); err != nil {
		return fmt.Errorf("list EtcdBackups: %w", err)
	}
	sc.SourceBackups = ofSource.Items
	for i := range sc.SourceBackups {
		sc.addBackup(&sc.SourceBackups[i], o.Now())
	}

	// Backups of other sources may occupy the schedule's names. The cache is enough, because the API server rejects a duplicate anyway.
	named, byName := &v1alpha1.EtcdBackupList{}, objectcache.NamedLike(timetable.Name(s.Name, o.Now()))
	if err := o.CacheReader().List(ctx, named, client.InNamespace(s.Namespace), byName, client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("list EtcdBackups: %w", err)
	}
	for i := range named.Items {
		if b := &named.Items[i]; b.Spec.SourceName() != source {
			if slot, hasSlotName := timetable.SlotOf(s.Name, b.Name); hasSlotName {
				sc.TakenSlots = append(sc.TakenSlots, slot)
			}
		}
	}
	return nil
}

// addBackup adds a backup of the schedule's source to each list that it belongs to.
func (sc *Scope) addBackup(b *v1alpha1.EtcdBackup, now time.Time) {
	backup := SummarizeBackup(b, now)
	if backup.IsSaving() || backup.IsDeletionActive(now) {
		sc.BusyBackups = append(sc.BusyBackups, b.Name)
	}

	isMember := sc.addSlot(b, backup.Inherited) && b.Labels[v1alpha1.LabelSchedule] == sc.Schedule.Name
	if isMember {
		backup.OtherLineage, backup.Adopted = mayBeOtherLineage(b, sc.Cluster), IsAdopted(b)
		sc.Backups[b.Name] = b
		sc.Summary.Backups = append(sc.Summary.Backups, backup)
	}

	// A manual backup in the schedule's store shows, before the next run, that the cause of a failure is fixed.
	isManualProof := b.Labels[v1alpha1.LabelSchedule] == "" && backup.IsVerified() && backup.Store == storeref.URL(sc.Store)
	if (isMember || isManualProof) && IsBackupOfCluster(b, sc.Cluster) {
		sc.ClusterBackups = append(sc.ClusterBackups, backup)
	}
}

// addSlot records the slot in the name of a backup as started or as taken, and reports whether the schedule has made or inherited the backup.
// Name and label prove nothing, because the author of an EtcdBackup chooses them. An inherited backup displaces none until it is adopted.
func (sc *Scope) addSlot(b *v1alpha1.EtcdBackup, inherited bool) bool {
	s := sc.Schedule
	slot, hasSlotName := timetable.SlotOf(s.Name, b.Name)
	if !hasSlotName {
		return false
	}

	// The schedule creates a backup and then marks it. If it was interrupted in between, the slot is still due, and it marks the backup then.
	isUnmarked := b.Status.ScheduleName == "" && resource.IsAsScheduled(s, sc.Store, b) && slot.Sub(b.CreationTimestamp.Time) <= timetable.MaxNameLead
	isOwn := b.Status.ScheduleName == s.Name || isUnmarked && b.Name == s.Status.LastBackup
	isOfPredecessor := inherited && slot.Before(s.CreationTimestamp.Time)
	switch {
	case isOwn, isOfPredecessor:
		sc.Summary.StartedSlots = append(sc.Summary.StartedSlots, slot)
		return true
	case !isUnmarked:
		sc.TakenSlots = append(sc.TakenSlots, slot)
	}
	return inherited
}
