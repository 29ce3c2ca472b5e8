package member

import "testing"

// TestTheOnlyMemberRestarts verifies that a single member does not campaign before raft has applied its log. Beyond
// 100 entries, etcd has already dropped them from memory, and raft would panic.
func TestTheOnlyMemberRestarts(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t)
	putKeys(t, p, 300, 1)
	for range 10 {
		p.restart()
	}
	requireKey(t, p, "filled-299")
}
