package etcdline

import (
	"math"
	"reflect"
	"slices"

	"go.etcd.io/etcd/server/v3/etcdserver"
)

// MeasureLog returns the bytes of the raft log in memory, and how many of its last entries fit into tailBytes.
//
// etcd exports neither the log nor its size, so this reads a private field. It returns zeros for a release without that
// field, for which TestLogMemory fails.
func MeasureLog(s *etcdserver.EtcdServer, tailBytes int64) (bytes int64, tailEntries uint64) {
	log := findMemoryStorage(s)
	if log == nil {
		return 0, 0
	}
	defer func() { _ = recover() }() // Entries panics, and releases its lock, if a new leader has truncated the log meanwhile.
	first, _ := log.FirstIndex()     // MemoryStorage has no errors for these
	last, _ := log.LastIndex()
	if last < first {
		return 0, 0
	}
	entries, _ := log.Entries(first, last+1, math.MaxUint64) // fails only if the log was compacted meanwhile
	for _, entry := range slices.Backward(entries) {
		if bytes += int64(len(entry.Data)); bytes <= tailBytes {
			tailEntries++
		}
	}
	return bytes, tailEntries
}

func findMemoryStorage(s *etcdserver.EtcdServer) *memoryStorage {
	node := reflect.ValueOf(s).Elem().FieldByName("r")
	if node.Kind() != reflect.Struct {
		return nil
	}
	field := node.FieldByName("raftStorage")
	if !field.IsValid() || field.Type() != reflect.TypeFor[*memoryStorage]() {
		return nil
	}
	return (*memoryStorage)(field.UnsafePointer())
}
