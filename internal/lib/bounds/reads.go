package bounds

import (
	"context"
	"errors"
	"io"
	"sync"
)

// MaxReads is how many bytes the passes of one namespace that run at a time may have read of it from the API
// server. A list has whatever a tenant has labelled, also what no cache holds. In memory it takes five times as much.
// Where other namespaces read too, one gets as much as it leaves free of twice this.
const MaxReads = 32 << 20

// ErrTooMuchRead is why reading an answer of the API server fails beyond MaxReads.
var ErrTooMuchRead = errors.New("the objects of this namespace are too large to be read")

// Reads counts them, by namespace. The transport of Events does the counting.
type Reads struct {
	mu   sync.Mutex
	used map[string]int
	sum  int
}

// pass is what one pass has read.
type pass struct {
	all       *Reads
	namespace string
	used      int
}

type passKey struct{}

// Begin returns the context of a pass, and what ends it.
func (r *Reads) Begin(ctx context.Context, namespace string) (_ context.Context, end func()) {
	p := &pass{all: r, namespace: namespace}
	return context.WithValue(ctx, passKey{}, p), p.end
}

// take reports whether so many bytes more are within the bound.
func (p *pass) take(n int) bool {
	p.all.mu.Lock()
	defer p.all.mu.Unlock()
	if p.all.used == nil {
		p.all.used = map[string]int{}
	}
	p.used += n
	p.all.used[p.namespace] += n
	p.all.sum += n
	return p.all.used[p.namespace] <= 2*MaxReads-p.all.sum
}

func (p *pass) end() {
	p.all.mu.Lock()
	defer p.all.mu.Unlock()
	if p.used == 0 {
		return
	}
	p.all.sum -= p.used
	if p.all.used[p.namespace] -= p.used; p.all.used[p.namespace] == 0 {
		delete(p.all.used, p.namespace)
	}
}

// counted is an answer that a pass reads.
type counted struct {
	io.ReadCloser
	by *pass
}

// Read implements io.Reader.
func (c counted) Read(b []byte) (int, error) {
	n, err := c.ReadCloser.Read(b)
	if !c.by.take(n) {
		return 0, ErrTooMuchRead
	}
	return n, err
}
