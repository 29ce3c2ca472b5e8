package dbscan

import (
	"context"
	"slices"
	"sync"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// comparisonTimeout limits the hashing of all keys. The planner mentions this value in a message.
const comparisonTimeout = 2 * time.Hour

// saveGrace is how long a stop waits for the hashes to be written.
const saveGrace = 500 * time.Millisecond

// hashHistory holds the hashes of the member's keys. It is persisted on the volume, so that a restart neither loses
// the evidence that this member matched its peers nor delays the next comparison.
type hashHistory struct {
	mu      sync.Mutex
	running bool
	state   volume.Comparisons
	// backend is the database that etcd had open at the last report. Hashes up to staleRevision may come from a
	// previous database.
	backend       any
	staleRevision int64

	// followsCrash is true if the process before this one has not closed the history.
	followsCrash bool
	// lastDuration is that of the last round since this start, or zero.
	lastDuration time.Duration
	roundStart   time.Time

	layout    volume.Layout
	log       *zap.Logger
	dirty     bool          // state has changed since the last write
	writeDone chan struct{} // closed when all changes are written; nil if no write is in progress
	closed    bool
}

// load reads the history from the volume.
func (hh *hashHistory) load(layout volume.Layout, cluster etcd.ClusterID, member etcd.MemberID, log *zap.Logger) {
	state, _ := volume.ReadComparisons(layout, cluster, member, etcdline.BinaryVersion().Line())
	hh.mu.Lock()
	defer hh.mu.Unlock()

	hh.followsCrash, state.StoppedCleanly, state.Database = !state.StoppedCleanly, false, layout.DatabaseID()
	hh.layout, hh.log, hh.state, hh.dirty = layout, log, state, true
	hh.saveAsync()
}

// FollowsCrash reports whether the member's last process has ended without a clean stop.
func (s *Scanner) FollowsCrash() bool { return s.hashes.followsCrash }

// LastRound returns memberapi.ComparisonStatus.Round.
func (s *Scanner) LastRound() int64 {
	s.hashes.mu.Lock()
	defer s.hashes.mu.Unlock()
	return s.hashes.state.Round
}

// LastComparisonTime returns how long the last round since this start took, or zero.
func (s *Scanner) LastComparisonTime() time.Duration {
	s.hashes.mu.Lock()
	defer s.hashes.mu.Unlock()
	return s.hashes.lastDuration
}

// IsOutvoted returns the value of SetOutvoted, also from before a restart. It turns false if the member receives another database.
func (s *Scanner) IsOutvoted() bool {
	s.hashes.mu.Lock()
	defer s.hashes.mu.Unlock()
	return s.hashes.state.Outvoted
}

// SetOutvoted records whether the member must serve no client.
func (s *Scanner) SetOutvoted(isOutvoted bool) {
	hh := &s.hashes
	hh.mu.Lock()
	defer hh.mu.Unlock()

	if hh.state.Outvoted != isOutvoted {
		hh.state.Outvoted, hh.dirty = isOutvoted, true
		hh.saveAsync()
	}
}

// NoteDefragmentation records that the hashes now describe another file, which has the same keys.
func (s *Scanner) NoteDefragmentation() {
	hh, database := &s.hashes, s.etcd.Backend()
	hh.mu.Lock()
	defer hh.mu.Unlock()

	if isReplaced := hh.backend != nil && hh.backend != any(database); !isReplaced {
		hh.state.Database, hh.dirty = hh.layout.DatabaseID(), true
		hh.saveAsync()
	}
}

// ReportHashes stores new compaction hashes, which etcd keeps only in memory. It returns the compaction hashes followed by
// the requested hashes, and the comparison status. database is the backend from which revision and compactions were read.
func (s *Scanner) ReportHashes(database any, revision int64, compactions []memberapi.KeysHash) ([]memberapi.KeysHash, *memberapi.ComparisonStatus) {
	return s.hashes.report(database, revision, compactions)
}

func (hh *hashHistory) report(database any, revision int64, compactions []memberapi.KeysHash) ([]memberapi.KeysHash, *memberapi.ComparisonStatus) {
	hh.mu.Lock()
	defer hh.mu.Unlock()
	hh.resetIfReplaced(database, revision)
	for _, h := range compactions {
		if h.Revision <= hh.staleRevision {
			continue
		}
		if n := len(hh.state.Compactions); n == 0 || h.Revision > hh.state.Compactions[n-1].Revision {
			hh.state.Compactions = keepLatest(append(hh.state.Compactions, h))
			hh.state.Since, hh.dirty = time.Now(), true
		}
	}
	hh.saveAsync()
	status := &memberapi.ComparisonStatus{Running: hh.running, Round: hh.state.Round, Seconds: int64(time.Since(hh.state.Since).Seconds())}
	return slices.Concat(hh.state.Compactions, hh.state.Requested), status
}

// resetIfReplaced drops the hashes if the database was replaced. A leader sends its database to a member that is far
// behind. That member then has the leader's keys, including corrupt ones, so its earlier hashes no longer apply.
func (hh *hashHistory) resetIfReplaced(database any, revision int64) {
	if hh.backend != nil && hh.backend != database {
		hh.state.Compactions, hh.state.Requested, hh.state.Outvoted = nil, nil, false
		hh.state.Database, hh.staleRevision, hh.dirty = hh.layout.DatabaseID(), revision, true
	}
	hh.backend = database
}

func keepLatest(hashes []memberapi.KeysHash) []memberapi.KeysHash {
	return hashes[max(0, len(hashes)-volume.MaxHashes):]
}

// tryStartRound marks a round as running. It returns false if the round is not new, another round is running, or the
// history is closed.
func (hh *hashHistory) tryStartRound(round int64) bool {
	hh.mu.Lock()
	defer hh.mu.Unlock()
	if hh.running || hh.closed || round <= hh.state.Round {
		return false
	}
	hh.running, hh.state.Round, hh.roundStart = true, round, time.Now()
	return true
}

func (hh *hashHistory) finishRound(h memberapi.KeysHash, err error) {
	hh.mu.Lock()
	defer hh.mu.Unlock()
	hh.running = false
	if hh.closed {
		return // an interrupted comparison is still due after the restart
	}
	hh.state.Since, hh.dirty, hh.lastDuration = time.Now(), true, time.Since(hh.roundStart)
	if err == nil {
		h.Round = hh.state.Round
		hh.state.Requested = keepLatest(append(hh.state.Requested, h))
	}
	hh.saveAsync()
}

// saveAsync writes changes to the volume in the background. The caller must hold mu.
func (hh *hashHistory) saveAsync() {
	if hh.writeDone != nil || hh.closed || !hh.dirty {
		return
	}
	hh.writeDone = make(chan struct{})
	go func() {
		hh.mu.Lock()
		defer hh.mu.Unlock()
		for hh.dirty {
			hh.dirty = false
			state := hh.state
			state.Compactions, state.Requested = slices.Clone(state.Compactions), slices.Clone(state.Requested)
			hh.mu.Unlock()
			err := state.Write(hh.layout)
			hh.mu.Lock()
			if err != nil {
				hh.log.Warn("the hashes of the keys are not kept beyond a restart", zap.Error(err))
			}
		}
		close(hh.writeDone)
		hh.writeDone = nil
	}()
}

// close records the clean stop, prevents further writes, and waits up to saveGrace for those in progress.
func (hh *hashHistory) close() {
	hh.mu.Lock()
	hh.state.StoppedCleanly, hh.dirty = true, true
	hh.saveAsync()
	hh.closed = true
	written := hh.writeDone
	hh.mu.Unlock()
	if written != nil {
		select {
		case <-written:
		case <-time.After(saveGrace):
		}
	}
}

// Compare hashes all keys at a revision, unless that round has already started. It runs in the background, so probes
// and reports continue.
func (s *Scanner) Compare(round, revision int64, log *zap.Logger) {
	if !s.hashes.tryStartRound(round) {
		return
	}
	go func() {
		ctx, cancel := context.WithTimeout(context.Background(), comparisonTimeout)
		defer cancel()
		startTime, database := time.Now(), s.etcd.Backend()
		h, err := s.HashKV(ctx, revision)
		if err == nil && s.etcd.Backend() != database {
			err = errCompacting
		}
		log.Info("hashed all keys", zap.Int64("revision", revision), zap.Uint32("hash", h.Hash), zap.Duration("took", time.Since(startTime)), zap.Error(err))
		s.hashes.finishRound(h, err)
	}()
}
