package backups

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestFindReplacingRestore verifies which backups a restore invalidates. The restore "back" starts at now and replaces
// cluster ID a with b.
func TestFindReplacingRestore(t *testing.T) {
	for _, tc := range []struct {
		name, clusterID, schedule string
		createdAfter              time.Duration
		want                      string
	}{
		{name: "a backup from before", clusterID: "b", createdAfter: -time.Minute, want: "back"},
		{name: "a backup from the same second", clusterID: "b", want: "back"},
		{name: "the restore can still be rolled back", createdAfter: -time.Minute},
		{name: "the members are only being stopped", clusterID: "a", createdAfter: -time.Minute},
		{name: "a backup from after", clusterID: "b", createdAfter: time.Minute},
		{name: "a schedule's backup", clusterID: "b", schedule: "nightly", createdAfter: -time.Minute},
	} {
		c := newCluster()
		c.Status.ClusterID = tc.clusterID
		c.Status.Record.Restore = &v1alpha1.RestoreRecord{
			Name: "back", Source: v1alpha1.RestoreSourceBackup, FormerClusterID: "a", StartTime: new(metav1.NewTime(now)),
		}
		b := &v1alpha1.EtcdBackup{
			CreationTimestamp: metav1.NewTime(now.Add(tc.createdAfter)), Labels: map[string]string{v1alpha1.LabelSchedule: tc.schedule},
		}
		if got := findReplacingRestore(b, c); got != tc.want {
			t.Errorf("%s: %q, want %q", tc.name, got, tc.want)
		}
	}
}
