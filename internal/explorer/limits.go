package explorer

import (
	"context"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"
)

// These limits protect the explorer and its targets from overload.
const (
	// One page of a folder has at most maxRowsPerPage rows, and is listed within levelTimeout.
	maxRowsPerPage = 100
	levelTimeout   = 5 * time.Second
	// maxDisplayBytes is the size of the largest displayed value. Larger values can only be downloaded.
	maxDisplayBytes = 1 << 20
	// maxConcurrentReads limits the values in flight for each target. maxConcurrentDecodes applies to the whole
	// process, because decoding a value allocates many times its size.
	maxConcurrentReads   = 4
	maxConcurrentDecodes = 1
	// maxSearches limits the concurrent searches on one target. Each user has at most one.
	maxSearches = 2
	// maxWatches limits the open watches on one target.
	maxWatches = 20
	// maxChangesPerSecond limits the events that one watch sends.
	maxChangesPerSecond = 200
	// writeTimeout limits the time to write a response. A slow reader blocks no other request, but keeps its response
	// in memory.
	writeTimeout = 30 * time.Second
)

// limits tracks the operations in progress and enforces the concurrency limits.
type limits struct {
	decodeSlots *semaphore.Weighted
	mu          sync.Mutex
	active      map[string]int // active counts operations by kind and target.
	searches    map[string]*activeSearch
	queues      map[string]*decodeQueue // queues is keyed by target, not by connection, because a tenant can force new connections.
}

// decodeQueue lets only one request per target wait for limits.decodeSlots, so that targets take turns.
type decodeQueue struct {
	head     *semaphore.Weighted
	requests int
}

// activeSearch is the running search of one user.
type activeSearch struct {
	cancel context.CancelCauseFunc
	done   chan struct{}
}

func (l *limits) init() {
	l.decodeSlots, l.active, l.searches = semaphore.NewWeighted(maxConcurrentDecodes), map[string]int{}, map[string]*activeSearch{}
	l.queues = map[string]*decodeQueue{}
}

// withDecodeSlot waits for the target's turn and runs fn, which may allocate much memory.
func (l *limits) withDecodeSlot(ctx context.Context, target string, fn func()) error {
	q, leave := l.joinQueue(target)
	defer leave()
	if err := q.head.Acquire(ctx, 1); err != nil {
		return err
	}
	defer q.head.Release(1)
	if err := l.decodeSlots.Acquire(ctx, 1); err != nil {
		return err
	}
	defer l.decodeSlots.Release(1)
	fn()
	return nil
}

// joinQueue adds a request to the target's queue. The queue is deleted when its last request leaves.
func (l *limits) joinQueue(target string) (q *decodeQueue, leave func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if q = l.queues[target]; q == nil {
		q = &decodeQueue{head: semaphore.NewWeighted(1)}
		l.queues[target] = q
	}
	q.requests++
	return q, func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		if q.requests--; q.requests == 0 {
			delete(l.queues, target)
		}
	}
}

// acquire counts one more operation of a kind on target. It fails with CodeBusy at the limit.
func (l *limits) acquire(kind, target string, limit int) (release func(), err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	key := kind + " " + target
	if l.active[key] >= limit {
		return nil, Errorf(CodeBusy, "Too many %s are running on this cluster. Try again soon.", kind)
	}
	l.active[key]++
	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		if l.active[key]--; l.active[key] == 0 {
			delete(l.active, key)
		}
	}, nil
}

// errSearchSuperseded cancels a search when the same user starts another one.
var errSearchSuperseded = Errorf(CodeBusy, "This search was canceled because you started another one.")

// startSearch cancels the user's previous search and waits for it to finish. The caller must call the returned
// function when the new search finishes.
func (l *limits) startSearch(ctx context.Context, user string) (context.Context, func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	current := &activeSearch{cancel, make(chan struct{})}
	l.mu.Lock()
	previous := l.searches[user]
	l.searches[user] = current
	l.mu.Unlock()
	if previous != nil {
		previous.cancel(errSearchSuperseded)
		<-previous.done
	}
	return ctx, func() {
		cancel(nil)
		l.mu.Lock()
		if l.searches[user] == current {
			delete(l.searches, user)
		}
		l.mu.Unlock()
		close(current.done)
	}
}
