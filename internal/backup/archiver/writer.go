package archiver

import (
	"context"
	"crypto/sha256"
	"io"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/lib/records"
)

const (
	// reopenInterval is the time after which renewed credentials are used although the old ones still work.
	reopenInterval = 5 * time.Minute
	maxRetryDelay  = 4 * time.Second
	// hangingAfter is how long a segment or an inspection may take until the status says so. The store's own timeouts end the attempt later.
	hangingAfter = 20 * time.Second
)

// storeHealth judges whether the store works.
type storeHealth struct {
	// busySince is zero unless the store is being used.
	busySince time.Time
	// failures counts the attempts that have failed in a row. The first one does not count, because the second has fresh credentials.
	failures int
	failure  backupformat.Reason
}

func (h storeHealth) reason(now time.Time) backupformat.Reason {
	switch {
	case h.failures > 1:
		return h.failure
	case !h.busySince.IsZero() && now.Sub(h.busySince) > hangingAfter:
		return backupformat.Interrupted
	}
	return ""
}

// session is the connection of one loop to the store.
type session struct {
	*archiver
	// health needs the lock.
	health   *storeHealth
	opened   Store
	openedAt time.Time
	log      failureLog
}

// writer empties the buffer into the store. It never deletes.
type writer struct {
	session
	// previous is the segment that the next one continues, or zero.
	previous backupformat.SegmentName
}

// run returns once polled is closed and the buffer is stored, or ctx is done.
func (w *writer) run(ctx context.Context) {
	defer w.closeStore()
	w.retry(ctx, func(keys Keys) error { return w.resume(ctx, keys) })
	for isPolling, hasDiverged := true, false; isPolling && ctx.Err() == nil; {
		select {
		case _, isPolling = <-w.polled:
		case <-time.After(2 * pollInterval): // A hanging poll must not delay the writes that were read before it.
		}
		var segment cutSegment
		var ok, hasJustDiverged bool
		w.withLock(func() {
			now := time.Now()
			hasJustDiverged = !hasDiverged && w.members.choose(now) == nil
			isAwaited := w.members.haveStoppedWrites() && w.buffer.size > 0
			if !isPolling || hasJustDiverged || isAwaited || w.buffer.isDue(w.Interval, now) {
				segment, ok = w.buffer.cut(now)
			}
		})
		if ok {
			w.write(ctx, segment)
		}
		if hasJustDiverged {
			w.recordDivergence(ctx)
			hasDiverged = true
		}
	}
}

// recordDivergence ends the archive with an empty segment, which tells a restore that later backups are no bases. Their revisions
// cannot show that once the cluster has written past the archive. The segment adds a millisecond, to have a name of its own.
func (w *writer) recordDivergence(ctx context.Context) {
	if w.previous.Last == 0 {
		return
	}
	var s cutSegment
	w.withLock(func() { s.completeAfter, s.auth = w.buffer.completeAfter, w.status.Auth })
	s.Name = backupformat.SegmentName{After: w.previous.Last, Last: w.previous.Last, Time: w.previous.Time.Add(time.Millisecond)}
	s.Marks, s.Diverged = []records.Mark{{Revision: s.Name.Last, UnixMilli: s.Name.Time.UnixMilli()}}, true
	w.write(ctx, s)
}

func (w *writer) write(ctx context.Context, s cutSegment) {
	s.Name.Namespace, s.Name.Cluster, s.Name.ScheduleUID = w.Namespace, w.Cluster, w.ScheduleUID
	s.Name.Timeline, s.Timeline = w.Timeline.ID, w.Timeline
	if w.previous.Last != 0 {
		s.Previous = w.previous.Key()
	}
	u := upload{segment: s.Segment}
	if w.retry(ctx, func(keys Keys) error { return u.attempt(ctx, w.opened, keys) }) {
		w.checkPrevious(ctx)
		w.previous = s.Name
		w.withLock(func() {
			w.status.Revision, w.status.UnixMilli, w.status.CompleteAfter = s.Name.Last, s.Name.Time.UnixMilli(), max(s.completeAfter, w.lost.Last)
			w.status.Auth = s.auth
			if len(w.uncounted) < maxUncounted {
				w.uncounted = append(w.uncounted, s.Name)
			}
		})
	}
}

// checkPrevious notices that somebody has emptied the archive's directory. Another error must not delay new writes.
func (w *writer) checkPrevious(ctx context.Context) {
	if w.previous.Last == 0 {
		return
	}
	if _, err := w.opened.Stat(ctx, w.previous.Key()); job.ReasonOf(err) == backupformat.NotFound {
		w.recordLoss(w.previous)
	}
}

// retry calls use with an open store until it succeeds. It returns false if ctx is done first.
func (s *session) retry(ctx context.Context, use func(Keys) error) bool {
	s.withLock(func() { s.health.busySince = time.Now() })
	for delay := pollInterval; ctx.Err() == nil; delay = min(2*delay, maxRetryDelay) {
		err := s.withStore(ctx, use)
		if err == nil {
			if delay > pollInterval {
				s.Log.Info("the store works again")
			}
			s.withLock(func() { *s.health = storeHealth{} })
			return true
		}
		if s.closeStore(); ctx.Err() != nil {
			break
		}
		s.log.warn(s.Log, "the store cannot be used", err)
		s.withLock(func() { s.health.failures, s.health.failure = s.health.failures+1, job.ReasonOf(err) })
		sleep(ctx, delay)
	}
	return false
}

func (s *session) withStore(ctx context.Context, use func(Keys) error) error {
	keys, err := s.LoadKeys()
	if err != nil {
		return err
	}
	if s.opened == nil || time.Since(s.openedAt) > reopenInterval {
		s.closeStore()
		opened, err := s.OpenStore(ctx)
		if err != nil {
			return err
		}
		s.opened, s.openedAt = opened, time.Now()
	}
	return use(keys)
}

func (s *session) closeStore() {
	if s.opened != nil {
		_ = s.opened.Close() // Every write was read back.
		s.opened = nil
	}
}

// upload stores one segment.
type upload struct {
	segment archive.Segment
	// sent has the checksum of each attempt. Encryption makes them differ.
	sent [][sha256.Size]byte
}

func (u *upload) attempt(ctx context.Context, st Store, keys Keys) error {
	if len(u.sent) > 0 { // An earlier attempt may have arrived, and a locked bucket refuses to replace it.
		if err := u.readBack(ctx, st); err == nil || job.ReasonOf(err).IsOutage() {
			return err
		}
	}
	object, err := u.segment.Encode(keys.Stream, keys.Signer)
	if err != nil {
		return err
	}
	u.sent = append(u.sent, sha256.Sum256(object))
	if err := st.Put(ctx, u.segment.Name.Key(), false, func(w io.Writer) error {
		_, err := w.Write(object)
		return err
	}); err != nil {
		return err
	}
	return u.readBack(ctx, st)
}

func (u *upload) readBack(ctx context.Context, st Store) error {
	src, _, err := st.Get(ctx, u.segment.Name.Key())
	if err != nil {
		return err
	}
	defer src.Close()
	sum := sha256.New()
	if _, err := io.Copy(sum, io.LimitReader(src, archive.MaxStoredBytes+1)); err != nil {
		return err
	}
	if !slices.Contains(u.sent, [sha256.Size]byte(sum.Sum(nil))) {
		return backupformat.Damaged.Errorf("%s differs from what was written", st.URL(u.segment.Name.Key()))
	}
	return nil
}
