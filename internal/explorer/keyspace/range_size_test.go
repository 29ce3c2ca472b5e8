package keyspace

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// registryKeys returns sorted keys like those of a large Kubernetes cluster: some kinds have many namespaces, and one
// has many keys in one folder.
func registryKeys(count int) []string {
	keys := make([]string, count)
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

// TestRangeSizerLimitsCountedKeys verifies that a walk makes a non-streaming member count few keys, because counting
// blocks writers. Badly sized ranges can count each key two thousand times.
func TestRangeSizerLimitsCountedKeys(t *testing.T) {
	t.Parallel()
	const keyCount = 200_000
	keys := registryKeys(keyCount)
	r := rangeSizer{minDepth: 1, depth: 2, width: 1}
	requests, countedKeys, returnedKeys := 0, 0, 0
	for from := minKey; ; requests++ {
		rangeEnd := r.nextEnd(from, unbounded)
		start, _ := slices.BinarySearch(keys, from)
		end := keyCount
		if rangeEnd != unbounded {
			end, _ = slices.BinarySearch(keys, rangeEnd)
		}
		batch := keys[start:min(end, start+pageSize)]
		countedKeys, returnedKeys, from = countedKeys+end-start, returnedKeys+len(batch), rangeEnd
		if end-start > pageSize {
			from = nextKey(batch[pageSize-1])
		}
		r.adjust(batch, pageSize, end-start > 4*pageSize, end-start < pageSize/2)
		if from == unbounded {
			break
		}
	}
	if returnedKeys != keyCount || countedKeys > 20*keyCount || requests > 5*keyCount/pageSize {
		t.Errorf("%d requests returned %d of %d keys, and counted %d", requests, returnedKeys, keyCount, countedKeys)
	}
}

// TestScanInRanges verifies that a scan in estimated ranges finds all keys.
func TestScanInRanges(t *testing.T) {
	t.Parallel()
	c, etcd, _ := startCluster(t, "a")
	r := rand.New(rand.NewPCG(1, 0))
	keys := registryKeys(smallScanKeys + 1000)
	for range 50 {
		for _, key := range randomKeys(r) {
			keys = append(keys, "/registry/"+key, key)
		}
	}
	slices.Sort(keys)
	keys = slices.Compact(keys)
	for batch := range slices.Chunk(keys, 100) {
		var puts []clientv3.Op
		for _, key := range batch {
			puts = append(puts, clientv3.OpPut(key, ""))
		}
		if _, err := etcd.Txn(t.Context()).Then(puts...).Commit(); err != nil {
			t.Fatal(err)
		}
	}
	for _, noStreaming := range []bool{false, true} {
		c.members[0].noStreaming.Store(noStreaming)
		checkScan(t, c, keys)
	}
}
