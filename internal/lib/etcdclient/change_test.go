package etcdclient

import (
	"testing"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// TestDowngradeOfARealCluster verifies that Downgrade and CancelDowngrade are idempotent, and that a downgrade that
// etcd rejects is a permanent error.
func TestDowngradeOfARealCluster(t *testing.T) {
	t.Parallel()
	m, c := startSingleMember(t)
	for deadline := time.Now().Add(time.Minute); m.Server.ClusterVersion() == nil || m.Server.StorageVersion() == nil; {
		if time.Now().After(deadline) {
			t.Fatal("the cluster has no version")
		}
		<-time.After(20 * time.Millisecond)
	}
	if err := c.Downgrade(t.Context(), "3.5"); err == nil || IsRetryable(err) {
		t.Errorf("a downgrade by two minor versions returned %v", err)
	}
	for range 2 {
		if err := c.Downgrade(t.Context(), "3.6"); err != nil {
			t.Error(err)
		}
		if d := m.Server.DowngradeInfo(); !d.Enabled || d.TargetVersion != "3.6.0" {
			t.Errorf("unexpected downgrade state: %+v", d)
		}
	}
	for range 2 {
		if err := c.CancelDowngrade(t.Context()); err != nil {
			t.Error(err)
		}
		if d := m.Server.DowngradeInfo(); d.Enabled {
			t.Errorf("the downgrade is still enabled: %+v", d)
		}
	}
}

// TestCompactARealCluster verifies that Compact is idempotent, and that disarming an inactive alarm succeeds.
func TestCompactARealCluster(t *testing.T) {
	t.Parallel()
	m, c := startSingleMember(t)
	revision := writeRevisions(t, m)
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
