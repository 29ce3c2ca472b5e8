package dbscan

import (
	"fmt"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3client"
)

// TestHashOfManyKeys verifies that the hash is correct if more keys were written since the last compaction than fit in
// memory at once. Otherwise such a cluster could never be compared.
func TestHashOfManyKeys(t *testing.T) {
	t.Parallel()
	s := startScanner(t)
	c := v3client.New(s.etcd)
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
	revision := s.etcd.KV().Rev()
	want, _, err := s.etcd.KV().HashStorage().HashByRev(revision)
	must(t, err)
	for _, maxKeys := range []int{0, 30, 7, 1} {
		s.hashing.maxKeys = maxKeys
		got, err := s.HashKV(t.Context(), revision)
		must(t, err)
		if got.Hash != want.Hash || got.CompactRevision != want.CompactRevision {
			t.Errorf("with %d keys at once the hash is %+v, and etcd's %+v", maxKeys, got, want)
		}
	}
}
