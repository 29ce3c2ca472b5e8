package etcdrpc

import (
	"bytes"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
)

// KeyRange is one key, or a range in etcd's notation.
type KeyRange struct {
	Key, End []byte
}

// AllKeys contains every key. It must not be modified.
var AllKeys = KeyRange{Key: []byte{0}, End: []byte{0}}

// PrefixRange returns all keys with a prefix, which must not be empty.
func PrefixRange(prefix []byte) KeyRange {
	end := bytes.Clone(prefix)
	for len(end) > 0 && end[len(end)-1] == 0xff {
		end = end[:len(end)-1]
	}
	if len(end) == 0 {
		return KeyRange{Key: prefix, End: AllKeys.End}
	}

	end[len(end)-1]++
	return KeyRange{Key: prefix, End: end}
}

// Contains reports whether key is in the range.
func (r KeyRange) Contains(key []byte) bool {
	if len(r.End) == 0 {
		return string(key) == string(r.Key)
	}
	return string(key) >= string(r.Key) && (string(r.End) == "\x00" || string(key) < string(r.End))
}

// HasRevisionFilter reports whether a read returns only keys that were created or changed at certain revisions.
func HasRevisionFilter(read *pb.RangeRequest) bool {
	return read.MinModRevision|read.MaxModRevision|read.MinCreateRevision|read.MaxCreateRevision != 0
}
