package filter

import (
	"context"
	"math"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"golang.org/x/sync/semaphore"
	"google.golang.org/grpc"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/history"
	"github.com/quorate/quorate/internal/lib/records"
)

const (
	// A watch within freeScanTime and freeEventTime is neither searched nor charged. etcd scans once for all such watches.
	freeScanTime, freeEventTime = 2 * time.Millisecond, 256 * eventTime
	// scanInterval is the time from one scan of etcd to the next. One scan serves up to watchesPerScan watches.
	scanInterval, watchesPerScan = 100 * time.Millisecond, 512
	// indexLifetime is how long the index takes memory.
	indexLifetime = time.Minute
)

// historyLoad holds one user's state for the requests that read the history.
type historyLoad struct {
	// listing and searching admit one request of the user to the member's queue, so that the users take turns.
	listing, searching *semaphore.Weighted
	// The accounts are separate, so that a long catch-up delays neither its own events nor the user's transactions.
	newWatches, slowStreams scanAccount
}

func newHistoryLoad(label string) *historyLoad {
	return &historyLoad{
		listing: semaphore.NewWeighted(1), searching: semaphore.NewWeighted(1),
		newWatches: scanAccount{share: newShare(label)}, slowStreams: scanAccount{share: newShare(label)},
	}
}

// listInTurn returns next, limited to one call of history.Method or history.WritersMethod for the user.
func (r *request) listInTurn(next grpc.UnaryHandler) grpc.UnaryHandler {
	if r.method != history.Method && r.method != history.WritersMethod {
		return next
	}
	return func(ctx context.Context, message any) (any, error) {
		if err := r.load.history.listing.Acquire(ctx, 1); err != nil {
			return nil, status.FromContextError(err).Err()
		}
		defer r.load.history.listing.Release(1)
		return next(ctx, message)
	}
}

// advanceWatch moves the start of a new watch to its first event, and charges the user for the scans that remain. A watch
// without events starts at the current revision. From the next one, etcd would withhold progress notifications until a write.
//
// Affects: etcd 3.5, 3.6 and 3.7.
// Tests: TestOldWatch/quiet_prefix.
func (f *Filter) advanceWatch(r *request) error {
	watch, _ := r.message.(*pb.WatchRequest)
	create := watch.GetCreateRequest()
	if create == nil || create.StartRevision <= 0 || r.caller.refusal != nil {
		return nil
	}
	unsearched := forecast{keys: access{key: create.Key, end: create.RangeEnd}, start: create.StartRevision, next: create.StartRevision}
	if len(create.Key) == 0 {
		unsearched.keys.key = []byte{0} // as in etcd
	}
	if f.isRecent(unsearched) || f.requireAccess(r.caller.name, unsearched.keys) != nil {
		return nil
	}
	found, err := f.chargeScans(r, &r.load.history.newWatches, unsearched)
	create.StartRevision = found.start
	return err
}

// isRecent reports whether a watch is free even if it is not advanced. It reads little, and takes no turn.
func (f *Filter) isRecent(w forecast) bool {
	current := f.etcd.KV().Rev()
	if w.start > current {
		return true
	}
	if current-w.start > int64(freeScanTime/recordTime) {
		return false
	}
	_ = f.member.VisitRecords(w.start, current, func(r records.Record) bool { // fails only if the database closes, or logs its error
		if w.scanTime += scanTime(r); w.keys.contains(r.UserKey()) {
			w.eventTime += eventTime
		}
		return w.isFree()
	})
	return w.isFree()
}

func (f *forecast) isFree() bool { return f.scanTime <= freeScanTime && f.eventTime <= freeEventTime }

// chargeScans searches the history for a watch, and waits until the user can pay for the result. It never refuses, because
// that would end all watches of the stream.
func (f *Filter) chargeScans(r *request, a *scanAccount, unsearched forecast) (forecast, error) {
	found, err := f.search(r, unsearched, unsearched)
	if err != nil || !r.hasShare() || found.isFree() {
		return found, err
	}
	if err := a.turn.Acquire(r.ctx, 1); err != nil {
		return unsearched, status.FromContextError(err).Err()
	}
	defer a.turn.Release(1)
	if found, err = f.search(r, unsearched, found); err != nil || a.joinScan(found) { // The history grows during each wait.
		return found, err
	}
	// Watches are admitted faster than their scans begin, so the writes since the last admission would not show a victim.
	if err := a.payDebt(r.ctx, time.Now().Add(math.MaxInt64), func() bool { return f.hasWriteOfOthers(r.caller.name, f.recentIndex.Load()) }); err != nil {
		return found, err
	}
	found, err = f.search(r, unsearched, found)
	a.paidUntil, a.paid, a.spare = time.Now().Add(scanInterval), found.scanTime, found.scanTime
	a.charge(found.scanTime + found.eventTime)
	return found, err
}

// scanAccount charges a user for scans. Watches that arrive together are served by the same scans, and pay for them once.
type scanAccount struct {
	*share    // Its turn guards the other fields.
	paidUntil time.Time
	paid      time.Duration // the scanTime that was paid
	spare     time.Duration // what further watches may add to it
}

// joinScan reports whether the last payment covers a watch.
func (a *scanAccount) joinScan(w forecast) bool {
	added := max(w.eventTime, a.paid/watchesPerScan)
	if time.Now().After(a.paidUntil) || w.scanTime > a.paid+freeScanTime || added > a.spare {
		return false
	}
	a.spare -= added
	return true
}

// watchSearch lets the users search the history in turn, with at most half of one processor.
type watchSearch struct {
	turn   *semaphore.Weighted // guards the other fields
	index  watchIndex
	expiry *time.Timer // nil unless it is pending
}

// search continues the forecast w up to the current revision. If the start of unsearched is compacted, it returns that,
// so that etcd answers with its own error.
func (f *Filter) search(r *request, unsearched, w forecast) (forecast, error) {
	for isComplete := false; ; {
		if f.etcd.KV().FirstRev() > unsearched.start { // also after the last step, during which records may have been removed
			return unsearched, nil
		}
		if isComplete {
			return w, nil
		}
		if err := r.load.history.searching.Acquire(r.ctx, 1); err != nil {
			return unsearched, status.FromContextError(err).Err()
		}
		err := f.watchSearch.turn.Acquire(r.ctx, 1)
		if err == nil {
			isComplete = f.searchStep(&w)
		}
		if r.load.history.searching.Release(1); err != nil {
			return unsearched, status.FromContextError(err).Err()
		}
	}
}

// searchStep reads at most one segment from the database, and releases the turn.
func (f *Filter) searchStep(w *forecast) (isComplete bool) {
	s := &f.watchSearch
	defer s.endTurn(time.Now())
	for current := f.etcd.KV().Rev(); w.next <= current; {
		found, wasRead, err := s.index.findSegment(f.member, w.next, current)
		if err != nil || len(found.changes) == 0 { // The member stops, or replaces its database. The forecast so far is valid.
			return true
		}
		if w.add(found); wasRead {
			return w.next > current
		}
	}
	return true
}

// endTurn releases the turn after a pause as long as the work since start.
func (s *watchSearch) endTurn(start time.Time) {
	if s.expiry == nil {
		s.expiry = time.AfterFunc(indexLifetime, func() {
			_ = s.turn.Acquire(context.Background(), 1) // fails only if the context ends
			defer s.turn.Release(1)
			s.index, s.expiry = watchIndex{maxBytes: s.index.maxBytes}, nil
		})
	}
	if work := time.Since(start); work > time.Millisecond { // A timer would prolong a shorter pause.
		time.AfterFunc(work, func() { s.turn.Release(1) })
	} else {
		s.turn.Release(1)
	}
}

// backlog tracks how far a client is behind in reading a stream. Only etcd's sending goroutine uses it.
type backlog struct {
	blocked  time.Duration // in sending, less the time between the sends, since the last charge
	lastSend time.Time
	// end is the revision at which the backlog was first charged, and charged the one at which it was last.
	end, charged int64
	charges      int
}

// addSend reports whether a charge is due. A client that keeps up is never due, so it does not wait for the debt of a slow one.
func (b *backlog) addSend(start, end time.Time) bool {
	b.blocked, b.lastSend = max(0, b.blocked-start.Sub(b.lastSend))+end.Sub(start), end
	if b.blocked < scanInterval {
		return false
	}
	b.blocked = 0
	return true
}

// sendAndCharge sends a response of a watch. etcd suspends the watches of a stream that is not read, and scans for them as soon as
// it can send again. So sendAndCharge returns only once the user has paid for that.
//
// Affects: etcd 3.5, 3.6 and 3.7.
// Tests: TestOldWatch/slow_reader.
func (s *stream) sendAndCharge(response *pb.WatchResponse) error {
	start, b := time.Now(), &s.backlog
	if err := s.send(response); err != nil {
		return err
	}
	if !b.addSend(start, time.Now()) {
		return nil
	}
	r := &request{ctx: s.Context(), caller: s.verify(), load: s.opening.load}
	if !r.hasShare() {
		return nil
	}
	s.mu.Lock()
	keys, watches := s.reads[response.WatchId].access, len(s.reads)
	s.mu.Unlock()
	from, current := response.GetHeader().GetRevision(), s.filter.etcd.KV().Rev()
	if from > b.end {
		b.end, b.charges = current, 0
	}
	if b.charges++; b.charges > watches { // Each watch causes at most one scan of the same backlog.
		from = max(from, b.charged)
	}
	b.charged, from = current, max(from, s.filter.etcd.KV().FirstRev())
	unsearched := forecast{keys: keys, start: from, next: from, scans: 1}
	if s.filter.isRecent(unsearched) {
		return nil
	}
	_, err := s.filter.chargeScans(r, &r.load.history.slowStreams, unsearched)
	return err
}
