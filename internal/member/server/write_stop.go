package server

import (
	"context"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// writeStop is the time in which this member refuses writes, before all members stop.
type writeStop struct {
	mu sync.Mutex
	// start and end delimit the latest period without writes. Both are zero after a withdrawal.
	start, end time.Time
	// earlier is the length of the periods that have expired before it.
	earlier time.Duration
	// revision and auth belong to the latest period. See memberapi.WriteStop.
	revision int64
	auth     string
}

// StopWrites refuses writes for the given time from now. Zero accepts them again.
func (s *Server) StopWrites(validity time.Duration) {
	w := &s.writeStop
	w.mu.Lock()
	defer w.mu.Unlock()

	now := time.Now()
	s.filter.StopWritesUntil(now.Add(validity))

	switch isRenewal := time.Now().Before(w.end); { // A write may have passed just before the filter got the new deadline.
	case validity <= 0:
		w.start, w.end, w.earlier = time.Time{}, time.Time{}, 0
	case isRenewal:
		w.end = now.Add(validity)
	default:
		w.earlier += w.end.Sub(w.start)
		w.start, w.end, w.revision, w.auth = now, now.Add(validity), 0, ""
		go s.followLastRevision(now)
	}
}

// WriteStop returns the effect of StopWrites.
func (s *Server) WriteStop() memberapi.WriteStop {
	w := &s.writeStop
	w.mu.Lock()
	defer w.mu.Unlock()

	remaining := max(0, time.Until(w.end))
	elapsed := w.end.Sub(w.start) - remaining
	report := memberapi.WriteStop{TotalMillis: (w.earlier + elapsed).Milliseconds()}
	if remaining > 0 {
		report.RemainingMillis, report.ElapsedMillis = remaining.Milliseconds(), elapsed.Milliseconds()
		report.Revision, report.Auth = w.revision, w.auth
	}
	return report
}

// followLastRevision reads the last revision for as long as the period that began at start lasts. Other members may stop
// their writes later, so it reads repeatedly.
func (s *Server) followLastRevision(start time.Time) {
	w := &s.writeStop
	for lasts := true; lasts; lasts = lasts && s.sleep(s.Clients.ctx, renewalInterval) {
		mark, err := s.readAfterLastWrite()

		w.mu.Lock()
		lasts = w.start.Equal(start) && time.Now().Before(w.end)
		if lasts && err == nil {
			w.revision, w.auth = mark.Mark.Revision, records.AuthChecksum(mark.Auth[0])
		}
		w.mu.Unlock()
	}
}

// readAfterLastWrite also renews all leases, because an expired one would delete its keys in another revision. A restart renews them anyway.
func (s *Server) readAfterLastWrite() (records.Batch, error) {
	ctx, cancel := context.WithTimeout(s.Clients.ctx, fenceTimeout)
	defer cancel()

	if _, err := s.renewLeases(ctx); err != nil {
		return records.Batch{}, err
	}
	if err := s.filter.AwaitWritesInFlight(ctx); err != nil {
		return records.Batch{}, err
	}
	return s.takeMark(ctx, memberapi.RecordsRequest{})
}
