package etcdclient

import (
	"testing"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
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

// A real cluster is compacted, once more than it takes, and an alarm that nobody
// has raised ends.
func TestCompactARealCluster(t *testing.T) {
	t.Parallel()
	m, c := alone(t)
	revision := overwrite(t, m)
	for range 2 {
		if err := c.Compact(t.Context(), revision); err != nil {
			t.Error(err)
		}
	}
	if first := m.Server.KV().FirstRev(); first != revision {
		t.Errorf("history begins at %d, not %d", first, revision)
	}
	if err := c.Compact(t.Context(), revision+100); err == nil {
		t.Error("a revision of the future was compacted")
	}
	if err := c.DisarmNoSpace(t.Context(), etcd.MemberID(m.Server.MemberID())); err != nil {
		t.Error(err)
	}
}
