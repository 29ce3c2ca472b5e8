package space

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
)

// modelDatabase keeps the history as etcd does. A deletion is a version 0.
type modelDatabase struct {
	history            []*mvccpb.KeyValue
	byKey              map[string][]*mvccpb.KeyValue
	compacted, current int64
	// beforeRead, unless it is nil, runs between the reads of a Meter, as the clients of etcd do.
	beforeRead func() error
}

func newModelDatabase() *modelDatabase {
	return &modelDatabase{byKey: map[string][]*mvccpb.KeyValue{}, current: 1}
}

func (db *modelDatabase) Bounds() (compacted, current int64) { return db.compacted, db.current }

func (db *modelDatabase) find(key string, revision int64) *mvccpb.KeyValue {
	for _, kv := range slices.Backward(db.byKey[key]) {
		if kv.ModRevision <= revision && kv.Version > 0 {
			return kv
		} else if kv.ModRevision <= revision {
			break
		}
	}
	return nil
}

func (db *modelDatabase) ReadKey(key []byte, revision int64) (*mvccpb.KeyValue, error) {
	if db.beforeRead != nil {
		if err := db.beforeRead(); err != nil {
			return nil, err
		}
	}
	if revision < db.compacted {
		return nil, nil
	}
	return db.find(string(key), revision), nil
}

func (db *modelDatabase) VisitRecords(first, last int64, visit func(records.Record) bool) error {
	for _, kv := range db.history {
		isCompacted := kv.ModRevision <= db.compacted && db.find(string(kv.Key), db.compacted) != kv
		if kv.ModRevision < first || kv.ModRevision > last || isCompacted {
			continue
		}

		record := records.Record{Key: records.RevisionKey(kv.ModRevision)}
		if record.Value, _ = etcdrpc.Marshal(kv); kv.Version == 0 {
			record.Key = append(record.Key, 't')
		}
		if !visit(record) {
			break
		}
	}
	return nil
}

// writeRandomly puts or deletes up to three different keys in one revision.
func (db *modelDatabase) writeRandomly(random *rand.Rand) {
	db.current++
	for _, folder := range []string{"/a/", "/a/inner/", "/b/"}[random.IntN(3):] {
		key := fmt.Sprint(folder, random.IntN(500))
		kv := &mvccpb.KeyValue{Key: []byte(key), ModRevision: db.current, Version: 1, Value: make([]byte, random.IntN(100))}
		if old := db.find(key, db.current); old != nil && random.IntN(3) == 0 {
			kv.Version, kv.Value = 0, nil
		} else if old != nil {
			kv.Version = old.Version + 1
		}
		db.history, db.byKey[key] = append(db.history, kv), append(db.byKey[key], kv)
	}
}

func (db *modelDatabase) sizeBelow(prefix string, revision int64) (bytes int64) {
	for key := range db.byKey {
		if kv := db.find(key, revision); kv != nil && strings.HasPrefix(key, prefix) {
			bytes += int64(len(kv.Key) + len(kv.Value))
		}
	}
	return bytes
}

// TestMeterIsExact verifies that each published figure is right, while keys change, the history is compacted, reads fail, and
// prefixes come and go, all in the middle of scans.
func TestMeterIsExact(t *testing.T) {
	prefixes := []string{"", "/a/", "/a/inner/", "/b/1", "/none/"}
	known, partial := 0, 0
	for seed := range uint64(4) {
		random, db := rand.New(rand.NewPCG(seed, 0)), newModelDatabase()
		for range 2 * maxBatchRecords {
			db.writeRandomly(random)
		}
		db.beforeRead = func() error {
			switch random.IntN(20_000) {
			case 0:
				return errors.New("the database was replaced")
			case 1:
				db.writeRandomly(random)
				db.compacted = db.current
			}
			return nil
		}

		m := NewMeter(db)
		for step := range 60 {
			if step%10 == 0 {
				m.Track(prefixes[random.IntN(len(prefixes)):])
			}
			for range random.IntN(100) {
				db.writeRandomly(random)
			}
			if random.IntN(10) == 0 {
				db.compacted = max(db.compacted, db.current-random.Int64N(200))
			}

			_, _ = m.Update()
			if !m.unscanned.isEmpty() {
				partial++
			}
			for _, prefix := range prefixes {
				got, isKnown := m.Bytes([]string{prefix})
				if want := db.sizeBelow(prefix, m.revision); isKnown && got != want {
					t.Fatalf("seed %d, step %d: %q has %d bytes, want %d", seed, step, prefix, got, want)
				} else if isKnown {
					known++
				}
			}
		}
	}
	if known < 200 || partial < 10 {
		t.Errorf("only %d figures were known, and %d steps were inside a scan", known, partial)
	}
}

// TestScanOutlastsCompactions verifies that a scan ends although the history is compacted behind each of its steps.
func TestScanOutlastsCompactions(t *testing.T) {
	random, db := rand.New(rand.NewPCG(1, 0)), newModelDatabase()
	for range 3 * maxBatchRecords {
		db.writeRandomly(random)
	}

	m := NewMeter(db)
	m.Track([]string{"/a/", "/b/"})
	for steps := 0; ; steps++ {
		if hasMore, err := m.Update(); err != nil || steps > 10 {
			t.Fatalf("after %d steps: %v", steps, err)
		} else if !hasMore {
			break
		}
		db.compacted = db.current
		db.writeRandomly(random)
	}
	if got, _ := m.Bytes([]string{"/a/", "/b/"}); got != db.sizeBelow("/", db.current) {
		t.Errorf("got %d bytes, want %d", got, db.sizeBelow("/", db.current))
	}
}
