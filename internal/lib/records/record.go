// Package records reads the records of etcd's database, and encodes them in batches for the archive.
//
// etcd stores one record for each change of a key, in the order of revisions. A revision has the same records on every
// member, in the same encoding in etcd 3.5, 3.6 and 3.7 (server/storage/mvcc).
package records

import (
	"encoding/binary"

	"google.golang.org/protobuf/encoding/protowire"
)

// Record is a row of etcd's bucket "key". Key is the encoded revision, and Value an mvccpb.KeyValue.
type Record struct{ Key, Value []byte }

// Keys of etcd's bucket "meta". Each value is the RevisionKey of a compaction.
const (
	MetaScheduledCompaction = "scheduledCompactRev"
	MetaFinishedCompaction  = "finishedCompactRev"
)

// revisionKeyBytes is the length of MAIN_SUB. The key of a tombstone has one more byte.
const revisionKeyBytes = 17

// Field numbers of mvccpb.KeyValue.
const fieldKey, fieldVersion, fieldValue, fieldLease = 1, 4, 5, 6

// RevisionKey returns the key of the first record of a revision.
func RevisionKey(revision int64) []byte {
	key := make([]byte, revisionKeyBytes)
	binary.BigEndian.PutUint64(key, uint64(revision))
	key[8] = '_'
	return key
}

// Revision returns the revision of the change, or 0 if Key is too short.
func (r Record) Revision() int64 {
	if len(r.Key) < revisionKeyBytes {
		return 0
	}
	return int64(binary.BigEndian.Uint64(r.Key))
}

// IsTombstone reports whether the record deletes its key.
func (r Record) IsTombstone() bool {
	return len(r.Key) == revisionKeyBytes+1 && r.Key[revisionKeyBytes] == 't'
}

// UserKey returns the key as clients see it. It is empty in the placeholder with which a fork begins.
func (r Record) UserKey() []byte {
	key, _ := protowire.ConsumeBytes(r.findField(fieldKey, protowire.BytesType))
	return key
}

// UserValue returns the value as clients see it.
func (r Record) UserValue() []byte {
	value, _ := protowire.ConsumeBytes(r.findField(fieldValue, protowire.BytesType))
	return value
}

// Version returns the number of puts since the key was created, or 0 for a tombstone.
func (r Record) Version() uint64 { return r.varintField(fieldVersion) }

// Lease returns the ID of the key's lease, or 0.
func (r Record) Lease() uint64 { return r.varintField(fieldLease) }

func (r Record) varintField(number protowire.Number) uint64 {
	value, _ := protowire.ConsumeVarint(r.findField(number, protowire.VarintType))
	return value
}

// findField returns the bytes after the tag of a field, or nil if the field is absent or Value is malformed.
func (r Record) findField(wantNumber protowire.Number, wantType protowire.Type) []byte {
	for rest := r.Value; ; {
		number, wireType, size := protowire.ConsumeField(rest)
		if size < 0 {
			return nil
		}
		if number == wantNumber && wireType == wantType {
			_, _, tagSize := protowire.ConsumeTag(rest)
			return rest[tagSize:size]
		}
		rest = rest[size:]
	}
}

// Visitor visits the records of the revisions from first to last, inclusive, until visit returns false.
type Visitor func(first, last int64, visit func(Record) bool) error
