package observe

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// TestUnusedPVCs verifies that a PVC counts as free of old data only if it is unbound, or both clocks show that it was
// created after the restore started. A member annotation overrides both.
func TestUnusedPVCs(t *testing.T) {
	t.Parallel()
	start := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	before, later := metav1.NewTime(start.Add(-time.Minute)), metav1.NewTime(start.Add(time.Minute))
	for name, c := range map[string]struct {
		created                 metav1.Time
		volume                  string
		memberID                etcd.MemberID
		restoreCreated, started metav1.Time
		source                  v1alpha1.RestoreSourceType
		completed, want         bool
	}{
		"no volume":          {created: before, want: true},
		"no volume, marked":  {created: before, memberID: 7},
		"old":                {created: before, volume: "pv", started: metav1.NewTime(start), source: v1alpha1.RestoreSourceSurvivor},
		"of the same second": {created: metav1.NewTime(start), volume: "pv", started: metav1.NewTime(start), source: v1alpha1.RestoreSourceSurvivor},
		"new":                {created: later, volume: "pv", started: metav1.NewTime(start), source: v1alpha1.RestoreSourceSurvivor, want: true},
		"new, marked":        {created: later, volume: "pv", memberID: 7, started: metav1.NewTime(start), source: v1alpha1.RestoreSourceSurvivor},
		"slow operator clock": {
			created: later, volume: "pv", restoreCreated: metav1.NewTime(start.Add(time.Hour)), started: metav1.NewTime(start),
			source: v1alpha1.RestoreSourceSurvivor,
		},
		"of a restore from backup": {created: later, volume: "pv", started: metav1.NewTime(start), source: v1alpha1.RestoreSourceBackup},
		"of one that is done":      {created: later, volume: "pv", started: metav1.NewTime(start), source: v1alpha1.RestoreSourceSurvivor, completed: true},
		"without a restore":        {created: later, volume: "pv"},
	} {
		cluster := &v1alpha1.EtcdCluster{}
		if c.source != "" {
			cluster.Status.Record.Restore = &v1alpha1.RestoreRecord{Source: c.source, StartTime: &c.started}
			if c.completed {
				cluster.Status.Record.Restore.CompletionTime = &later
			}
		}
		pvc := &corev1.PersistentVolumeClaim{CreationTimestamp: c.created}
		pvc.Spec.VolumeName = c.volume
		res := &Result{PVCs: map[etcd.MemberName]*corev1.PersistentVolumeClaim{"demo-0": pvc}}
		if !c.restoreCreated.IsZero() {
			res.Restore = &v1alpha1.EtcdRestore{CreationTimestamp: c.restoreCreated}
		}
		res.Observation.Members = []state.Member{{Name: "demo-0", PVC: &state.PVC{MemberID: c.memberID}}}
		res.observeUnusedPVCs(cluster)
		if got := res.Observation.Members[0].PVC.Unused; got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}

func TestWaking(t *testing.T) {
	t.Parallel()
	since := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	for name, c := range map[string]struct {
		status  metav1.ConditionStatus
		reason  reason.Reason
		elapsed time.Duration
		want    bool
	}{
		"it was hibernated for an hour": {metav1.ConditionFalse, reason.Hibernated, time.Hour, true},
		"it wakes":                      {metav1.ConditionFalse, reason.Waking, wakeGracePeriod - time.Second, true},
		"it takes too long":             {metav1.ConditionFalse, reason.Waking, wakeGracePeriod, false},
		"quorum is lost":                {metav1.ConditionFalse, reason.QuorumLost, time.Second, false},
		"it has a quorum":               {metav1.ConditionTrue, "QuorumHealthy", time.Second, false},
	} {
		cluster := &v1alpha1.EtcdCluster{}
		cluster.Status.Conditions = []metav1.Condition{
			{Type: v1alpha1.ConditionQuorumAvailable, Status: c.status, Reason: string(c.reason), LastTransitionTime: metav1.NewTime(since)},
		}
		res := &Result{}
		res.observeWaking(cluster, since.Add(c.elapsed))
		if res.Observation.Waking != c.want {
			t.Errorf("%s: %t", name, res.Observation.Waking)
		}
	}
}

func TestQuorumLossTimeout(t *testing.T) {
	t.Parallel()
	since := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	for name, c := range map[string]struct {
		status  metav1.ConditionStatus
		reason  reason.Reason
		timeout time.Duration
		elapsed time.Duration
		want    bool
	}{
		"not yet":                 {metav1.ConditionFalse, reason.QuorumLost, 0, 5*time.Minute - time.Second, false},
		"by default":              {metav1.ConditionFalse, reason.QuorumLost, 0, 5 * time.Minute, true},
		"before a custom timeout": {metav1.ConditionFalse, reason.QuorumLost, time.Hour, time.Hour - time.Second, false},
		"for an hour":             {metav1.ConditionFalse, reason.QuorumLost, time.Hour, time.Hour, true},
		"unknown":                 {metav1.ConditionUnknown, reason.MembersUnreachable, 0, time.Hour, false},
		"hibernated":              {metav1.ConditionFalse, reason.Hibernated, 0, time.Hour, false},
		"quorate":                 {metav1.ConditionTrue, "QuorumHealthy", 0, time.Hour, false},
	} {
		cluster := &v1alpha1.EtcdCluster{}
		cluster.Status.Conditions = []metav1.Condition{
			{Type: v1alpha1.ConditionQuorumAvailable, Status: c.status, Reason: string(c.reason), LastTransitionTime: metav1.NewTime(since)},
		}
		if c.timeout != 0 {
			cluster.Spec.QuorumLoss.After = &v1alpha1.Duration{Duration: c.timeout}
		}
		res := &Result{}
		res.observeQuorumLossTimeout(cluster, since.Add(c.elapsed))
		if res.Observation.QuorumLossTimedOut != c.want {
			t.Errorf("%s: %t", name, res.Observation.QuorumLossTimedOut)
		}
	}
}
