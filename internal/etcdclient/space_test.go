package etcdclient

import (
	"testing"

	"github.com/quorate/quorate/internal/etcd"
)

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
