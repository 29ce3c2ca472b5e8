// Package oldwatch keeps a watch that is far behind from delaying the writes of others. It predicts what etcd will scan for the
// watch, moves its start to its first event, and charges its user's share of the time for the rest.
package oldwatch

import (
	"context"
	"math"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.etcd.io/etcd/server/v3/etcdserver"
	"golang.org/x/sync/semaphore"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
	"github.com/quorate/quorate/internal/member/filter/timeshare"
)

const (
	// A watch within freeScanTime and freeEventTime is neither searched nor charged. etcd scans once for all such watches.
	freeScanTime, freeEventTime = 2 * time.Millisecond, 256 * eventTime
	// scanInterval is the time from one scan of etcd to the next. One scan serves up to watchesPerScan watches.
	scanInterval, watchesPerScan = 100 * time.Millisecond, 512
	// indexLifetime is how long the index takes memory.
	indexLifetime = time.Minute
)

// Searcher lets the users of one member search the history in turn, with at most half of one processor. It is safe for concurrent use.
type Searcher struct {
	etcd  *etcdserver.EtcdServer
	visit records.Visitor

	turn   *semaphore.Weighted // guards index and expiry
	index  watchIndex
	expiry *time.Timer // nil unless it is pending

	// recentIndex is the applied index at the Tick before the last one, and tickIndex that at the last.
	recentIndex atomic.Uint64
	tickIndex   uint64
}

// NewSearcher returns a Searcher whose index takes at most indexBytes.
func NewSearcher(server *etcdserver.EtcdServer, visit records.Visitor, indexBytes int) *Searcher {
	return &Searcher{etcd: server, visit: visit, turn: semaphore.NewWeighted(1), index: watchIndex{maxBytes: indexBytes}}
}

// Tick must be called about once a second, and not concurrently. A write of another user since the call before the last is a victim.
func (s *Searcher) Tick() {
	s.recentIndex.Store(s.tickIndex)
	s.tickIndex = s.etcd.AppliedIndex()
}

// Account is the state of one user.
type Account struct {
	// searching admits one request of the user to the member's queue, so that the users take turns.
	searching *semaphore.Weighted
	// These are separate, so that a long catch-up delays neither its own events nor the user's transactions.
	newWatches, slowStreams scanAccount
}

// NewAccount returns an Account that adds each charge to a counter.
func NewAccount(blockingSeconds prometheus.Counter) *Account {
	return &Account{
		searching:  semaphore.NewWeighted(1),
		newWatches: scanAccount{Share: timeshare.NewShare(blockingSeconds)}, slowStreams: scanAccount{Share: timeshare.NewShare(blockingSeconds)},
	}
}

// Request is one watch of a user.
type Request struct {
	Context context.Context
	User    string
	Account *Account
	// HasShare is false if the user's time is not limited.
	HasShare bool
	Keys     etcdrpc.KeyRange
}

// Advance returns the revision of the first event of a new watch, and charges the user for the scans that remain. A watch without
// events starts at the current revision. From the next one, etcd would withhold progress notifications until a write. mayRead is
// asked before anything is searched.
func (s *Searcher) Advance(r Request, start int64, mayRead func() bool) (int64, error) {
	unsearched := forecast{keys: r.Keys, start: start, next: start}
	if s.isRecent(unsearched) || !mayRead() {
		return start, nil
	}

	found, err := s.chargeScans(r, &r.Account.newWatches, unsearched)
	return found.start, err
}

// isRecent reports whether a watch is free even if it is not advanced. It reads little, and takes no turn.
func (s *Searcher) isRecent(w forecast) bool {
	current := s.etcd.KV().Rev()
	if w.start > current {
		return true
	}
	if current-w.start > int64(freeScanTime/recordTime) {
		return false
	}
	_ = s.visit(w.start, current, func(r records.Record) bool { // fails only if the database closes, or logs its error
		if w.scanTime += scanTime(r); w.keys.Contains(r.UserKey()) {
			w.eventTime += eventTime
		}
		return w.isFree()
	})
	return w.isFree()
}

func (f *forecast) isFree() bool { return f.scanTime <= freeScanTime && f.eventTime <= freeEventTime }

// chargeScans searches the history for a watch, and waits until the user can pay for the result. It never refuses, because
// that would end all watches of the stream.
func (s *Searcher) chargeScans(r Request, a *scanAccount, unsearched forecast) (forecast, error) {
	found, err := s.search(r, unsearched, unsearched)
	if err != nil || !r.HasShare || found.isFree() {
		return found, err
	}
	if err := a.Turn.Acquire(r.Context, 1); err != nil {
		return unsearched, status.FromContextError(err).Err()
	}
	defer a.Turn.Release(1)
	if found, err = s.search(r, unsearched, found); err != nil || a.joinScan(found) { // The history grows during each wait.
		return found, err
	}
	// Watches are admitted faster than their scans begin, so the writes since the last admission would not show a victim.
	hasVictim := func() bool { return timeshare.HasWriteOfOthers(s.etcd, r.User, s.recentIndex.Load()) }
	if err := a.PayDebt(r.Context, time.Now().Add(math.MaxInt64), hasVictim); err != nil {
		return found, err
	}
	found, err = s.search(r, unsearched, found)
	a.paidUntil, a.paid, a.spare = time.Now().Add(scanInterval), found.scanTime, found.scanTime
	a.Charge(found.scanTime + found.eventTime)
	return found, err
}

// scanAccount charges a user for scans. Watches that arrive together are served by the same scans, and pay for them once.
type scanAccount struct {
	*timeshare.Share // Its Turn guards the other fields.
	paidUntil        time.Time
	paid             time.Duration // the scanTime that was paid
	spare            time.Duration // what further watches may add to it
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

// search continues the forecast w up to the current revision. If the start of unsearched is compacted, it returns that,
// so that etcd answers with its own error.
func (s *Searcher) search(r Request, unsearched, w forecast) (forecast, error) {
	for isComplete := false; ; {
		if s.etcd.KV().FirstRev() > unsearched.start { // also after the last step, during which records may have been removed
			return unsearched, nil
		}
		if isComplete {
			return w, nil
		}
		if err := r.Account.searching.Acquire(r.Context, 1); err != nil {
			return unsearched, status.FromContextError(err).Err()
		}
		err := s.turn.Acquire(r.Context, 1)
		if err == nil {
			isComplete = s.searchStep(&w)
		}
		if r.Account.searching.Release(1); err != nil {
			return unsearched, status.FromContextError(err).Err()
		}
	}
}

// searchStep reads at most one segment from the database, and releases the turn.
func (s *Searcher) searchStep(w *forecast) (isComplete bool) {
	defer s.endTurn(time.Now())
	for current := s.etcd.KV().Rev(); w.next <= current; {
		found, wasRead, err := s.index.findSegment(s.visit, w.next, current)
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
func (s *Searcher) endTurn(start time.Time) {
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
