package server

import (
	"sync"
	"time"

	"go.uber.org/zap"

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
	if !d.tryStart(after) {
		return
	}
	go func() {
		err := s.Clients.snapshotReads.waitUntilIdle(s.Stopped)
		db, compacted := s.Server.Backend(), s.readFacts().compacted
		sizeBefore, startTime := db.Size(), time.Now()
		if err == nil {
			err = volume.Layout(s.config.Dir).CheckSpace(db.SizeInUse())
		}
		if err == nil {
			// Unlike the backend's Defrag, the server's method is safe against a concurrent snapshot from the leader.
			err = s.Server.Defragment()
		}
		elapsed := time.Since(startTime)
		db = s.Server.Backend()
		log.Info("defragmented", zap.Duration("took", elapsed), zap.Int64("bytes", db.Size()), zap.Int64("before", sizeBefore), zap.Error(err))
		s.database.refresh(s.readFacts, s.Stopped) // with the old size, the member would appear to need another defragmentation
		d.finish(memberapi.Defragmentation{Seconds: elapsed.Seconds(), Bytes: db.Size(), Compacted: compacted}, err)
	}()
}
