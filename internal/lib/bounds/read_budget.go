package bounds

import (
	"context"
	"errors"
	"io"
	"sync"
)

// MaxReadBytes limits how much the concurrent reconciles of one namespace may read from the API server in total. A
// list contains every object that a tenant has labelled, including objects that are not cached, and takes five times
// its size in memory.
//
// All namespaces share a budget of twice this limit. A namespace may use only as much of that budget as remains free
// afterwards.
const MaxReadBytes = 32 << 20

// ErrReadBudgetExceeded is returned when reading a response of the API server exceeds the ReadBudget.
var ErrReadBudgetExceeded = errors.New("the objects of this namespace are too large to be read")

// ReadBudget tracks the bytes that running reconciles have read, by namespace. It requires a transport from
// WrapTransport, which counts the bytes. The zero value is ready to use.
type ReadBudget struct {
	mu               sync.Mutex
	bytesByNamespace map[string]int
	totalBytes       int
}

// readTracker counts the bytes that one reconcile has read.
type readTracker struct {
	budget    *ReadBudget
	namespace string
	bytesRead int
}

type readTrackerKey struct{}

// Track returns a context whose reads are charged to the namespace. Call release when the reconcile finishes.
func (r *ReadBudget) Track(ctx context.Context, namespace string) (_ context.Context, release func()) {
	tracker := &readTracker{budget: r, namespace: namespace}
	return context.WithValue(ctx, readTrackerKey{}, tracker), tracker.release
}

// charge records n more bytes and reports whether the namespace is still within its budget.
func (t *readTracker) charge(n int) bool {
	t.budget.mu.Lock()
	defer t.budget.mu.Unlock()
	if t.budget.bytesByNamespace == nil {
		t.budget.bytesByNamespace = map[string]int{}
	}
	t.bytesRead += n
	t.budget.bytesByNamespace[t.namespace] += n
	t.budget.totalBytes += n
	return t.budget.bytesByNamespace[t.namespace] <= 2*MaxReadBytes-t.budget.totalBytes
}

func (t *readTracker) release() {
	t.budget.mu.Lock()
	defer t.budget.mu.Unlock()
	if t.bytesRead == 0 {
		return
	}
	t.budget.totalBytes -= t.bytesRead
	if t.budget.bytesByNamespace[t.namespace] -= t.bytesRead; t.budget.bytesByNamespace[t.namespace] == 0 {
		delete(t.budget.bytesByNamespace, t.namespace)
	}
}

// trackedBody is a response body whose bytes are charged to a reconcile.
type trackedBody struct {
	io.ReadCloser
	tracker *readTracker
}

// Read implements io.Reader.
func (c trackedBody) Read(b []byte) (int, error) {
	n, err := c.ReadCloser.Read(b)
	if !c.tracker.charge(n) {
		return 0, ErrReadBudgetExceeded
	}
	return n, err
}
