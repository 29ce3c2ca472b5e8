package server

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"syscall"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// prepareRetryInterval is the delay before a blocked preparation is retried.
const prepareRetryInterval = 10 * time.Second

// Preparation prepares a member for an upgrade to another release line. It runs in the background, because a snapshot
// of the database may take minutes.
type Preparation struct {
	mu             sync.Mutex
	status         memberapi.UpgradePreparation // To is empty if there is no preparation
	snapshotTarget string
	stop           context.CancelFunc
}

// Status returns the state of the preparation, or nil if there is none, and the target release line of the pre-upgrade
// snapshot.
func (p *Preparation) Status() (*memberapi.UpgradePreparation, string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.status.To == "" {
		return nil, p.snapshotTarget
	}
	return new(p.status), p.snapshotTarget
}

// SetSnapshotTarget records the target release line of the pre-upgrade snapshot on the volume.
func (p *Preparation) SetSnapshotTarget(target string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.snapshotTarget = target
}

// Start starts a preparation, unless one for the same target is in progress or complete.
func (p *Preparation) Start(s *Server, target string, log *zap.Logger) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.status.To == target {
		return
	}
	if p.stop != nil {
		p.stop()
	}
	var ctx context.Context
	ctx, p.stop = context.WithCancel(context.Background())
	p.status = memberapi.UpgradePreparation{To: target, State: memberapi.PreparationWorking}
	log.Info("preparing for another release line of etcd", zap.String("to", target))
	go p.runUntilReady(ctx, s, target, log)
}

// Cancel stops the preparation and clears its state.
func (p *Preparation) Cancel() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.stop != nil {
		p.stop()
	}
	p.stop, p.status = nil, memberapi.UpgradePreparation{}
}

// setStatus records the state of a preparation, unless it was canceled.
func (p *Preparation) setStatus(ctx context.Context, state memberapi.PreparationState, message, adviceName, snapshotTarget string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if ctx.Err() == nil {
		p.status.State, p.status.Message, p.status.Advice, p.snapshotTarget = state, message, adviceName, snapshotTarget
	}
}

// runUntilReady retries the preparation until it succeeds or is canceled.
func (p *Preparation) runUntilReady(ctx context.Context, s *Server, target string, log *zap.Logger) {
	l := volume.Layout(s.config.Dir)
	for {
		problem, next := s.prepareOnce(ctx, l, target)
		if problem == "" {
			log.Info("prepared", zap.String("to", target))
			p.setStatus(ctx, memberapi.PreparationReady, "", "", target)
			return
		}
		log.Info("an upgrade is in question", zap.String("to", target), zap.String("problem", problem))
		p.setStatus(ctx, memberapi.PreparationBlocked, problem, next.Name, l.UpgradeSnapshotTarget())
		if !s.sleep(ctx, prepareRetryInterval) {
			return
		}
	}
}

// prepareOnce makes one attempt. It returns a message about the problem that blocks the upgrade, or "" on success.
func (s *Server) prepareOnce(ctx context.Context, l volume.Layout, target string) (problem string, next advice.Advice) {
	if problem := etcdline.CheckUpgrade(ctx, s.Server, target); problem != "" {
		return problem, advice.RemoveV2Data
	}
	if err := s.saveBeforeUpgrade(ctx, l, target); errors.Is(err, syscall.ENOSPC) {
		return fmt.Sprintf("The volume has no room for a snapshot of the database: %v.", err), advice.ExpandVolumes
	} else if err != nil {
		return fmt.Sprintf("No snapshot of the database can be kept on the volume: %v.", err), advice.CheckDisk
	}
	return "", next
}
