package storecheck

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/observe"
)

// TestNextAfterSighting verifies that the newer of a restore's finding and a backup's recorded state wins.
func TestNextAfterSighting(t *testing.T) {
	t.Parallel()
	created := time.Date(2026, 11, 28, 3, 0, 0, 0, time.UTC)
	marked := created.Add(time.Hour)
	later := marked.Add(time.Hour)
	for name, c := range map[string]struct {
		available metav1.ConditionStatus
		inStore   bool
		startedAt time.Time
		want      reason.Reason
	}{
		"gone":                          {startedAt: later, want: reason.MissingInStore},
		"gone again":                    {available: metav1.ConditionTrue, startedAt: later, want: reason.MissingInStore},
		"copied back":                   {available: metav1.ConditionFalse, inStore: true, startedAt: later, want: reason.InStore},
		"never missed":                  {inStore: true, startedAt: later},
		"known to be gone":              {available: metav1.ConditionFalse, startedAt: later},
		"gone before it came back":      {available: metav1.ConditionTrue, startedAt: created},
		"read before it was deleted":    {available: metav1.ConditionFalse, inStore: true, startedAt: created},
		"an earlier backup of its name": {startedAt: created.Add(-time.Hour)},
	} {
		b := &v1alpha1.EtcdBackup{Name: "first", CreationTimestamp: metav1.NewTime(created)}
		if c.available != "" {
			b.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionAvailable, Status: c.available, LastTransitionTime: metav1.NewTime(marked)}}
		}

		d := NextAfterSighting(&observe.BackupSighting{Backup: b, InStore: c.inStore, StartedAt: c.startedAt})
		if d.Reason != c.want || (d.Action == Mark) != (c.want != "") {
			t.Errorf("%s: got %+v, want the reason %q", name, d, c.want)
		}
	}
}
