package keyspace

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// registryKeys are as a large Kubernetes has them: some kinds with many namespaces, and one with many siblings.
func registryKeys(many int) []string {
	keys := make([]string, many)
	for i := range keys {
		switch i % 10 {
		case 0, 1, 2, 3, 4, 5:
			keys[i] = fmt.Sprintf("/registry/pods/ns-%04d/pod-%03d-5d8f9c7b6d-x2x4z", i/300, i%300)
		case 6:
			keys[i] = fmt.Sprintf("/registry/leases/all/lease-%06d", i)
		default:
			keys[i] = fmt.Sprintf("/registry/kind-%02d/ns-%04d/object-%05d", i%40, i%2000, i/40)
		}
	}
	slices.Sort(keys)
	return keys
}

// A member that counts is made to count little: what it counts, writers wait for. Once it was two thousand times as many keys
// as there are.
func TestReachCountsLittle(t *testing.T) {
	t.Parallel()
	const many = 200_000
	keys := registryKeys(many)
	r := reach{least: 1, depth: 2, width: 1}
	questions, counted, seen := 0, 0, 0
	for from := first; ; questions++ {
		near := r.end(from, unbounded)
		at, _ := slices.BinarySearch(keys, from)
		end := many
		if near != unbounded {
			end, _ = slices.BinarySearch(keys, near)
		}
		found := keys[at:min(end, at+pageSize)]
		counted, seen, from = counted+end-at, seen+len(found), near
		if end-at > pageSize {
			from = next(found[pageSize-1])
		}
		r.learn(found, pageSize, end-at > 4*pageSize, end-at < pageSize/2)
		if from == unbounded {
			break
		}
	}
	if seen != many || counted > 20*many || questions > 5*many/pageSize {
		t.Errorf("%d questions give %d keys of %d, and count %d", questions, seen, many, counted)
	}
}

// A search through many keys, in ranges that it guesses, finds what looking at all of them does.
func TestSearchInRanges(t *testing.T) {
	t.Parallel()
	c, etcd, _ := opened(t, "a")
	r := rand.New(rand.NewPCG(1, 0))
	keys := registryKeys(5000)
	for range 50 {
		for _, key := range randomKeys(r) {
			keys = append(keys, "/registry/"+key, key)
		}
	}
	slices.Sort(keys)
	keys = slices.Compact(keys)
	for some := range slices.Chunk(keys, 100) {
		var puts []clientv3.Op
		for _, key := range some {
			puts = append(puts, clientv3.OpPut(key, ""))
		}
		if _, err := etcd.Txn(t.Context()).Then(puts...).Commit(); err != nil {
			t.Fatal(err)
		}
	}
	for _, counts := range []bool{false, true} {
		c.members[0].counts.Store(counts)
		found(t, c, "", "pod-07", keys)
		found(t, c, "", "zz/10", keys)
	}
}
