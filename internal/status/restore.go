package status

import (
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/bounds"
	"github.com/quorate/quorate/internal/plan"
)

// Restore returns the status of an EtcdRestore; cluster is nil when there is none.
func Restore(r *v1alpha1.EtcdRestore, cluster *v1alpha1.EtcdCluster, s plan.Standing, now metav1.Time) v1alpha1.EtcdRestoreStatus {
	out := *r.Status.DeepCopy()
	out.ObservedGeneration = r.Generation
	complete := metav1.Condition{
		Type: v1alpha1.ConditionComplete, Status: metav1.ConditionFalse, ObservedGeneration: r.Generation,
		Reason: string(s.Reason), Message: bounds.Cut(s.Message, maxMessage), LastTransitionTime: now,
	}
	wait := v1alpha1.ConditionReconciling
	switch {
	case s.Complete:
		complete.Status, wait = metav1.ConditionTrue, ""
	case s.Reason == plan.ReasonDryRun:
		wait = "" // it has said all that it was asked for
	case s.Blocked:
		wait = v1alpha1.ConditionStalled
	}
	meta.SetStatusCondition(&out.Conditions, complete)
	out.Conditions = forWaiters(out.Conditions, wait, complete)
	if cluster == nil || cluster.Status.Restore == nil || cluster.Status.Restore.UID != string(r.UID) {
		return out
	}
	record := cluster.Status.Restore
	out.StartedAt, out.CompletedAt = record.StartedAt, record.CompletedAt
	out.FormerClusterID, out.LastRevision = record.FormerClusterID, record.LastRevision
	if s.Complete {
		out.ClusterID = cluster.Status.ClusterID
		if record.CompletedAt != nil && record.Source == v1alpha1.RestoreFromBackup {
			out.KeptUntil = new(metav1.NewTime(record.CompletedAt.Add(keptOld(r))))
		}
	}
	return out
}

func keptOld(r *v1alpha1.EtcdRestore) time.Duration {
	return ptr.Deref(r.Spec.KeepOldFor, metav1.Duration{Duration: v1alpha1.DefaultKeepOldFor}).Duration
}
