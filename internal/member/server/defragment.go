package server

import (
	"context"
	"fmt"
	"runtime/debug"
	"sync"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// Defragmenter runs and counts the defragmentations of one agent process, across restarts of the embedded etcd.
type Defragmenter struct {
	mu        sync.Mutex
	running   bool
	completed int
	last      *memberapi.Defragmentation
}

// Status reports whether a defragmentation is running, and returns the last completed one or nil.
func (d *Defragmenter) Status() (running bool, last *memberapi.Defragmentation) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.running, d.last
}

// tryStart marks a defragmentation as running. It returns false if one is already running or if after is not the
// number of the last completed one.
func (d *Defragmenter) tryStart(after int) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	canStart := !d.running && d.completed == after
	d.running = d.running || canStart
	return canStart
}

func (d *Defragmenter) finish(last memberapi.Defragmentation, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if err != nil {
		last.Error = err.Error()
	}
	d.completed++
	last.Number = d.completed
	d.running, d.last = false, &last
}

// Start starts a defragmentation if none is running and after is the number of the last completed one. It runs in the
// background, so probes and reports continue.
func (d *Defragmenter) Start(s *Server, after int, log *zap.Logger) {
	if d.tryStart(after) {
		go d.run(s, log)
	}
}

// maxDefragmentPreload suffices for 8 GiB at 125 MB/s. It stays well below the time after which the operator ends an idle request.
const maxDefragmentPreload = 3 * time.Minute

func (d *Defragmenter) run(s *Server, log *zap.Logger) {
	ctx, cancel := context.WithTimeout(context.Background(), maxDefragmentPreload)
	defer cancel()
	s.Scanner.Preload(ctx) // etcd blocks all requests while it reads the database
	defer s.Scanner.EnableReadAhead()()
	err := s.Clients.snapshotReads.waitUntilIdle(s.Stopped)
	if err == nil {
		err = s.Scanner.WithBackend(func(etcdline.Backend) {}) // fails if etcd has stopped in the meantime
	}
	db, compacted := s.Server.Backend(), s.readFacts().compacted
	sizeBefore, startTime := db.Size(), time.Now()
	if err == nil {
		err = volume.Layout(s.config.Dir).CheckSpace(db.SizeInUse())
	}
	if err == nil {
		err = s.checkDefragmentMemory(debug.SetMemoryLimit(-1))
	}
	if err == nil {
		// Unlike the backend's Defrag, the server's method is safe against a concurrent snapshot from the leader.
		err = s.Server.Defragment()
	}
	if err == nil {
		s.NoteDefragmentation()
	}
	elapsed := time.Since(startTime)
	db = s.Server.Backend()
	log.Info("defragmented", zap.Duration("took", elapsed), zap.Int64("bytes", db.Size()), zap.Int64("before", sizeBefore), zap.Error(err))
	s.database.refresh(s.readFacts, s.Stopped) // with the old size, the member would appear to need another defragmentation
	d.finish(memberapi.Defragmentation{Seconds: elapsed.Seconds(), Bytes: db.Size(), Compacted: compacted}, err)
}

// defragmentBatch is the number of revisions that etcd copies in one transaction, and so holds in memory, whatever their size.
const defragmentBatch = 10000

// checkDefragmentMemory returns an error if a defragmentation would exceed the memory limit. A killed member could not
// report the failure, so the operator would repeat it after each restart.
func (s *Server) checkDefragmentMemory(limit int64) error {
	db, available := s.Server.Backend(), limit/4*3 // the rest is for the raft log and the key index
	if db.SizeInUse() <= available {
		return nil
	}
	tx := db.ConcurrentReadTx()
	tx.RLock()
	defer tx.RUnlock()
	var revisions, batchBytes, needed int64
	err := tx.UnsafeForEach(etcdline.KeyBucket, func(_, value []byte) error {
		batchBytes += int64(len(value))
		needed = max(needed, batchBytes)
		if revisions++; revisions%defragmentBatch == 0 {
			batchBytes = 0
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("measure the values: %w", err)
	}
	if needed > available {
		return fmt.Errorf("etcd would hold %d MiB of large values in memory, too much for the limit of %d MiB; "+
			"raise spec.podTemplate.resources.limits.memory, and GOMEMLIMIT if it is set", needed>>20, limit>>20)
	}
	return nil
}
