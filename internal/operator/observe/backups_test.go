package observe

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
)

// TestRunningBackup verifies that a restore waits only for an earlier backup of its own cluster that is making progress.
func TestRunningBackup(t *testing.T) {
	r := &v1alpha1.EtcdRestore{Namespace: "prod", CreationTimestamp: metav1.NewTime(now)}
	r.Spec.ClusterName = "demo"
	for _, tc := range []struct {
		cluster      string
		reason       reason.Reason
		createdAfter time.Duration
		want         string
	}{
		{"demo", reason.Running, 0, "safety"},
		{"demo", reason.Queued, 0, "safety"},
		{"demo", reason.Starting, -time.Minute, "safety"},
		{"demo", reason.Running, time.Minute, ""},
		{"demo", reason.PodNotStarting, 0, ""},
		{"demo", reason.Complete, 0, ""},
		{"other", reason.Running, 0, ""},
	} {
		b := &v1alpha1.EtcdBackup{Namespace: "prod", Name: "safety", CreationTimestamp: metav1.NewTime(now.Add(tc.createdAfter))}
		b.Spec.ClusterName = tc.cluster
		b.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionComplete, Reason: string(tc.reason)}}
		if got, err := newTestObserver(nil, b).findRunningBackup(t.Context(), r); err != nil || got != tc.want {
			t.Errorf("%+v: %q, %v", tc, got, err)
		}
	}
}
