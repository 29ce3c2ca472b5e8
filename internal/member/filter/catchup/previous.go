package catchup

import (
	"bytes"
	"hash/maphash"
	"sync/atomic"

	"go.etcd.io/etcd/api/v3/mvccpb"
)

const (
	previousSlots = 2048
	// maxPreviousBytes limits a remembered value. Reading a larger one again costs no more than sending it.
	maxPreviousBytes = 4 << 10
)

// previousValues remembers the values that recent events have replaced. etcd reads such a value again for each watch that wants it.
// A new entry displaces the one with the same hash.
type previousValues struct {
	slots   [previousSlots]atomic.Pointer[previousValue]
	wasUsed atomic.Bool
}

type previousValue struct {
	*mvccpb.KeyValue
	replacedAt int64
}

var previousSeed = maphash.MakeSeed()

// findPrevious returns a key as it was before a revision, or nil.
func (h *History) findPrevious(key []byte, revision int64) (*mvccpb.KeyValue, error) {
	slot := &h.previous.slots[(maphash.Bytes(previousSeed, key)+uint64(revision))%previousSlots]
	if known := slot.Load(); known != nil && known.replacedAt == revision && bytes.Equal(known.Key, key) {
		return known.KeyValue, nil
	}

	previous, err := h.db.ReadKey(key, revision-1)
	if err != nil {
		return nil, ErrUnreadable
	}
	if previous != nil && len(previous.Key)+len(previous.Value) <= maxPreviousBytes {
		slot.Store(&previousValue{previous, revision})
		h.previous.wasUsed.Store(true)
	}
	return previous, nil
}

func (p *previousValues) sweep() {
	if p.wasUsed.Swap(false) {
		return
	}
	for i := range p.slots {
		p.slots[i].Store(nil)
	}
}
