package act

import (
	"context"
	"fmt"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backupplan"
	"github.com/quorate/quorate/internal/operator/backupplan/series"
	"github.com/quorate/quorate/internal/operator/resource"
)

// ScheduleSituation is what was observed live of the schedule that is acted on.
type ScheduleSituation struct {
	Schedule *v1alpha1.EtcdBackupSchedule
	// Backups are its own, by name.
	Backups map[string]*v1alpha1.EtcdBackup
	// StoreCheck is the Job that has looked through the store before; nil when there is
	// none.
	StoreCheck *batchv1.Job
}

// Schedule makes a backup, deletes or marks one, or has the store looked through. Each is one write that does nothing the
// second time: a backup is named after its slot, and one is deleted only as it was
// observed.
func (a *Actor) Schedule(ctx context.Context, s *ScheduleSituation, d series.Decision) error {
	switch d.Action {
	case series.Make:
		if err := a.create(ctx, resource.ScheduledBackup(s.Schedule, d.Backup)); err != nil {
			return fmt.Errorf("create EtcdBackup %q: %w", d.Backup, err)
		}
		return nil
	case series.Delete:
		b := s.Backups[d.Backup]
		if b == nil {
			return notYetf("EtcdBackup %q was not observed", d.Backup)
		}
		if err := a.retire(ctx, b, d.Because); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("delete EtcdBackup %q: %w", d.Backup, err)
		}
		return nil
	case series.CheckStore:
		return a.checkStore(ctx, s)
	case series.Mark:
		return a.mark(ctx, s, d)
	case series.Record:
		return nil
	default:
		return fmt.Errorf("unsupported action %s", d.Action)
	}
}

// retire has the data of a backup deleted, and then the object; where the data stays,
// the object alone. An outdated one has no data, and a Job that deletes would not start either.
func (a *Actor) retire(ctx context.Context, b *v1alpha1.EtcdBackup, because series.Reason) error {
	if b.Spec.DeletionPolicy != v1alpha1.DeletionDelete || because == series.ReasonTemplateChanged {
		return a.Client.Delete(ctx, b, asRead(b))
	}
	asked := b.DeepCopy()
	metav1.SetMetaDataAnnotation(&asked.ObjectMeta, v1alpha1.AnnotationDeleteData, backupplan.Asked)
	return a.patch(ctx, b, asked)
}
