package member

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/test/promise"
)

// The only member of a cluster leads again at once. It must not stand for
// election before raft has applied its log: beyond a hundred entries etcd has
// dropped them from memory by then, and raft panics for want of them.
func TestTheOnlyMemberRestarts(t *testing.T) {
	t.Parallel()
	p := formedOne(t, plain)
	client := p.etcd()
	for i := range 300 {
		putKey(t, client, fmt.Sprintf("k%d", i), "v")
	}
	for range 10 {
		p.restart()
	}
	got, err := p.etcd().Get(t.Context(), "k299")
	must(t, err)
	if len(got.Kvs) != 1 {
		promise.Broken(t, "a key is lost: got %v", got.Kvs)
	}
}
