package server

import (
	"fmt"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3client"
)

// TestHashOfManyKeys: where more keys were written since the last compaction than are remembered at once, the hash
// is the same. Otherwise such a cluster would never be compared.
func TestHashOfManyKeys(t *testing.T) {
	t.Parallel()
	s := alone(t)
	c := v3client.New(s.Server)
	for round := range 3 {
		for i := range 40 {
			_, err := c.Put(t.Context(), fmt.Sprint("key-", (i*(round+3))%60), fmt.Sprint(round))
			must(t, err)
		}
		deleted, err := c.Delete(t.Context(), "key-2", clientv3.WithPrefix())
		must(t, err)
		if round == 0 {
			_, err = c.Compact(t.Context(), deleted.Header.Revision-3, clientv3.WithCompactPhysical())
			must(t, err)
		}
	}
	at := s.Server.KV().Rev()
	want, _, err := s.Server.KV().HashStorage().HashByRev(at)
	must(t, err)
	for _, atOnce := range []int{0, 30, 7, 1} {
		s.hashing.atOnce = atOnce
		got, err := s.HashKV(t.Context(), at)
		must(t, err)
		if got.Hash != want.Hash || got.CompactRevision != want.CompactRevision {
			t.Errorf("with %d keys at once the hash is %+v, and etcd's %+v", atOnce, got, want)
		}
	}
}
