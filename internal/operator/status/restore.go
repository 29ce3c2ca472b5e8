package status

import (
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan"
)

// ForRestore returns the status of an EtcdRestore. cluster is nil if the EtcdCluster does not exist.
func ForRestore(r *v1alpha1.EtcdRestore, cluster *v1alpha1.EtcdCluster, s plan.RestoreStatus, now metav1.Time) v1alpha1.EtcdRestoreStatus {
	out := *r.Status.DeepCopy()
	out.ObservedGeneration = r.Generation
	complete := metav1.Condition{Type: v1alpha1.ConditionComplete, Status: conditionStatus(s.Complete), Reason: string(s.Reason), Message: s.Message}
	setCondition(&out.Conditions, complete, r.Generation, now)
	if s.Failed {
		failed := metav1.Condition{Type: v1alpha1.ConditionFailed, Status: metav1.ConditionTrue, Reason: string(s.Reason), Message: s.Message}
		setCondition(&out.Conditions, failed, r.Generation, now)
	}
	out.Progress, out.Reached = nil, (*v1alpha1.RestorePoint)(s.PreviewedPoint)
	if p := s.Progress; p != nil {
		out.Progress = &v1alpha1.RestoreProgress{Step: v1alpha1.RestoreStep(p.Step), Percent: int32(p.Percent)}
	}
	if s.PreviewedTimeline != 0 {
		out.FormerClusterID = s.PreviewedTimeline.String()
	}
	kstatusType := v1alpha1.ConditionReconciling
	switch {
	case s.Complete, s.Reason == reason.DryRun, s.Reason == reason.DryRunBlocked: // A dry run is finished once it has a result.
		kstatusType = ""
	case s.Reason == reason.ClusterNotFound:
		kstatusType = stalledAfterGracePeriod(out.Conditions, v1alpha1.ConditionComplete, now)
	case s.Blocked:
		kstatusType = v1alpha1.ConditionStalled
	}
	out.Conditions = withKstatusCondition(out.Conditions, kstatusType, v1alpha1.ConditionComplete, now)
	if cluster == nil || cluster.Status.Restore == nil || cluster.Status.Restore.UID != string(r.UID) {
		return out
	}
	record := cluster.Status.Restore
	out.StartedAt, out.CompletedAt = record.StartedAt, record.CompletedAt
	out.FormerClusterID, out.LastRevision, out.Reached = record.FormerClusterID, record.LastRevision, record.Reached
	if s.Complete {
		out.ClusterID = cluster.Status.ClusterID
		if record.CompletedAt != nil && record.Source == v1alpha1.RestoreFromBackup {
			out.KeptUntil = new(metav1.NewTime(record.CompletedAt.Add(oldPVCRetention(r))))
		}
	}
	return out
}

// CompletedRestore returns the result of the EtcdRestore whose record is complete.
func CompletedRestore(record *v1alpha1.RestoreRecord) plan.RestoreStatus {
	s := plan.RestoreComplete(record.OriginUnchecked)
	switch p := record.Reached; {
	case p == nil:
	case p.FromArchive:
		s.Message += fmt.Sprintf(" The archive was restored up to %s, revision %d.", p.Time, p.Revision)
	default:
		s.Message += fmt.Sprintf(" No archive was used: the data is that of the backup from %s, revision %d, without later writes.", p.Time, p.Revision)
	}
	return s
}

func oldPVCRetention(r *v1alpha1.EtcdRestore) time.Duration {
	return ptr.Deref(r.Spec.KeepOldFor, v1alpha1.Duration{Duration: v1alpha1.DefaultKeepOldFor}).Duration
}
