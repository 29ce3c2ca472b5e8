package fair

import (
	"fmt"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/quorate/quorate/internal/lib/bounds"
)

const testWorkers = 64

func object(namespace string, i int) types.NamespacedName {
	return types.NamespacedName{Namespace: namespace, Name: strconv.Itoa(i)}
}

// testController runs workers as a controller does, in virtual time.
type testController struct {
	*Queue
	mu     sync.Mutex
	starts map[types.NamespacedName][]time.Time
}

// withController runs a test in which each reconcile takes duration. If endless is set, it requeues at once with PriorityUrgent.
func withController(t *testing.T, duration time.Duration, endless bool, test func(*testing.T, *testController)) {
	synctest.Test(t, func(t *testing.T) {
		c := &testController{Queue: NewQueue(priorityqueue.New[reconcile.Request](""), testWorkers, nil), starts: map[types.NamespacedName][]time.Time{}}
		var workers sync.WaitGroup
		defer workers.Wait()
		defer c.ShutDown()
		for range testWorkers {
			workers.Go(func() {
				for request, shutdown := c.Get(); !shutdown; request, shutdown = c.Get() {
					c.mu.Lock()
					c.starts[request.NamespacedName] = append(c.starts[request.NamespacedName], time.Now())
					c.mu.Unlock()
					time.Sleep(duration)
					if endless {
						c.AddWithOpts(priorityqueue.AddOpts{After: time.Millisecond, Priority: new(PriorityUrgent)}, request)
					}
					c.Done(request)
				}
			})
		}
		test(t, c)
	})
}

// enqueue adds the objects first to last of a namespace, a microsecond apart.
func (c *testController) enqueue(namespace string, first, last, priority int) {
	for i := first; i <= last; i++ {
		c.AddWithOpts(priorityqueue.AddOpts{Priority: &priority}, reconcile.Request{NamespacedName: object(namespace, i)})
		time.Sleep(time.Microsecond)
	}
}

// count returns how many reconciles of these objects have started.
func (c *testController) count(namespace string, first, last int) (n int) {
	synctest.Wait()
	c.mu.Lock()
	defer c.mu.Unlock()
	for i := first; i <= last; i++ {
		n += len(c.starts[object(namespace, i)])
	}
	return n
}

// TestHungNamespacesDoNotBlockOthers verifies that priority does not override the share of a namespace.
func TestHungNamespacesDoNotBlockOthers(t *testing.T) {
	withController(t, time.Minute, false, func(t *testing.T, c *testController) {
		var shares []int
		for tenant := range 5 {
			c.enqueue(fmt.Sprint(tenant), 1, 100, PriorityFirst)
			shares = append(shares, c.count(fmt.Sprint(tenant), 1, 100))
		}
		if want := []int{32, 16, 8, 4, 2}; !slices.Equal(shares, want) {
			t.Errorf("the namespaces have %v workers, want %v", shares, want)
		}
		if c.enqueue("other", 1, 1, PriorityRoutine); c.count("other", 1, 1) != 1 {
			t.Error("an object of another namespace had to wait")
		}
		time.Sleep(time.Hour)
		for tenant := range 5 {
			for i := 1; i <= 100; i++ {
				if c.count(fmt.Sprint(tenant), i, i) == 0 {
					t.Fatalf("object %d/%d was lost", tenant, i)
				}
			}
		}
		c.enqueue("other", 1, 1, PriorityRoutine)
		time.Sleep(time.Hour)
		c.Queue.mu.Lock()
		defer c.Queue.mu.Unlock()
		if len(c.entries)+len(c.parked)+len(c.busyWorkers) != 0 {
			t.Errorf("an empty queue keeps %d entries, %v and %v", len(c.entries), c.parked, c.busyWorkers)
		}
	})
}

// TestPriorityWithinANamespace verifies that requests beyond the share keep their order, and can still become urgent.
func TestPriorityWithinANamespace(t *testing.T) {
	withController(t, time.Second, false, func(t *testing.T, c *testController) {
		c.enqueue("all", 1, 300, PriorityRoutine)
		c.enqueue("all", 291, 310, PriorityUrgent)
		time.Sleep(1500 * time.Millisecond)
		if urgent, oldest := c.count("all", 291, 310), c.count("all", 33, 44); urgent != 20 || oldest != 12 {
			t.Errorf("the second round had %d of 20 urgent objects, and %d of the 12 oldest", urgent, oldest)
		}
		time.Sleep(8 * time.Second)
		if n := c.count("all", 1, 310); n != 310 {
			t.Errorf("310 objects had %d reconciles in ten rounds of 32", n)
		}
	})
}

// TestNoPriorityStarvesAnother verifies that a routine request is served while 300 namespaces stay urgent.
func TestNoPriorityStarvesAnother(t *testing.T) {
	withController(t, time.Second, true, func(t *testing.T, c *testController) {
		for tenant := range 300 {
			c.enqueue(fmt.Sprint(tenant), 1, 1, PriorityUrgent)
		}
		c.enqueue("quiet", 1, 1, PriorityRoutine)
		if time.Sleep(overdueAfter - time.Second); c.count("quiet", 1, 1) != 0 {
			t.Error("the routine request came before urgent ones")
		}
		if time.Sleep(4 * time.Second); c.count("quiet", 1, 1) == 0 {
			t.Error("the routine request starves")
		}
	})
}

// TestReconcileRateLimit verifies that an object that requeues forever is limited, after a burst that suffices for the longest rollout.
func TestReconcileRateLimit(t *testing.T) {
	withController(t, 0, true, func(t *testing.T, c *testController) {
		c.enqueue("tenant", 1, 1, PriorityUrgent)
		time.Sleep(time.Minute)
		if n, limit := c.count("tenant", 1, 1), bounds.ReconcileBurst+60*bounds.ReconcilesPerSecond; n < limit-5 || n > limit {
			t.Errorf("%d reconciles in a minute, want about %d", n, limit)
		}
	})
}

// TestHangingObjectsAreSlowedDown verifies that objects that stay urgent and hang forever lose their priority and most workers.
func TestHangingObjectsAreSlowedDown(t *testing.T) {
	withController(t, 5*time.Second, true, func(t *testing.T, c *testController) {
		for tenant := range 100 {
			c.enqueue(fmt.Sprint(tenant), 1, 1, PriorityUrgent)
		}
		time.Sleep(10 * time.Minute)
		before := c.count("0", 1, 1)
		time.Sleep(5 * time.Minute)
		if n := c.count("0", 1, 1) - before; n == 0 || n > 30 {
			t.Errorf("%d reconciles in five minutes, want 1 to 30; all workers suffice for 38", n)
		}
		c.enqueue("other", 1, 1, PriorityChange)
		if time.Sleep(5 * time.Second); c.count("other", 1, 1) == 0 {
			t.Error("a change did not get the next worker")
		}
	})
}

// TestFlappingObjectIsSlowedDown verifies that endless events lose their priority and their rate, even if each looks like an emergency.
func TestFlappingObjectIsSlowedDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := NewQueue(priorityqueue.New[reconcile.Request](""), testWorkers, func(reconcile.Request) int { return PriorityFirst })
		defer q.ShutDown()
		flap := func(duration, interval time.Duration) (reconciles, highest int) {
			highest = PriorityRoutine
			for start := time.Now(); time.Since(start) < duration; time.Sleep(interval) {
				q.Add(reconcile.Request{NamespacedName: object("tenant", 1)})
				request, priority, _ := q.GetWithPriority()
				q.Done(request)
				reconciles, highest = reconciles+1, max(highest, priority)
			}
			return reconciles, highest
		}
		flap(3*time.Minute, 100*time.Millisecond)
		if n, _ := flap(time.Minute, 100*time.Millisecond); n > 60*bounds.ReconcilesPerSecond+1 {
			t.Errorf("%d reconciles in the fourth minute", n)
		}
		if _, priority := flap(time.Minute, time.Second/bounds.ReconcilesPerSecond); priority != PriorityRoutine {
			t.Errorf("events at the allowed rate have regained priority %d", priority)
		}
		time.Sleep(time.Minute)
		if _, priority := flap(time.Second, time.Second); priority != PriorityFirst {
			t.Errorf("an event after a quiet minute has priority %d", priority)
		}
	})
}
