package server

import (
	"context"
	"sync/atomic"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"github.com/quorate/quorate/internal/member/volume"
)

const (
	// volumeInterval is shorter than a fast writer needs to fill one WAL segment.
	volumeInterval = 100 * time.Millisecond
	// shortageDelay is how long a volume must be nearly full before the operator is told. A brief shortage, as during a
	// defragmentation, needs no action.
	shortageDelay = 10 * time.Second
)

// volumeMonitor holds the last measurement of the volume, so that reports and small writes never wait for the disk.
type volumeMonitor struct {
	space           atomic.Pointer[volume.Space]
	lastingShortage atomic.Bool
	logFull         atomic.Bool // the raft log takes too much memory
	done            chan struct{}

	lastLogCompaction time.Time // used only by checkLogMemory
}

// Space returns the last measurement of the volume.
func (s *Server) Space() volume.Space { return *s.monitor.space.Load() }

func (s *Server) measureSpace() volume.Space {
	space, _ := volume.ReadSpace(s.config.Dir) // unknown space rejects no write
	s.monitor.space.Store(&space)
	return space
}

// startVolumeMonitor limits the raft log and tracks the free space of all members, until Stop is called.
func (s *Server) startVolumeMonitor(maxWALs uint, log *zap.Logger) {
	log = log.WithOptions(zap.WrapCore(func(c zapcore.Core) zapcore.Core { return zapcore.NewSamplerWithOptions(c, time.Minute, 1, 1000) }))
	configured := logLimits{s.Server.Cfg.SnapshotCount, s.Server.Cfg.SnapshotCatchUpEntries}
	s.measureSpace()
	s.monitor.done = make(chan struct{})
	go s.repeat(volumeInterval, func() { // A sync can take long, and must not delay the measurements.
		if err := volume.Layout(s.config.Dir).SyncIncomingSnapshots(); err != nil {
			log.Warn("failed to flush the leader's snapshot", zap.Error(err))
		}
	})
	go func() {
		defer close(s.monitor.done)
		ctx, cancel := context.WithCancel(context.Background())
		defer cancel()
		for lastHadRoom := time.Now(); s.sleep(ctx, volumeInterval); {
			if err := s.limitLog(configured, maxWALs); err != nil {
				log.Warn("failed to limit the write-ahead log", zap.Error(err))
			}
			if s.checkLogMemory(ctx, configured) {
				log.Warn("the raft log takes too much memory; holding back large writes")
			}
			if space := s.measureSpace(); space.IsNearlyFull() {
				log.Warn("the volume is nearly full; rejecting large writes", zap.Int64("available", space.Available))
			} else {
				lastHadRoom = time.Now()
			}
			s.monitor.lastingShortage.Store(time.Since(lastHadRoom) > shortageDelay)
			s.pollPeerShortages(ctx)
		}
	}()
}
