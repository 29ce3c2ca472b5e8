package server

import (
	"context"
	"sync"
	"time"
	"uuid"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// maxRequestDelay is how long a request waits for the gate. Beside serving peers, the gate opens well within it.
const maxRequestDelay = time.Second

// startGate keeps clients out during one cold start. cold_start.go decides when it opens.
type startGate struct {
	opened chan struct{}

	mu    sync.Mutex
	state memberapi.ColdStart
	// isChecked is true once the operator has nothing left to check. The gate is then open.
	isChecked bool
	// isSealed is true while a finding is about to stop etcd. The gate then does not open.
	isSealed bool
	// confirmedAt is the time of the first linearizable read, or zero.
	confirmedAt time.Time
}

func newStartGate() *startGate {
	return &startGate{opened: make(chan struct{}), state: memberapi.ColdStart{ID: uuid.New().String()}}
}

// isOpen is true for nil.
func (g *startGate) isOpen() bool {
	if g == nil {
		return true
	}
	select {
	case <-g.opened:
		return true
	default:
		return false
	}
}

func (g *startGate) open(isChecked bool) {
	g.mu.Lock()
	defer g.mu.Unlock()

	if g.isSealed {
		return
	}
	g.isChecked = g.isChecked || isChecked
	if !g.state.Admitted {
		g.state.Admitted, g.state.UnixMilli = true, time.Now().UnixMilli()
		close(g.opened)
	}
}

// report returns nil if there is no gate, or nothing to check.
func (g *startGate) report() *memberapi.ColdStart {
	if g == nil {
		return nil
	}
	g.mu.Lock()
	defer g.mu.Unlock()

	if g.isChecked {
		return nil
	}
	return new(g.state)
}

func (g *startGate) setRevision(revision int64) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.state.Revision, g.confirmedAt = revision, time.Now()
}

func (g *startGate) setDeadline(deadline time.Time) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.state.Deadline = deadline.Add(time.Second).UTC().Format(time.RFC3339) // The format drops the fraction of a second.
}

// seal keeps a closed gate from opening, or allows that again. It returns false if the gate is open.
func (g *startGate) seal(isSealed bool) bool {
	if g == nil {
		return false
	}
	g.mu.Lock()
	defer g.mu.Unlock()

	g.isSealed = isSealed && !g.state.Admitted
	return !g.state.Admitted
}

// waited returns for how long the open gate has kept clients from an etcd that could have served them.
func (g *startGate) waited() time.Duration {
	g.mu.Lock()
	defer g.mu.Unlock()

	if g.confirmedAt.IsZero() {
		return 0
	}
	return max(0, time.UnixMilli(g.state.UnixMilli).Sub(g.confirmedAt))
}

// AwaitsCheck reports whether the gate of a cold start is closed. It takes no lock.
func (s *Server) AwaitsCheck() bool { return !s.startGate.Load().isOpen() }

// SealGate keeps the gate closed until UnsealGate. It returns false if clients are admitted already.
func (s *Server) SealGate() bool { return s.startGate.Load().seal(true) }

// UnsealGate lets the gate open again.
func (s *Server) UnsealGate() { s.startGate.Load().seal(false) }

// IsUnchecked reports whether the operator has yet to complete the check of a cold start.
func (s *Server) IsUnchecked() bool { return s.startGate.Load().report() != nil }

// AwaitAdmission implements filter.Member.
func (s *Server) AwaitAdmission(ctx context.Context) bool {
	gate := s.startGate.Load()
	if gate.isOpen() {
		return true
	}
	select {
	case <-gate.opened:
		return true
	case <-time.After(maxRequestDelay):
	case <-ctx.Done():
	}
	return false
}

// Admit opens the gate for the operator. It returns false if the request is for another start.
func (s *Server) Admit(req memberapi.AdmitRequest) bool {
	gate := s.startGate.Load()
	if gate == nil || gate.state.ID != req.StartID { // The ID never changes.
		return false
	}
	gate.open(req.Checked)
	return true
}
