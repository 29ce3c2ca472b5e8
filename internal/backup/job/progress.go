package job

import (
	"context"
	"io"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

// Tracker follows the steps of one operation. It is safe for concurrent use.
type Tracker struct {
	mu sync.Mutex
	// running has the steps that have not ended, in the order in which they began.
	running []*step
}

type trackerKey struct{}

// WithTracker returns a context whose operations report their steps to the new Tracker.
func WithTracker(ctx context.Context) (context.Context, *Tracker) {
	t := &Tracker{}
	return context.WithValue(ctx, trackerKey{}, t), t
}

// Progress returns the running step that began last, and the trouble of a store, which may be nil.
func (t *Tracker) Progress(st Store) (p backupformat.Progress) {
	if st != nil {
		p.Trouble = st.Trouble()
	}

	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.running) > 0 {
		s := t.running[len(t.running)-1]
		p.Step, p.Done, p.Total = s.name, s.done.Load(), s.total
	}
	return p
}

// step counts the work of one backupformat.Step.
type step struct {
	tracker *Tracker
	name    backupformat.Step
	total   int64
	done    atomic.Int64
}

// beginStep returns a step that the caller must end. Without a Tracker in the context, nobody sees it.
func beginStep(ctx context.Context, name backupformat.Step, total int64) *step {
	t, ok := ctx.Value(trackerKey{}).(*Tracker)
	if !ok {
		t = &Tracker{}
	}
	s := &step{tracker: t, name: name, total: total}

	t.mu.Lock()
	defer t.mu.Unlock()
	t.running = append(t.running, s)
	return s
}

func (s *step) end() {
	s.tracker.mu.Lock()
	defer s.tracker.mu.Unlock()
	s.tracker.running = slices.DeleteFunc(s.tracker.running, func(other *step) bool { return other == s })
}

// trackedObject reports the reading of a backup's data as a step, until it is closed.
type trackedObject struct {
	io.ReadCloser
	step *step
}

func trackObject(ctx context.Context, src io.ReadCloser, size int64) io.ReadCloser {
	return trackedObject{src, beginStep(ctx, backupformat.StepBackup, size)}
}

// Read implements io.Reader.
func (o trackedObject) Read(p []byte) (int, error) {
	n, err := o.ReadCloser.Read(p)
	o.step.done.Add(int64(n))
	return n, err
}

// Close implements io.Closer.
func (o trackedObject) Close() error {
	o.step.end()
	return o.ReadCloser.Close()
}
