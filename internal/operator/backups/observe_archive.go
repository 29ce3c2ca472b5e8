package backups

import (
	"context"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/archiveplan"
	"github.com/quorate/quorate/internal/operator/backups/scheduleplan"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/resource"
)

// ArchiveResult is the observation of a schedule's archive, with the objects needed to act on it.
type ArchiveResult struct {
	Observation archiveplan.Observation
	// Job is the archiver's Job, and DesiredJob the one that should run. Each may be nil.
	Job, DesiredJob *batchv1.Job
}

// ObserveArchive observes the archive of a schedule. in needs only the operator's own settings. An error means that
// Kubernetes could not be read.
func (o Observer) ObserveArchive(ctx context.Context, s *v1alpha1.EtcdBackupSchedule, of *ScheduleResult, in resource.JobInputs) (*ArchiveResult, error) {
	res := &ArchiveResult{}
	if err := o.observeArchiverJob(ctx, s, of, res); err != nil || of.Archive == nil {
		return res, err
	}
	obs, c := &res.Observation, of.Cluster
	obs.Enabled, obs.SchedulePlan, obs.Status, obs.Condition = true, of.Observation, s.Status.Record.Archive, ArchivingCondition(s)
	schedules, err := o.ListSchedulesOf(ctx, client.ObjectKey{Namespace: s.Namespace, Name: s.Spec.ClusterName})
	// The default has already yielded to other schedules, whose status may not show that yet.
	if oldest := observe.FindArchivingSchedule(schedules); oldest != nil && oldest.Name != s.Name && oldest.Spec.Archive != nil {
		obs.OlderSchedule = oldest.Name
	}
	if err != nil || obs.OlderSchedule != "" || of.BackupInputs.Store == "" || c.Status.Operator != o.Self {
		return res, err
	}
	// An outvoted member may serve bad records until it is replaced or cleared, so that needs a base too.
	obs.Scope, obs.Rewound = resource.Scope(of.BackupInputs.Store, of.BackupInputs.Timeline, c.Status.Record.OutvotedMembers), c.Status.Record.Rewind != nil
	obs.Hibernating = IsHibernating(c) && !obs.SchedulePlan.Cluster.Fenced && !obs.SchedulePlan.Cluster.HasFinding
	if version, err := etcd.ParseVersion(c.Status.Version); err == nil {
		obs.EtcdVersion = version.Line()
	}
	if t := currentTimeline(c); t != nil {
		obs.HasTimeline, obs.StartedEmpty = true, t.ForkRevision == 0 && len(of.clusterBackups) == 0
	}
	if last := s.Status.LastDrill; last != nil && last.Result == v1alpha1.DrillFailed {
		obs.DrillFailedAt = last.CompletionTime.Time
	}
	obs.HasPredecessor = len(findFormerLineages(s, c, s.Status.StoredClusters)) > 0
	if obs.ExclusivePVC, err = o.findExclusivePVC(ctx, of.Store); err != nil {
		return nil, err
	}
	in.Defaults, in.Store = resource.JobDefaults(c), of.Store.Spec
	return res, o.observeArchiver(ctx, s, of, in, res)
}

// IsHibernating reports whether a cluster is to hibernate, and may still have a running member.
func IsHibernating(c *v1alpha1.EtcdCluster) bool {
	quorum := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionQuorumAvailable)
	return c.Spec.Hibernated && quorum != nil && quorum.Reason != string(reason.Hibernated)
}

// findExclusivePVC returns the name of the store's PVC if only one pod can mount it, and otherwise "".
func (o Observer) findExclusivePVC(ctx context.Context, store *v1alpha1.EtcdBackupStore) (string, error) {
	name, pvc := resource.StorePVCName(store.Spec), &corev1.PersistentVolumeClaim{}
	if name == "" {
		return "", nil
	}
	if _, err := observe.GetIfExists(ctx, o.Live, "PVC", store.Namespace, name, pvc); !slices.Contains(pvc.Spec.AccessModes, corev1.ReadWriteOncePod) {
		return "", err
	}
	return name, nil
}

// ArchivingCondition returns the condition Archiving of a schedule, or zero.
func ArchivingCondition(s *v1alpha1.EtcdBackupSchedule) archiveplan.Condition {
	c := ptr.Deref(meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionArchiving), metav1.Condition{})
	return archiveplan.Condition{
		Status: c.Status, Reason: reason.Reason(c.Reason), Message: diagnosis.Read(s.Status.Conditions, s.Status.Diagnoses, v1alpha1.ConditionArchiving),
	}
}

// summarizeArchive returns the arguments of scheduleplan.Health.WithArchive for the schedule that archives c.
func summarizeArchive(s *v1alpha1.EtcdBackupSchedule, c *v1alpha1.EtcdCluster) (scheduleplan.HealthState, message.Message) {
	switch condition := ArchivingCondition(s); {
	case s.Spec.Suspend || c.Spec.Hibernated || c.Status.Record.Fence != "" || c.Status.Record.DataCheck == v1alpha1.DataCheckFailed:
		return scheduleplan.HealthRecent, message.New("The archive is paused")
	case condition.Status == metav1.ConditionTrue:
		return scheduleplan.HealthRecent, message.Newf("EtcdBackupSchedule %q archives every write.", s.Name)
	case condition.IsFault():
		return scheduleplan.HealthArchiveBroken, message.Newf("The archive of EtcdBackupSchedule %q does not work", s.Name).Join(condition.Message)
	}
	return scheduleplan.HealthArchiveStarting, message.Newf("The archive of EtcdBackupSchedule %q is starting.", s.Name)
}

// MayExpireArchive reports whether a store check that starts now may delete segments. If none archives, each schedule
// cleans up after a former archive.
func (o Observer) MayExpireArchive(ctx context.Context, s *v1alpha1.EtcdBackupSchedule, of *ScheduleResult) (bool, error) {
	c := of.Cluster
	if currentTimeline(c) == nil || c.Spec.Hibernated || c.Status.Record.Rewind != nil || c.Status.Record.Fence != "" ||
		c.Status.Record.DataCheck != "" || s.Spec.Template.WhenExpired != v1alpha1.ExpiryDelete {
		return false, nil
	}
	schedules, err := o.ListSchedulesOf(ctx, client.ObjectKeyFromObject(c))
	if oldest := observe.FindArchivingSchedule(schedules); err != nil || oldest != nil && oldest.Name != s.Name {
		return false, err
	}
	anyBackup := resource.ScheduledBackup(s, of.Store, "")
	anyBackup.Status.StoreURL = storeref.URL(of.Store)
	pending, err := o.listPendingRestores(ctx, s.Namespace)
	return err == nil && !slices.ContainsFunc(pending, func(r pendingRestore) bool {
		return r.requester.GetLabels()[v1alpha1.LabelDrill] == s.Name || r.mayRead(anyBackup)
	}), err
}
