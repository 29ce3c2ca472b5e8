package backups

import (
	"context"
	"fmt"

	batchv1 "k8s.io/api/batch/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/backups/archiveplan"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/backups/scheduleplan"
	"github.com/quorate/quorate/internal/operator/resource"
)

// ScheduleScope holds the objects of an EtcdBackupSchedule, as read from the API server.
type ScheduleScope struct {
	Schedule *v1alpha1.EtcdBackupSchedule
	// Cluster is the cluster to back up, or nil if it does not exist.
	Cluster *v1alpha1.EtcdCluster
	// Backups are the schedule's EtcdBackups by name.
	Backups map[string]*v1alpha1.EtcdBackup
	// StoreCheck is the Job of the previous store check, or nil.
	StoreCheck *batchv1.Job
	Store      *v1alpha1.EtcdBackupStore
	// CheckScope and RecoveryScope are the values for resource.StoreCheckRequest.
	CheckScope, RecoveryScope string
	// ExpireArchive lets a store check delete segments.
	ExpireArchive bool
	// ArchivePeriod is the period of the archive to which a new backup belongs, or empty.
	ArchivePeriod string
}

// DoScheduleAction creates, deletes or marks an EtcdBackup, or starts a store check. Each action is
// idempotent: a backup is named after its time slot, and is deleted only if it is unchanged since the observation.
func (a Actor) DoScheduleAction(ctx context.Context, s *ScheduleScope, d scheduleplan.Decision) error {
	switch d.Action {
	case scheduleplan.Make:
		return a.createScheduledBackup(ctx, s, d.Backup)
	case scheduleplan.Delete:
		b := s.Backups[d.Backup]
		if b == nil {
			return act.NotYetf("EtcdBackup %q was not observed", d.Backup)
		}
		if err := a.deleteBackup(ctx, b, d.ActionReason); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("delete EtcdBackup %q: %w", d.Backup, err)
		}
		return nil
	case scheduleplan.CheckStore:
		return a.checkStore(ctx, s)
	case scheduleplan.Mark:
		return a.setBackupAvailability(ctx, s, d)
	case scheduleplan.Record:
		return nil
	default:
		return fmt.Errorf("unsupported action %s", d.Action)
	}
}

// DoArchiverAction creates the desired Job of an archiver, or deletes the observed one. Both are idempotent.
func (a Actor) DoArchiverAction(ctx context.Context, action archiveplan.Action, observed, desired *batchv1.Job) error {
	if action == archiveplan.Stop {
		return a.DeleteJob(ctx, observed)
	}
	return a.CreateJob(ctx, desired)
}

// createScheduledBackup creates an EtcdBackup, and marks it as the schedule's own in its status, which no author of an EtcdBackup can write.
func (a Actor) createScheduledBackup(ctx context.Context, s *ScheduleScope, name string) error {
	b := resource.ScheduledBackup(s.Schedule, s.Store, name)
	if s.ArchivePeriod != "" {
		b.Annotations[v1alpha1.AnnotationArchivePeriod] = s.ArchivePeriod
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

// deleteBackup requests the deletion of a backup's data, after which the EtcdBackup is deleted too. It deletes only
// the object if the data is retained or if the template is outdated. Such a backup has no data, and its delete Job
// would not start either.
func (a Actor) deleteBackup(ctx context.Context, b *v1alpha1.EtcdBackup, why reason.Reason) error {
	if resource.RetainsData(b) || why == reason.TemplateChanged {
		return a.Client.Delete(ctx, b, act.PreconditionsFor(b))
	}
	annotated := b.DeepCopy()
	metav1.SetMetaDataAnnotation(&annotated.ObjectMeta, v1alpha1.AnnotationDeleteData, backupplan.DeleteDataRequested)
	return a.Patch(ctx, b, annotated)
}
