package member

import "testing"

// The only member of a cluster leads again at once. It must not stand for
// election before raft has applied its log: beyond a hundred entries etcd has
// dropped them from memory by then, and raft panics for want of them.
func TestTheOnlyMemberRestarts(t *testing.T) {
	t.Parallel()
	p := formedOne(t, plain)
	fill(t, p, 300, 1)
	for range 10 {
		p.restart()
	}
	wantKey(t, p, "filled-299")
}
