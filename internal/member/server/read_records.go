package server

import (
	"bytes"
	"context"
	"encoding/binary"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/quorate/quorate/internal/member/etcdline"
)

// record is one of the records of a key, as etcd stores them: by revision.
type record struct{ key, value []byte }

// deletes reports whether the key ends with it.
func (r record) deletes() bool { return len(r.key) == 18 && r.key[17] == 't' }

// name is the key's own name, the first field of the value.
func (r record) name() []byte {
	_, _, tag := protowire.ConsumeTag(r.value)
	if tag < 0 {
		return nil
	}
	name, size := protowire.ConsumeBytes(r.value[tag:])
	if size < 0 {
		return nil
	}
	return name
}

const (
	// pieceSize is about how many bytes are read at once. Writes wait for as long.
	pieceSize = 1 << 20
	// lookAhead is how many records are looked at together to find where a piece ends.
	lookAhead = 32
)

// walk reads the records of the revisions from first to last, in pieces.
func (s *Server) walk(ctx context.Context, first, last int64, each func(record)) error {
	var pace halfTime
	end := revisionKey(last + 1)
	for from := revisionKey(first); bytes.Compare(from, end) < 0; {
		s.preloadIfCold(ctx)
		began := time.Now()
		next, err := s.cut(from, end)
		if err != nil {
			return err
		}
		if err := s.piece(from, next, each); err != nil {
			return err
		}
		from = next
		if err := pace.rest(ctx, began); err != nil {
			return err
		}
	}
	return nil
}

// cut finds where a piece ends, and brings its records into memory, by a view for which
// nobody waits. The view may be of the past, so the records themselves are read by piece.
func (s *Server) cut(from, end []byte) (next []byte, err error) {
	err = s.reading(func(db etcdline.Backend) {
		tx := db.ConcurrentReadTx()
		tx.RLock()
		defer tx.RUnlock()
		next = pieceEnd(tx, from, beforeLatest(tx, from, end))
	})
	return next, err
}

// pieceEnd is the key of the first record that a piece does not have, or end. It is always after from.
func pieceEnd(tx etcdline.ReadTx, from, end []byte) []byte {
	size := 0
	for at := from; ; {
		keys, values := tx.UnsafeRange(etcdline.KeyRecords, at, end, lookAhead)
		for i, key := range keys {
			size += len(key) + len(values[i])
			if size > pieceSize && bytes.Compare(key, from) > 0 {
				return bytes.Clone(key) // etcd's own memory, which it takes back
			}
			touch(values[i])
		}
		if len(keys) < lookAhead {
			return bytes.Clone(end)
		}
		at = append(bytes.Clone(keys[len(keys)-1]), 0)
	}
}

// beforeLatest is where the latest records begin that etcd keeps in memory, if there are others before them.
// Of both together etcd gives the latest first where the number is limited, and leaves out those between.
func beforeLatest(tx etcdline.ReadTx, from, end []byte) []byte {
	latest, _ := tx.UnsafeRange(etcdline.KeyRecords, from, end, 1)
	if len(latest) == 0 {
		return end
	}
	if older, _ := tx.UnsafeRange(etcdline.KeyRecords, from, latest[0], 1); len(older) == 0 {
		return end
	}
	return latest[0]
}

// piece reads the records from one key up to another one. Writes wait while it holds the database.
func (s *Server) piece(from, end []byte, each func(record)) error {
	return s.reading(func(db etcdline.Backend) {
		tx := db.ReadTx()
		tx.RLock()
		defer tx.RUnlock()
		keys, values := tx.UnsafeRange(etcdline.KeyRecords, from, end, 0)
		for i := range keys {
			each(record{keys[i], values[i]})
		}
	})
}

// hasCompacted reports whether a compaction has come to its end.
func (s *Server) hasCompacted(revision int64) (done bool) {
	err := s.reading(func(db etcdline.Backend) {
		db.ForceCommit() // its end is told a moment before its last records are gone
		tx := db.ReadTx()
		tx.RLock()
		defer tx.RUnlock()
		_, values := tx.UnsafeRange(etcdline.MetaKeys, []byte("finishedCompactRev"), nil, 0)
		done = len(values) == 1 && len(values[0]) >= 8 && binary.BigEndian.Uint64(values[0]) == uint64(revision)
	})
	return err == nil && done
}

// reading uses the database for a moment.
func (s *Server) reading(read func(etcdline.Backend)) (err error) {
	s.hashing.open.RLock()
	defer s.hashing.open.RUnlock()
	select {
	case <-s.Server.StoppingNotify():
		return errClosing
	default:
	}
	if s.hashing.closed {
		return errClosing
	}
	defer func() {
		if recover() != nil { // etcd has ended by itself, and follows a pointer that it has just taken away
			err = errClosing
		}
	}()
	read(s.Server.Backend())
	return nil
}

// revisionKey is where the records of a revision begin.
func revisionKey(revision int64) []byte {
	key := make([]byte, 17)
	binary.BigEndian.PutUint64(key, uint64(revision))
	key[8] = '_'
	return key
}
