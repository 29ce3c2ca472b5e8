package records

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
)

// MaxBatchBytes limits an encoded Batch. A revision is never split, and deleting a range writes a record for each key.
const MaxBatchBytes = 224 << 20

// AuthBuckets names the buckets with etcd's users and roles, in the order of Batch.Auth.
var AuthBuckets = [3]string{"auth", "authUsers", "authRoles"}

// Mark says that a cluster had reached Revision at the time UnixMilli, by the clock of a member.
type Mark struct {
	Revision  int64 `json:"revision"`
	UnixMilli int64 `json:"unixMilli"`
}

// Rows is an encoded list of the keys and values of a bucket. It stays encoded so that its memory is bounded by its size.
type Rows []byte

// Add appends a copy of a row.
func (r *Rows) Add(key, value []byte) {
	*r = protowire.AppendBytes(protowire.AppendBytes(*r, key), value)
}

// All yields each key and value without copying them. A malformed rest is yielded as a nil key.
func (r Rows) All() iter.Seq2[[]byte, []byte] {
	return func(yield func(key, value []byte) bool) {
		for rest := []byte(r); len(rest) > 0; {
			var key, value []byte
			if !consumeBytes(&rest, &key) || !consumeBytes(&rest, &value) {
				yield(nil, nil)
				return
			}
			if !yield(key, value) {
				return
			}
		}
	}
}

// Batch has all records of the revisions after After, up to and including Last. It has none if the two are equal.
type Batch struct {
	After, Last int64
	// Mark was taken before the records were read. Its revision is above Last if more records follow.
	Mark    Mark
	Records Rows
	// Leases has the rows of the bucket "lease" to which Records refer, unless the lease had already ended.
	Leases Rows
	// Auth has all rows of AuthBuckets at the time of Mark, or is empty if they have not changed.
	Auth [3]Rows
}

// HasAuth reports whether Auth is set. etcd's bucket "auth" always has a row.
func (b Batch) HasAuth() bool { return len(b.Auth[0]) > 0 }

// All yields the records in order.
func (b Batch) All() iter.Seq[Record] {
	return func(yield func(Record) bool) {
		b.Records.All()(func(key, value []byte) bool { return yield(Record{key, value}) })
	}
}

// fields lists the parts of the encoding: numbers of 8 bytes in big endian, then lists that each begin with their size as a varint.
func (b *Batch) fields() ([]*int64, []*Rows) {
	return []*int64{&b.After, &b.Last, &b.Mark.Revision, &b.Mark.UnixMilli}, []*Rows{&b.Records, &b.Leases, &b.Auth[0], &b.Auth[1], &b.Auth[2]}
}

// AppendTo appends the encoded batch to dst. Encoded batches can be concatenated.
func (b Batch) AppendTo(dst []byte) []byte {
	parts, size := b.Parts()
	dst = slices.Grow(dst, size)
	for _, part := range parts {
		dst = append(dst, part...)
	}
	return dst
}

// Parts returns the encoded batch in pieces that share the memory of its rows, and their total size.
func (b Batch) Parts() (parts [][]byte, size int) {
	numbers, lists := b.fields()
	var prefix []byte
	for _, number := range numbers {
		prefix = binary.BigEndian.AppendUint64(prefix, uint64(*number))
	}
	for _, rows := range lists {
		prefix = protowire.AppendVarint(prefix, uint64(len(*rows)))
		parts, size, prefix = append(parts, prefix, *rows), size+len(prefix)+len(*rows), nil
	}
	return parts, size
}

var errMalformed = errors.New("a batch of records is truncated or malformed")

// ConsumeBatch decodes the untrusted batch at the start of src, without copying. It fails if a revision is missing.
func ConsumeBatch(src []byte) (b Batch, rest []byte, _ error) {
	numbers, lists := b.fields()
	if len(src) < 8*len(numbers) {
		return Batch{}, nil, errMalformed
	}
	for _, number := range numbers {
		*number, src = int64(binary.BigEndian.Uint64(src)), src[8:]
	}
	for _, rows := range lists {
		if !consumeBytes(&src, (*[]byte)(rows)) {
			return Batch{}, nil, errMalformed
		}
		for key := range rows.All() {
			if len(key) == 0 {
				return Batch{}, nil, errMalformed
			}
		}
	}
	return b, src, b.checkComplete()
}

// checkComplete relies on etcd numbering the records of a revision from 0, and on every revision having a record.
func (b Batch) checkComplete() error {
	reached, sub, want := b.After, uint64(0), RevisionKey(0)
	for r := range b.All() {
		if sub++; reached == b.After || r.Revision() != reached {
			reached, sub = reached+1, 0
		}
		binary.BigEndian.PutUint64(want, uint64(reached))
		binary.BigEndian.PutUint64(want[9:], sub)
		if !bytes.HasPrefix(r.Key, want) || len(r.Key) > len(want) && !r.IsTombstone() || len(r.UserKey()) == 0 {
			return fmt.Errorf("record %d of revision %d is missing or malformed", sub, reached)
		}
	}
	if b.After < 1 || reached != b.Last {
		return fmt.Errorf("the batch from revision %d to %d ends at %d", b.After, b.Last, reached)
	}
	return nil
}

func consumeBytes(src, dst *[]byte) bool {
	value, size := protowire.ConsumeBytes(*src)
	if size >= 0 {
		*dst, *src = value, (*src)[size:]
	}
	return size >= 0
}
