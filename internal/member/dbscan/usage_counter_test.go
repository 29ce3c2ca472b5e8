package dbscan

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// newRecord returns a tombstone for version 0.
func newRecord(revision int64, key int, version uint64, valueBytes int) records.Record {
	r := records.Record{Key: records.RevisionKey(revision)}
	r.Value = protowire.AppendString(protowire.AppendTag(nil, 1, protowire.BytesType), fmt.Sprint(key))
	if version == 0 {
		r.Key = append(r.Key, 't')
		return r
	}
	r.Value = protowire.AppendVarint(protowire.AppendTag(r.Value, 4, protowire.VarintType), version)
	r.Value = protowire.AppendBytes(protowire.AppendTag(r.Value, 5, protowire.BytesType), make([]byte, valueBytes))
	return r
}

// TestUsageCounter compares the steps with a model, for revisions of unequal size that jump as at a fork.
func TestUsageCounter(t *testing.T) {
	c, random := newUsageCounter(-1), rand.New(rand.NewPCG(1, 2))
	versions, sizes, freedAt := map[int]uint64{}, map[int]int64{}, map[int64]int64{}
	var total, live int64
	for n := range int64(9000) {
		key, revision := random.IntN(300), 2+n/3+n/6000<<40
		if versions[key]++; versions[key] > 1 && random.IntN(5) == 0 {
			versions[key] = 0
		}
		r := newRecord(revision, key, versions[key], 1<<random.IntN(16))
		c.add(r)
		total, live, sizes[key] = total+estimateStoredBytes(r), live-sizes[key], estimateStoredBytes(r)*int64(min(1, versions[key]))
		live += sizes[key]
		freedAt[revision] = total - live
	}
	u := c.result()
	if n := len(u.Steps); u.LiveBytes != live || u.HistoryBytes != total-live || n > memberapi.MaxCompactionSteps || n < memberapi.MaxCompactionSteps/2 {
		t.Errorf("got %+v, want %d live bytes of %d", u, live, total)
	}
	for _, step := range u.Steps {
		if step.FreedBytes != freedAt[step.Revision] {
			t.Errorf("got %+v, want %d bytes", step, freedAt[step.Revision])
		}
	}
}

// TestUsageCounterWithManyKeys verifies that memory is bounded, and that the history of the further keys is still found.
func TestUsageCounterWithManyKeys(t *testing.T) {
	bounded, exact := newUsageCounter(1000), newUsageCounter(1000)
	bounded.maxKeys = 10
	for _, c := range []*usageCounter{bounded, exact} {
		for n := range 1000 {
			c.add(newRecord(int64(1+n), n, 7, 100)) // The compaction has deleted the earlier versions.
		}
		for n := range 1000 {
			c.add(newRecord(int64(1001+n), 1000, uint64(1+n), 5000))
		}
		for n := range 500 {
			c.add(newRecord(2001, 500+n, 0, 0))
		}
	}
	got, want := bounded.result(), exact.result()
	if len(bounded.sizes) > 10 || got.LiveBytes > want.LiveBytes*11/10 || got.LiveBytes < want.LiveBytes*9/10 || got.HistoryIndexBytes < 500*indexBytesPerKey {
		t.Errorf("with %d sizes, got %+v, want about %+v", len(bounded.sizes), got, want)
	}
}
