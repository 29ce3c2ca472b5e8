package dbscan

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"runtime/debug"
	"strings"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/etcdline"
)

const (
	// chunkBytes is the approximate size of one read. Writes are blocked during each read.
	chunkBytes = 1 << 20
	// lookAheadRecords is the number of records fetched at a time to find the end of a chunk.
	lookAheadRecords = 32
)

// WalkRecords visits the records of the revisions from first to last, inclusive. It blocks writes while it visits a chunk, and
// pauses between chunks.
func (s *Scanner) WalkRecords(ctx context.Context, first, last int64, visit func(records.Record)) error {
	return s.walkChunks(ctx, first, last, nil, visit)
}

// walkChunks is WalkRecords with a function that runs before each chunk, or nil.
func (s *Scanner) walkChunks(ctx context.Context, first, last int64, beforeChunk func(context.Context), visit func(records.Record)) error {
	var limiter throttle
	end := records.RevisionKey(last + 1)
	for from := records.RevisionKey(first); bytes.Compare(from, end) < 0; {
		if beforeChunk != nil {
			beforeChunk(ctx)
		}
		startTime := time.Now()
		next, err := s.prefetchChunk(from, end)
		if err != nil {
			return err
		}
		if err := s.ReadChunk(from, next, visit); err != nil {
			return err
		}
		from = next
		if err := limiter.sleepAfterWork(ctx, startTime); err != nil {
			return err
		}
	}
	return nil
}

// VisitRecords visits the records of the revisions from first to last, inclusive, until visit returns false. It blocks no write.
//
// From a commit until the next write, a concurrent transaction may still have etcd's buffer from before. It then lists the buffered
// records a second time, after those of the database.
func (s *Scanner) VisitRecords(first, last int64, visit func(records.Record) bool) error {
	return s.readConcurrently(func(tx etcdline.ReadTx) {
		var visited []byte
		for from, end := records.RevisionKey(first), records.RevisionKey(last+1); bytes.Compare(from, end) < 0; {
			next := findChunkEnd(tx, from, findBufferStart(tx, from, end))
			keys, values := tx.UnsafeRange(etcdline.KeyBucket, from, next, 0)
			for i := range keys {
				if bytes.Compare(keys[i], visited) <= 0 {
					continue
				}
				if visited = keys[i]; !visit(records.Record{Key: keys[i], Value: values[i]}) {
					return
				}
			}
			from = next
		}
	})
}

// prefetchChunk finds the end of a chunk and loads its records into memory. It uses a concurrent transaction, which
// blocks no writer but may be stale, so ReadChunk reads the records again.
func (s *Scanner) prefetchChunk(from, end []byte) (next []byte, err error) {
	err = s.readConcurrently(func(tx etcdline.ReadTx) { next = findChunkEnd(tx, from, findBufferStart(tx, from, end)) })
	return next, err
}

// readConcurrently calls read with a transaction that blocks no writer.
func (s *Scanner) readConcurrently(read func(etcdline.ReadTx)) error {
	return s.WithBackend(func(db etcdline.Backend) {
		tx := db.ConcurrentReadTx()
		tx.RLock()
		defer tx.RUnlock()
		read(tx)
	})
}

// findChunkEnd returns the key of the first record after the chunk, or end. The result is always greater than from.
func findChunkEnd(tx etcdline.ReadTx, from, end []byte) []byte {
	size := 0
	for cursor := from; ; {
		keys, values := tx.UnsafeRange(etcdline.KeyBucket, cursor, end, lookAheadRecords)
		for i, key := range keys {
			size += len(key) + len(values[i])
			if size > chunkBytes && bytes.Compare(key, from) > 0 {
				return bytes.Clone(key) // key is valid only during the transaction
			}
			touchPages(values[i])
		}
		if len(keys) < lookAheadRecords {
			return bytes.Clone(end)
		}
		cursor = append(bytes.Clone(keys[len(keys)-1]), 0)
	}
}

// findBufferStart returns the key of the first record in etcd's in-memory buffer if older records precede it, and end
// otherwise. A limited range over both kinds returns the buffered records first and skips records in between.
func findBufferStart(tx etcdline.ReadTx, from, end []byte) []byte {
	latest, _ := tx.UnsafeRange(etcdline.KeyBucket, from, end, 1)
	if len(latest) == 0 {
		return end
	}
	if older, _ := tx.UnsafeRange(etcdline.KeyBucket, from, latest[0], 1); len(older) == 0 {
		return end
	}
	return latest[0]
}

// ReadChunk visits the records in [from, end). It blocks writes while it runs.
func (s *Scanner) ReadChunk(from, end []byte, visit func(records.Record)) error {
	return s.WithBackend(func(db etcdline.Backend) {
		tx := db.ReadTx()
		tx.RLock()
		defer tx.RUnlock()
		keys, values := tx.UnsafeRange(etcdline.KeyBucket, from, end, 0)
		for i := range keys {
			visit(records.Record{Key: keys[i], Value: values[i]})
		}
	})
}

// hasCompacted reports whether the compaction at revision is complete.
func (s *Scanner) hasCompacted(revision int64) (done bool) {
	err := s.WithBackend(func(db etcdline.Backend) {
		db.ForceCommit() // etcd marks a compaction as finished shortly before its last deletions are committed
		tx := db.ReadTx()
		tx.RLock()
		defer tx.RUnlock()
		_, values := tx.UnsafeRange(etcdline.MetaBucket, []byte(records.MetaFinishedCompaction), nil, 0)
		done = len(values) == 1 && len(values[0]) >= 8 && binary.BigEndian.Uint64(values[0]) == uint64(revision)
	})
	return err == nil && done
}

// WithBackend calls read, and delays Close until it returns. It returns errClosing if etcd is stopping or has
// replaced the database, and etcdline.ErrReadPanicked if read panics for another cause.
func (s *Scanner) WithBackend(read func(etcdline.Backend)) (err error) {
	s.hashing.closeMu.RLock()
	defer s.hashing.closeMu.RUnlock()
	select {
	case <-s.etcd.StoppingNotify():
		return errClosing
	default:
	}
	if s.hashing.closed {
		return errClosing
	}
	db := s.etcd.Backend()
	defer func() {
		cause := recover()
		if cause == nil {
			return
		}
		// etcd would crash on an invalid page too. The next start checks the database.
		if strings.Contains(strings.ToLower(string(debug.Stack())), strings.ToLower(etcd.PageCheckFrame)) {
			s.etcd.Logger().Fatal("a page of the database is invalid", zap.Error(fmt.Errorf("%v", cause)))
		}
		err = etcdline.ReportReadPanic(s.etcd, db, cause, errClosing)
	}()
	read(db)
	return nil
}
