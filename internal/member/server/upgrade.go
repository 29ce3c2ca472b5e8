package server

import (
	"context"
	"fmt"
	"sync"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// lookAgainAfter is how soon a member looks again for what is in the way of an
// upgrade.
const lookAgainAfter = 10 * time.Second

// Preparation is what is done before an upgrade to another release line. It runs beside
// the tasks: a snapshot of the database may take minutes.
type Preparation struct {
	mu   sync.Mutex
	step memberapi.Step // To is empty while there is none
	kept string
	stop context.CancelFunc
}

// Look returns how the preparation stands, nil when there is none, and the release line before
// the upgrade to which a snapshot is kept.
func (p *Preparation) Look() (*memberapi.Step, string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.step.To == "" {
		return nil, p.kept
	}
	return new(p.step), p.kept
}

// Found remembers for which upgrade there is a kept snapshot.
func (p *Preparation) Found(kept string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.kept = kept
}

// Start begins a preparation, unless this very one is under way or done.
func (p *Preparation) Start(s *Server, to string, log *zap.Logger) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.step.To == to {
		return
	}
	if p.stop != nil {
		p.stop()
	}
	var ctx context.Context
	ctx, p.stop = context.WithCancel(context.Background())
	p.step = memberapi.Step{To: to, State: memberapi.StepWorking}
	log.Info("preparing for another release line of etcd", zap.String("to", to))
	go p.getReady(ctx, s, to, log)
}

// End stops what is under way.
func (p *Preparation) End() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.stop != nil {
		p.stop()
	}
	p.stop, p.step = nil, memberapi.Step{}
}

// settle records how a preparation stands, unless it was ended meanwhile.
func (p *Preparation) settle(ctx context.Context, state memberapi.StepState, message, kept string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if ctx.Err() == nil {
		p.step.State, p.step.Message, p.kept = state, message, kept
	}
}

// getReady does all that the upgrade needs, and looks again as long as something is
// in the way.
func (p *Preparation) getReady(ctx context.Context, s *Server, to string, log *zap.Logger) {
	l := volume.Layout(s.config.Dir)
	for {
		problem := s.obstacle(ctx, l, to)
		if problem == "" {
			log.Info("prepared", zap.String("to", to))
			p.settle(ctx, memberapi.StepReady, "", to)
			return
		}
		log.Info("an upgrade is in question", zap.String("to", to), zap.String("problem", problem))
		p.settle(ctx, memberapi.StepBlocked, problem, l.Kept())
		if !s.sleep(ctx, lookAgainAfter) {
			return
		}
	}
}

// obstacle prepares once, and says what is in the way; empty when nothing is.
func (s *Server) obstacle(ctx context.Context, l volume.Layout, to string) string {
	if problem := etcdline.UpgradeObstacle(ctx, s.Server, l.V2Entries, to); problem != "" {
		return problem
	}
	if err := s.saveBeforeUpgrade(ctx, l, to); err != nil {
		return fmt.Sprintf("No snapshot of the database can be kept on the volume: %v.", err)
	}
	return ""
}
