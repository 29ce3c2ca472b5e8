package oldwatch

import "time"

// Backlog tracks how far a client is behind in reading a stream. Only etcd's sending goroutine uses it.
type Backlog struct {
	blocked  time.Duration // in sending, less the time between the sends, since the last charge
	lastSend time.Time
	// end is the revision at which the backlog was first charged, and charged the one at which it was last.
	end, charged int64
	charges      int
}

// AddSend reports whether a charge is due. A client that keeps up is never due, so it does not wait for the debt of a slow one.
func (b *Backlog) AddSend(start, end time.Time) bool {
	b.blocked, b.lastSend = max(0, b.blocked-start.Sub(b.lastSend))+end.Sub(start), end
	if b.blocked < scanInterval {
		return false
	}
	b.blocked = 0
	return true
}

// ChargeBacklog returns once the user has paid for the scans with which etcd continues a watch after a revision. watches is the
// number of those on its stream.
func (s *Searcher) ChargeBacklog(r Request, b *Backlog, from int64, watches int) error {
	current := s.etcd.KV().Rev()
	if from > b.end {
		b.end, b.charges = current, 0
	}
	if b.charges++; b.charges > watches { // Each watch causes at most one scan of the same backlog.
		from = max(from, b.charged)
	}
	b.charged, from = current, max(from, s.etcd.KV().FirstRev())

	unsearched := forecast{keys: r.Keys, start: from, next: from, scans: 1}
	if s.isRecent(unsearched) {
		return nil
	}
	_, err := s.chargeScans(r, &r.Account.slowStreams, unsearched)
	return err
}
