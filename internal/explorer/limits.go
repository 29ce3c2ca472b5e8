package explorer

import (
	"context"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"
)

// What one process and one target give at most.
const (
	// rows are given on a page, within levelTime.
	rows      = 100
	levelTime = 5 * time.Second
	// maxShown is how large a value is that is shown, and not only downloaded.
	maxShown = 1 << 20
	// maxRead values of one target are on their way at once, and maxDecoded of all targets are
	// being made readable: that takes many times their size.
	maxRead    = 4
	maxDecoded = 1
	// maxSearches run on one target at once, of different people.
	maxSearches = 2
	// maxWatches are open on one target at once.
	maxWatches = 20
	// perSecond is how many changes a watch tells at most.
	perSecond = 200
	// writeTimeout is how long an answer may take: a slow reader holds nobody else up, but for the memory of its answer.
	writeTimeout = 30 * time.Second
)

// limits counts what is going on.
type limits struct {
	decoding *semaphore.Weighted
	mu       sync.Mutex
	going    map[string]int // by what, and target
	searches map[string]*search
	queues   map[string]*queue // by target, not by connection: a tenant can force new connections
}

// queue lets one request of a target at a time wait for limits.decoding, so that targets take turns.
type queue struct {
	first    *semaphore.Weighted
	requests int
}

// search is what one person looks for.
type search struct {
	end   context.CancelCauseFunc
	ended chan struct{}
}

func (l *limits) init() {
	l.decoding, l.going, l.searches = semaphore.NewWeighted(maxDecoded), map[string]int{}, map[string]*search{}
	l.queues = map[string]*queue{}
}

// decode does what takes memory, when it is its turn.
func (l *limits) decode(ctx context.Context, target string, what func()) error {
	q, leave := l.join(target)
	defer leave()
	if err := q.first.Acquire(ctx, 1); err != nil {
		return err
	}
	defer q.first.Release(1)
	if err := l.decoding.Acquire(ctx, 1); err != nil {
		return err
	}
	defer l.decoding.Release(1)
	what()
	return nil
}

// join gives a target's queue, which exists while it has requests.
func (l *limits) join(target string) (q *queue, leave func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if q = l.queues[target]; q == nil {
		q = &queue{first: semaphore.NewWeighted(1)}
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

// enter counts one more of something, or refuses it.
func (l *limits) enter(what, target string, most int) (leave func(), err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	of := what + " " + target
	if l.going[of] >= most {
		return nil, Refuse(Busy, "Too many %s are running on this cluster. Try again soon.", what)
	}
	l.going[of]++
	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		if l.going[of]--; l.going[of] == 0 {
			delete(l.going, of)
		}
	}, nil
}

// errNewSearch ends a search when the same person begins another one.
var errNewSearch = Refuse(Busy, "This search was canceled because you started another one.")

// onlySearch ends what the same person was looking for before.
func (l *limits) onlySearch(ctx context.Context, person string) (context.Context, func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	mine := &search{cancel, make(chan struct{})}
	l.mu.Lock()
	before := l.searches[person]
	l.searches[person] = mine
	l.mu.Unlock()
	if before != nil {
		before.end(errNewSearch)
		<-before.ended
	}
	return ctx, func() {
		cancel(nil)
		l.mu.Lock()
		if l.searches[person] == mine {
			delete(l.searches, person)
		}
		l.mu.Unlock()
		close(mine.ended)
	}
}
