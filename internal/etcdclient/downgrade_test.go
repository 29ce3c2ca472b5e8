package etcdclient

import (
	"testing"
	"time"
)

// A real cluster is told to go back a release line, and not to: each once more
// than it takes. What etcd refuses is an error.
func TestDowngradeOfARealCluster(t *testing.T) {
	t.Parallel()
	m, c := alone(t)
	for deadline := time.Now().Add(time.Minute); m.Server.ClusterVersion() == nil || m.Server.StorageVersion() == nil; {
		if time.Now().After(deadline) {
			t.Fatal("the cluster has no version")
		}
		<-time.After(20 * time.Millisecond)
	}
	if err := c.Downgrade(t.Context(), "3.5"); err == nil || NotYet(err) {
		t.Errorf("going back two lines gave %v", err)
	}
	for range 2 {
		if err := c.Downgrade(t.Context(), "3.6"); err != nil {
			t.Error(err)
		}
		if d := m.Server.DowngradeInfo(); !d.Enabled || d.TargetVersion != "3.6.0" {
			t.Errorf("etcd goes back to %+v", d)
		}
	}
	for range 2 {
		if err := c.CancelDowngrade(t.Context()); err != nil {
			t.Error(err)
		}
		if d := m.Server.DowngradeInfo(); d.Enabled {
			t.Errorf("etcd still goes back to %+v", d)
		}
	}
}
