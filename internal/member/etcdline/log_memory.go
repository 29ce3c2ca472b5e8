package etcdline

import (
	"math"
	"slices"

	"go.etcd.io/etcd/server/v3/etcdserver"
)

// MeasureLog returns the bytes of the raft log in memory, and how many of its last entries fit into tailBytes.
//
// etcd exports neither the log nor its size, so this reads a private field. It returns zeros for a release without that
// field, for which TestLogMemory fails.
func MeasureLog(s *etcdserver.EtcdServer, tailBytes int64) (bytes int64, tailEntries uint64) {
	VisitLogBackward(s, 0, func(data []byte) bool {
		if bytes += int64(len(data)); bytes <= tailBytes {
			tailEntries++
		}
		return true
	})
	return bytes, tailEntries
}

// VisitLogBackward visits the data of the entries in memory, from the last one down to the one after index, until visit returns false.
// These entries may be uncommitted. It visits none if etcd's internals have changed.
func VisitLogBackward(s *etcdserver.EtcdServer, index uint64, visit func(data []byte) bool) {
	log := privatePointer[memoryStorage](raftNodeOf(s), "raftStorage")
	if log == nil {
		return
	}
	for _, entry := range slices.Backward(readEntriesAfter(log, index)) {
		if !visit(entry.Data) {
			return
		}
	}
}

func readEntriesAfter(log *memoryStorage, index uint64) (entries []raftEntry) {
	defer func() { _ = recover() }() // Entries panics, and releases its lock, if a new leader has truncated the log meanwhile.
	first, _ := log.FirstIndex()     // MemoryStorage has no errors for these
	last, _ := log.LastIndex()
	if first = max(first, index+1); first <= last {
		entries, _ = log.Entries(first, last+1, math.MaxUint64) // fails only if the log was compacted meanwhile
	}
	return entries
}
