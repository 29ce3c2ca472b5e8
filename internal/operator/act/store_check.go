package act

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backupplan/schedule"
	"github.com/quorate/quorate/internal/operator/backupplan/series"
	"github.com/quorate/quorate/internal/operator/resource"
)

// maxExpected bounds how many backups a Job is asked for: their places fit into its
// last word.
const maxExpected = 200

// checkStore makes the Job that looks through the store, once that of the last time is gone.
func (a *Actor) checkStore(ctx context.Context, s *ScheduleSituation) error {
	if old := s.StoreCheck; old != nil {
		if err := a.deleteJob(ctx, old); err != nil {
			return err
		}
		return notYetf("Job %q of the last time goes first", old.Name)
	}
	request := resource.StoreCheckRequest{Before: schedule.Before(s.Schedule.Name), Expect: expected(s)}
	return a.createJob(ctx, resource.StoreCheckJob(s.Schedule, request, resource.BackupImages{Backup: a.BackupImage}))
}

// expected are the newest backups that shall be in the store, by their names there.
func expected(s *ScheduleSituation) []string {
	var those []*v1alpha1.EtcdBackup
	for _, b := range s.Backups {
		complete := meta.IsStatusConditionTrue(b.Status.Conditions, v1alpha1.ConditionComplete)
		if complete && b.DeletionTimestamp == nil && resource.SameStore(b.Spec.Store, s.Schedule.Spec.Template.Store) {
			those = append(those, b)
		}
	}
	slices.SortFunc(those, func(a, b *v1alpha1.EtcdBackup) int {
		return cmp.Or(b.CreationTimestamp.Compare(a.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
	var names []string
	for _, b := range those[:min(len(those), maxExpected)] {
		names = append(names, resource.BackupName(b))
	}
	return names
}

// mark says on a backup, as it was observed, whether it is in the store.
func (a *Actor) mark(ctx context.Context, s *ScheduleSituation, d series.Decision) error {
	b := s.Backups[d.Backup]
	if b == nil {
		return notYetf("EtcdBackup %q was not observed", d.Backup)
	}
	marked, status := b.DeepCopy(), metav1.ConditionTrue
	if d.Because == series.ReasonMissingInStore {
		status = metav1.ConditionFalse
	}
	meta.SetStatusCondition(&marked.Status.Conditions, metav1.Condition{
		Type: v1alpha1.ConditionAvailable, Status: status, Reason: string(d.Because), Message: d.Why, ObservedGeneration: b.Generation,
	})
	if err := a.patchStatus(ctx, b, marked); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("mark EtcdBackup %q: %w", d.Backup, err)
	}
	return nil
}
