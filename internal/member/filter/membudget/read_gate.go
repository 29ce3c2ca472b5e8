package membudget

import (
	"context"
	"io"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/status"
)

const (
	// SmallReadBytes is the memory up to which a read neither waits nor counts. It is less than what its connection takes.
	SmallReadBytes = 64 << 10
	// StallTimeout is how long a client may leave a response unread that holds memory.
	StallTimeout = 10 * time.Second
)

// ReadMemory returns the capacity of the ReadGate of a member with this memory limit, in bytes.
func ReadMemory(memoryLimit int64) int64 { return memoryLimit / 4 }

// ReadGate bounds the memory of the responses that a member is building or sending, for all callers together. A read starts
// while they take less than the capacity. So they exceed it by at most one read, and one alone always runs.
//
// Light reads have an eighth more to themselves, so that they never wait for the slow reader of a large list. Small reads, of an eighth
// of a light one, have another eighth. It is safe for concurrent use.
type ReadGate struct {
	capacity atomic.Int64

	mu                 sync.Mutex
	main, light, small lane
	sending            map[*Reservation]struct{}
}

// lane is a part of the memory, with the reads that wait for it in the order of their arrival.
type lane struct {
	used    int64
	waiting []*Reservation
}

// Reservation is the memory of one response.
type Reservation struct {
	gate *ReadGate
	// bytes are part of lane.used once granted is closed. The gate's lock guards both.
	lane    *lane
	bytes   int64
	granted chan struct{}

	// conn and movedAt are set once the response is built. movedAt is in Unix nanoseconds.
	conn    io.Closer
	movedAt atomic.Int64
}

// NewReadGate returns a gate with a capacity in bytes.
func NewReadGate(capacity int64) *ReadGate {
	g := &ReadGate{sending: map[*Reservation]struct{}{}}
	g.capacity.Store(capacity)
	return g
}

// Capacity returns the current one.
func (g *ReadGate) Capacity() int64 { return g.capacity.Load() }

// SetCapacity follows a change of the memory limit.
func (g *ReadGate) SetCapacity(capacity int64) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.capacity.Store(capacity)
	g.grantLocked()
}

// LightBytes returns the estimate up to which a read never waits for a larger one.
func (g *ReadGate) LightBytes() int64 { return g.Capacity() / 32 }

// queueFor returns the lane in which a read of this size waits.
func (g *ReadGate) queueFor(bytes int64) *lane {
	switch {
	case bytes <= g.LightBytes()/8:
		return &g.small
	case bytes <= g.LightBytes():
		return &g.light
	default:
		return &g.main
	}
}

// enqueueLocked adds a read to its queue, and starts it if there is room.
func (g *ReadGate) enqueueLocked(bytes int64) *Reservation {
	r := &Reservation{gate: g, lane: g.queueFor(bytes), bytes: bytes, granted: make(chan struct{})}
	r.lane.waiting = append(r.lane.waiting, r)
	g.grantLocked()
	return r
}

// withdrawLocked removes a read from its queue. It returns false if the read has started.
func (r *Reservation) withdrawLocked() bool {
	i := slices.Index(r.lane.waiting, r)
	if i >= 0 {
		r.lane.waiting, r.bytes = slices.Delete(r.lane.waiting, i, i+1), 0
	}
	return i >= 0
}

// TryReserve is Reserve for a read that need not wait. Otherwise it returns nil.
func (g *ReadGate) TryReserve(bytes int64) *Reservation {
	g.mu.Lock()
	defer g.mu.Unlock()

	if r := g.enqueueLocked(bytes); !r.withdrawLocked() {
		return r
	}
	return nil
}

// Reserve waits for its turn, and takes the estimated bytes. Unless it fails, the caller must call Release or HoldUntilSent.
func (g *ReadGate) Reserve(ctx context.Context, bytes int64) (*Reservation, error) {
	g.mu.Lock()
	r := g.enqueueLocked(bytes)
	g.mu.Unlock()

	select {
	case <-r.granted:
		return r, nil
	case <-ctx.Done():
	}

	g.mu.Lock()
	r.withdrawLocked()
	g.mu.Unlock()
	r.Release()
	return nil, status.FromContextError(ctx.Err()).Err()
}

func (g *ReadGate) grantLocked() {
	for _, spare := range []*lane{&g.small, &g.light} {
		g.main.grant(spare, g.Capacity())
		spare.grant(spare, g.Capacity()/8)
	}
	g.main.grant(&g.main, g.Capacity())
}

// grant starts the reads that wait in a queue, while this lane has room.
func (l *lane) grant(queue *lane, capacity int64) {
	for len(queue.waiting) > 0 && l.used < capacity {
		next := queue.waiting[0]
		queue.waiting, next.lane, l.used = queue.waiting[1:], l, l.used+next.bytes
		close(next.granted)
	}
}

// HoldUntilSent counts the actual bytes of a response until its call ends. They replace the estimate in r, which is nil if the
// request has not waited.
func (g *ReadGate) HoldUntilSent(r *Reservation, c *Call, bytes int64) {
	if bytes <= SmallReadBytes {
		r.Release()
		return
	}

	if r == nil {
		r = &Reservation{gate: g, lane: &g.main}
	}
	r.conn = c.Caller.Conn
	r.noteMovement()

	g.mu.Lock()
	r.lane.used, r.bytes, g.sending[r] = r.lane.used+bytes-r.bytes, bytes, struct{}{}
	g.grantLocked()
	g.mu.Unlock()
	c.attach(r)
}

func (r *Reservation) noteMovement() { r.movedAt.Store(time.Now().UnixNano()) }

// Release frees the memory. It does nothing for nil, or a second time.
func (r *Reservation) Release() {
	if r == nil {
		return
	}

	g := r.gate
	g.mu.Lock()
	defer g.mu.Unlock()

	_, wasBuilt := g.sending[r]
	bytes := r.bytes
	r.bytes = 0
	delete(g.sending, r)

	// Go frees a response only at the next collection. The read that follows would not fit beside a very large one.
	if wasBuilt && bytes > g.Capacity()/4 && len(g.main.waiting) > 0 {
		go g.freeAfterCollection(r.lane, bytes)
		return
	}
	r.lane.used -= bytes
	g.grantLocked()
}

func (g *ReadGate) freeAfterCollection(l *lane, bytes int64) {
	runtime.GC()

	g.mu.Lock()
	defer g.mu.Unlock()
	l.used -= bytes
	g.grantLocked()
}

// EndStalled closes the connections of the responses that have not moved for StallTimeout, if reads wait. gRPC has no other way to
// drop a response. It returns the number of those responses, and of the reads that wait.
func (g *ReadGate) EndStalled() (ended, waiting int) {
	var stalled []io.Closer
	g.mu.Lock()
	if waiting = len(g.main.waiting) + len(g.light.waiting) + len(g.small.waiting); waiting > 0 {
		for r := range g.sending {
			if time.Since(time.Unix(0, r.movedAt.Load())) >= StallTimeout {
				stalled = append(stalled, r.conn)
			}
		}
	}
	g.mu.Unlock()

	for _, conn := range stalled {
		_ = conn.Close()
	}
	return len(stalled), waiting
}
