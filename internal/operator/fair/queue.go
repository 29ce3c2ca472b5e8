package fair

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/quorate/quorate/internal/lib/bounds"
)

// The priorities of a request. controller-runtime gives PriorityChange to an event, and PriorityRoutine to the objects that
// it lists at startup.
const (
	PriorityFirst   = 200
	PriorityUrgent  = 100
	PriorityChange  = 0
	PriorityRoutine = handler.LowPriority
)

const (
	// In each sweepInterval, up to promotionsPerSweep requests that have been due for overdueAfter get PriorityFirst.
	sweepInterval      = time.Second
	promotionsPerSweep = 8
	overdueAfter       = 10 * time.Second // not below the longest backoff after an error, which entry.dueAt omits
	// crowdedFor is how long the queue counts as crowded after half of the workers were busy.
	crowdedFor = 10 * time.Second
	// timePerToken is the worker time that costs as much as one more reconcile while the queue is crowded.
	timePerToken = 100 * time.Millisecond
)

// Queue is controller-runtime's priority queue with three rules that take precedence over priority, because a tenant can
// fake an emergency:
//
//   - A namespace uses only as many workers as remain free.
//   - The reconciles of one object are rate-limited. An object that has nearly used up its burst has PriorityRoutine.
//   - The requests that have waited longest are promoted, so that no priority starves another.
type Queue struct {
	priorityqueue.PriorityQueue[reconcile.Request]
	minPriority func(reconcile.Request) int

	mu          sync.Mutex
	workers     int
	freeWorkers int
	busyWorkers map[string]int // by namespace
	// parked holds the due requests of each namespace that exceed its share, in the order of compareEntries.
	parked             map[string][]*entry
	entries            map[reconcile.Request]*entry
	sweptAt, crowdedAt time.Time
}

// entry is the state of one object. It is dropped when it equals that of a new object.
type entry struct {
	request reconcile.Request
	limiter *rate.Limiter
	// dueAt is zero unless the request is queued or parked. startedAt is zero unless a worker has it.
	dueAt, startedAt time.Time
	// parkedPriority is valid while the request is parked.
	parkedPriority int
}

func compareEntries(a, b *entry) int {
	return cmp.Or(cmp.Compare(b.parkedPriority, a.parkedPriority), a.dueAt.Compare(b.dueAt), cmp.Compare(a.request.Name, b.request.Name))
}

// NewQueue wraps the queue of a controller with this number of workers. minPriority, unless it is nil, returns the lowest
// priority for an event of an object. It does not apply to requeues.
func NewQueue(queue priorityqueue.PriorityQueue[reconcile.Request], workers int, minPriority func(reconcile.Request) int) *Queue {
	return &Queue{
		PriorityQueue: queue, minPriority: minPriority, workers: workers, freeWorkers: workers,
		busyWorkers: map[string]int{}, parked: map[string][]*entry{}, entries: map[reconcile.Request]*entry{},
	}
}

// IsCrowded reports whether half of the workers have recently been busy at once. It returns false for nil.
func (q *Queue) IsCrowded() bool {
	if q == nil {
		return false
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.isCrowded()
}

func (q *Queue) isCrowded() bool {
	return q.freeWorkers <= q.workers/2 || time.Since(q.crowdedAt) < crowdedFor
}

// Add implements priorityqueue.PriorityQueue.
func (q *Queue) Add(request reconcile.Request) { q.AddWithOpts(priorityqueue.AddOpts{}, request) }

// AddWithOpts implements priorityqueue.PriorityQueue.
func (q *Queue) AddWithOpts(opts priorityqueue.AddOpts, requests ...reconcile.Request) {
	for _, request := range requests {
		priority := ptr.Deref(opts.Priority, PriorityChange)
		if q.minPriority != nil && opts.After == 0 && !opts.RateLimited {
			priority = max(priority, q.minPriority(request))
		}
		q.add(request, priority, opts)
	}
}

func (q *Queue) add(request reconcile.Request, priority int, opts priorityqueue.AddOpts) {
	q.mu.Lock()
	defer q.mu.Unlock()
	e := q.entryOf(request)
	if e.limiter.Tokens() < bounds.ReconcileBurst/10 {
		priority = PriorityRoutine
	}
	// A parked entry is already due, so its position stays valid.
	if dueAt := time.Now().Add(opts.After); e.dueAt.IsZero() || dueAt.Before(e.dueAt) {
		e.dueAt = dueAt
	}
	opts.Priority = &priority
	q.PriorityQueue.AddWithOpts(opts, request)
}

func (q *Queue) entryOf(request reconcile.Request) *entry {
	if q.entries[request] == nil {
		q.entries[request] = &entry{request: request, limiter: rate.NewLimiter(bounds.ReconcilesPerSecond, bounds.ReconcileBurst)}
	}
	return q.entries[request]
}

// Get implements priorityqueue.PriorityQueue.
func (q *Queue) Get() (request reconcile.Request, shutdown bool) {
	request, _, shutdown = q.GetWithPriority()
	return request, shutdown
}

// GetWithPriority waits for the first request that the rules admit.
func (q *Queue) GetWithPriority() (request reconcile.Request, priority int, shutdown bool) {
	for {
		request, priority, shutdown = q.PriorityQueue.GetWithPriority()
		if shutdown || q.admit(request, priority) {
			return request, priority, shutdown
		}
		q.PriorityQueue.Done(request)
	}
}

// admit reserves a worker for the request. Otherwise it delays or parks the request, and returns false.
func (q *Queue) admit(request reconcile.Request, priority int) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	e, namespace, now := q.entryOf(request), request.Namespace, time.Now()
	if i, isParked := slices.BinarySearchFunc(q.parked[namespace], e, compareEntries); isParked {
		q.parked[namespace], priority = slices.Delete(q.parked[namespace], i, i+1), max(priority, e.parkedPriority)
	}
	if missing := 1 - e.limiter.TokensAt(now); missing > 0 {
		delay := time.Duration(missing/bounds.ReconcilesPerSecond*float64(time.Second)) + time.Millisecond
		e.dueAt = now.Add(delay)
		q.PriorityQueue.AddWithOpts(priorityqueue.AddOpts{After: delay, Priority: new(PriorityRoutine)}, request)
		return false
	}
	if !q.hasShare(namespace) {
		if e.parkedPriority = priority; e.dueAt.IsZero() || e.dueAt.After(now) {
			e.dueAt = now
		}
		i, _ := slices.BinarySearchFunc(q.parked[namespace], e, compareEntries)
		q.parked[namespace] = slices.Insert(q.parked[namespace], i, e)
		return false
	}
	e.limiter.ReserveN(now, 1)
	e.dueAt, e.startedAt = time.Time{}, now
	q.busyWorkers[namespace]++
	q.freeWorkers--
	return true
}

func (q *Queue) hasShare(namespace string) bool { return q.busyWorkers[namespace] < q.freeWorkers }

// Done frees the request's worker.
func (q *Queue) Done(request reconcile.Request) {
	defer q.PriorityQueue.Done(request)
	q.mu.Lock()
	defer q.mu.Unlock()
	e, now := q.entryOf(request), time.Now()
	if q.freeWorkers <= q.workers/2 {
		q.crowdedAt = now
	}
	if q.isCrowded() {
		e.limiter.ReserveN(now, min(int(now.Sub(e.startedAt)/timePerToken), bounds.ReconcileBurst/10))
	}
	e.startedAt = time.Time{}
	q.freeWorkers++
	if q.busyWorkers[request.Namespace]--; q.busyWorkers[request.Namespace] == 0 {
		delete(q.busyWorkers, request.Namespace)
	}
	if now.Sub(q.sweptAt) >= sweepInterval {
		q.sweep(now)
	}
	q.unpark()
}

// unpark returns one request of each namespace that is below its share to the queue. A namespace with parked requests
// always has another request running or queued, so none stays parked.
func (q *Queue) unpark() {
	for namespace, parked := range q.parked {
		if len(parked) == 0 {
			delete(q.parked, namespace)
		} else if q.hasShare(namespace) {
			q.parked[namespace] = parked[1:]
			q.PriorityQueue.AddWithOpts(priorityqueue.AddOpts{Priority: new(parked[0].parkedPriority)}, parked[0].request)
		}
	}
}

// sweep drops needless entries, and promotes the oldest overdue requests, at most one for each namespace.
func (q *Queue) sweep(now time.Time) {
	q.sweptAt = now
	oldest := map[string]*entry{}
	for request, e := range q.entries {
		switch other := oldest[request.Namespace]; {
		case !e.startedAt.IsZero():
		case e.dueAt.IsZero():
			if e.limiter.TokensAt(now) >= bounds.ReconcileBurst {
				delete(q.entries, request)
			}
		case now.Sub(e.dueAt) >= overdueAfter && (other == nil || e.dueAt.Before(other.dueAt)):
			oldest[request.Namespace] = e
		}
	}
	overdue := slices.SortedFunc(maps.Values(oldest), func(a, b *entry) int { return a.dueAt.Compare(b.dueAt) })
	for _, e := range overdue[:min(len(overdue), promotionsPerSweep)] {
		q.PriorityQueue.AddWithOpts(priorityqueue.AddOpts{Priority: new(PriorityFirst)}, e.request)
	}
}
