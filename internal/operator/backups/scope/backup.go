package scope

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/retention"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/backups/summary"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/resource"
)

// SummarizeBackup returns the facts about a backup that scheduling, retention and backup health need.
func SummarizeBackup(b *v1alpha1.EtcdBackup, now time.Time) summary.Backup {
	out := summary.Backup{RetainData: !mayDeleteData(b), Store: b.Status.StoreURL, StoreName: b.Status.StoreName}
	out.Name, out.Created, out.State = b.Name, b.CreationTimestamp.Time, retention.Running
	if t := b.Status.StartTime; t != nil {
		out.Created = t.Time
	}
	_, out.Inherited = resource.InheritedBackup(b)
	out.Manual = b.Status.ScheduleName == "" && !out.Inherited
	out.Period, out.Revision = b.Annotations[v1alpha1.AnnotationArchivePeriod], b.Status.Revision
	out.Completed, out.DeletingSince = ptr.Deref(b.Status.CompletionTime, metav1.Time{}).Time, deletionStartTime(b, now)
	out.DeletionTime = ptr.Deref(b.Status.DeletionTime, metav1.Time{}).Time
	if b.Spec.External != nil { // Its cluster ID is all that tells whether the etcd was replaced.
		out.Lineage = b.Status.ClusterID
	}

	switch observe.RecordedOutcome(b) {
	case backupplan.OutcomeComplete:
		out.State, out.Verified, out.Cluster = retention.Complete, retention.Verification(b.Status.Verified), b.Status.ClusterID
		if c := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionAvailable); c != nil && c.Status == metav1.ConditionFalse {
			out.State, out.LostAt, out.Damaged = retention.Missing, c.LastTransitionTime.Time, c.Reason == string(reason.DamagedInStore)
		}
	case backupplan.OutcomeFailed:
		out.State, out.Failure = retention.Failed, diagnosis.Read(b.Status.Conditions, b.Status.Diagnoses, v1alpha1.ConditionFailed)
	default:
		out.WaitReason = backupWaitReason(b)
		out.Blocker = diagnosis.Read(b.Status.Conditions, b.Status.Diagnoses, v1alpha1.ConditionStalled)
	}
	return out
}

// deletionStartTime returns when the deletion of a backup or of its data started. It returns the zero time if neither
// is being deleted.
func deletionStartTime(b *v1alpha1.EtcdBackup, now time.Time) time.Time {
	if t := b.DeletionTimestamp; t != nil {
		return t.Time
	}
	cond := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionDataDeleted)
	switch {
	case cond != nil && (cond.Reason == string(reason.DeletionPending) || cond.Reason == string(reason.DeletionStarted) || observe.IsDeletionDeferred(b)):
		return cond.LastTransitionTime.Time
	case cond != nil && cond.Reason == string(reason.DataNotAdopted), isUnconfirmed(b) && observe.RecordedOutcome(b) == "": // No deletion can start.
	case b.Annotations[v1alpha1.AnnotationDeleteData] == backupplan.DeleteDataRequested:
		return now // The EtcdBackup controller has not seen the annotation yet.
	}
	return time.Time{}
}

// IsAdopted reports whether a user has allowed the deletion of an inherited backup's data. Quorate cannot decide that,
// because a restored namespace looks the same whether or not the original still runs.
func IsAdopted(b *v1alpha1.EtcdBackup) bool {
	return b.UID != "" && b.Annotations[v1alpha1.AnnotationAdopted] == string(b.UID) && resource.IsAdoptable(b)
}

// isUnconfirmed reports whether b is inherited, and its data has not been found in the store.
func isUnconfirmed(b *v1alpha1.EtcdBackup) bool {
	_, inherited := resource.InheritedBackup(b)
	return inherited && b.Status.StartTime == nil
}

// SpecWaitReasons are the reasons for a waiting backup that its own spec can cause.
var SpecWaitReasons = []reason.Reason{
	reason.SecretInvalid, reason.MembersVolume, reason.StoreVolumeMissing, reason.PodNotStarting,
	reason.StoreNotFound, reason.StoreReadOnly,
}

// clusterWaitReasons are the reasons for a waiting backup that the cluster causes.
var clusterWaitReasons = []reason.Reason{reason.ClusterNotFound, reason.ClusterNotReady, reason.QuorumLost}

// backupWaitReason returns the reason why a backup cannot start, or "" if it is not blocked.
func backupWaitReason(b *v1alpha1.EtcdBackup) string {
	c := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionComplete)
	if c == nil || !slices.Contains(SpecWaitReasons, reason.Reason(c.Reason)) && !slices.Contains(clusterWaitReasons, reason.Reason(c.Reason)) {
		return ""
	}
	return c.Reason
}

// NewBackupPrinter returns the printer for the conditions and the Events of an EtcdBackup.
func NewBackupPrinter(b *v1alpha1.EtcdBackup) *diagnosis.Printer {
	return diagnosis.NewPrinter(b.Namespace, b.Spec.SourceName(), b.Status.Diagnoses)
}

// mayDeleteData reports whether retention may delete the data of a backup with its object.
func mayDeleteData(b *v1alpha1.EtcdBackup) bool {
	ownsData := resource.BackupName(b).OwnerUID() == string(b.UID) || IsAdopted(b)
	return ownsData && b.Status.StartTime != nil && !resource.RetainsData(b)
}

// IsReleased reports whether a schedule has made or adopted the backup, and a user has since exempted it by removing the label.
func IsReleased(b *v1alpha1.EtcdBackup) bool {
	label := b.Labels[v1alpha1.LabelSchedule]
	if _, inherited := resource.InheritedBackup(b); inherited {
		return IsAdopted(b) && label == ""
	}
	return b.Status.ScheduleName != "" && label != b.Status.ScheduleName
}
