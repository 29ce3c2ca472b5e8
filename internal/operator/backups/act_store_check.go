package backups

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/backups/scheduleplan"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/internal/operator/resource"
)

// maxExpectedBackups limits how many backups one Job checks, so that the indexes of the missing ones fit into its
// termination message.
const maxExpectedBackups = 200

// checkStore creates the store check Job. If the previous Job still exists, checkStore deletes it and returns ErrNotYet.
func (a Actor) checkStore(ctx context.Context, s *ScheduleScope) error {
	if old := s.StoreCheck; old != nil {
		if err := a.DeleteJob(ctx, old); err != nil {
			return err
		}
		return act.NotYetf("Job %q of the last time goes first", old.Name)
	}
	request := resource.StoreCheckRequest{
		NamePrefix: timetable.NamePrefix(s.Schedule.Name), ExpectedBackups: expectedBackupNames(s),
		Cluster: s.Cluster, Scope: s.CheckScope, RecoveryScope: s.RecoveryScope, ExpireArchive: s.ExpireArchive,
	}
	in := a.JobInputs(s.Cluster, slices.Collect(maps.Values(s.Backups))...)
	in.Store = s.Store.Spec
	return a.CreateJob(ctx, resource.StoreCheckJob(s.Schedule, request, in))
}

// expectedBackupNames returns the names, within the store, of the newest backups that should exist there.
func expectedBackupNames(s *ScheduleScope) []backupformat.Name {
	var backups []*v1alpha1.EtcdBackup
	for _, b := range s.Backups {
		complete := meta.IsStatusConditionTrue(b.Status.Conditions, v1alpha1.ConditionComplete)
		if complete && b.DeletionTimestamp == nil && b.Status.StoreURL == storeref.URL(s.Store) {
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

// setBackupAvailability records in a backup's Available condition whether it exists in the store. It uses optimistic
// locking.
func (a Actor) setBackupAvailability(ctx context.Context, s *ScheduleScope, d scheduleplan.Decision) error {
	b := s.Backups[d.Backup]
	if b == nil {
		return act.NotYetf("EtcdBackup %q was not observed", d.Backup)
	}
	marked, status := b.DeepCopy(), metav1.ConditionTrue
	if d.ActionReason == reason.MissingInStore {
		status = metav1.ConditionFalse
	}
	meta.SetStatusCondition(&marked.Status.Conditions, metav1.Condition{
		Type: v1alpha1.ConditionAvailable, Status: status, Reason: string(d.ActionReason), Message: BackupPrinter(b).Print(d.ActionMessage),
		ObservedGeneration: b.Generation,
	})
	if err := a.PatchStatus(ctx, b, marked); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("mark EtcdBackup %q: %w", d.Backup, err)
	}
	return nil
}
