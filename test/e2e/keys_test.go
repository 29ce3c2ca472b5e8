//go:build e2e

package e2e

import (
	"context"
	"fmt"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/promise"
)

// keySet holds the keys and values that a test wrote and etcd acknowledged.
type keySet struct {
	c      *cluster
	prefix string
	values map[string]string
}

// writeKeys writes n keys under the prefix through one member, and returns them for later verification.
func (c *cluster) writeKeys(prefix string, n int) *keySet {
	c.t.Helper()
	return c.writeKeysWith(c.client(), prefix, n)
}

func (c *cluster) writeKeysWith(client *clientv3.Client, prefix string, n int) *keySet {
	c.t.Helper()
	k := &keySet{c, prefix, map[string]string{}}
	for i := range n {
		key, value := fmt.Sprintf("%s/%03d", prefix, i), fmt.Sprintf("%s-%d", c.namespace.name, i)
		eventually(c.t, mediumTimeout, "write "+key, func(context.Context) error {
			ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
			defer cancel()
			_, err := client.Put(ctx, key, value)
			return err
		})
		k.values[key] = value
	}
	return k
}

// verify checks with a linearizable read that etcd has exactly these keys and values under the prefix.
func (k *keySet) verify() {
	k.c.t.Helper()
	k.verifyWith(k.c.client())
}

func (k *keySet) verifyWith(client *clientv3.Client) {
	k.c.t.Helper()
	var got *clientv3.GetResponse
	eventually(k.c.t, mediumTimeout, "read "+k.prefix, func(context.Context) error {
		ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
		defer cancel()
		var err error
		got, err = client.Get(ctx, k.prefix+"/", clientv3.WithPrefix())
		return err
	})
	found := map[string]string{}
	for _, kv := range got.Kvs {
		found[string(kv.Key)] = string(kv.Value)
	}
	if len(found) != len(k.values) {
		k.c.t.Errorf("%s holds %d keys below %s, not %d", k.c.name, len(found), k.prefix, len(k.values))
	}
	for key, want := range k.values {
		if found[key] != want {
			promise.Broken(k.c.t, "%s is %q, not %q", key, found[key], want)
		}
	}
}

// assertHashesEqual checks that all members have the same key-value hash at one revision, and returns that hash.
func (c *cluster) assertHashesEqual() uint32 {
	c.t.Helper()
	clients := map[string]*clientv3.Client{}
	for _, m := range c.memberNames() {
		clients[m] = c.dial(m)
	}
	var revision int64
	hashes := map[string]uint32{}
	for member, client := range clients {
		ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
		if revision == 0 {
			got, err := client.Get(ctx, "\x00", clientv3.WithCountOnly())
			if err != nil {
				c.t.Fatalf("ask %s for the revision: %v", member, err)
			}
			revision = got.Header.Revision
		}
		cancel()
		hashes[member] = c.hashAtRevision(client, member, revision)
	}
	first := hashes[c.memberName(0)]
	for member, h := range hashes {
		if h != first {
			promise.Broken(c.t, "at revision %d %s has the hash %x and %s %x", revision, member, h, c.memberName(0), first)
		}
	}
	return first
}

// hashAtRevision waits until the member has reached the revision, and returns its hash.
func (c *cluster) hashAtRevision(client *clientv3.Client, member string, revision int64) uint32 {
	c.t.Helper()
	var hash uint32
	eventually(c.t, mediumTimeout, "hash of "+member, func(context.Context) error {
		ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
		defer cancel()
		got, err := client.HashKV(ctx, client.Endpoints()[0], revision)
		if err != nil {
			return err
		}
		if got.HashRevision != revision && got.HashRevision != 0 { // etcd 3.5 does not report the revision
			return fmt.Errorf("it hashed revision %d, not %d", got.HashRevision, revision)
		}
		hash = got.Hash
		return nil
	})
	return hash
}
