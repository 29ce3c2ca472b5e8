package member

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/control"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
)

const (
	// maxDrainAge is how long after a drain the pod is assumed to be still out of the client Service.
	maxDrainAge       = 10 * time.Second
	drainPollInterval = 20 * time.Millisecond
)

// stop shuts the member down gracefully after SIGTERM: it hands over to the other members, unless they stop too, and closes
// etcd. The readiness probe already fails at this point.
func (m *Member) stop() error {
	v := m.View()
	m.SetState(memberapi.StateStopping, "", "The pod was told to stop.", "")
	if v.Server == nil {
		if v.Reason == memberapi.ReasonCrashed || v.Reason == memberapi.ReasonApplyCrashed {
			m.recordCleanStop() // the cause may be fixed, so the next pod should start etcd immediately
		}
		return errStopped
	}
	m.Upgrade.Cancel() // etcd cannot close while its database is being read
	startTime := time.Now()
	if m.IsFullStopAnnounced() {
		m.Log.Info("all members stop, so leadership and clients are not handed over")
	} else if err := m.handOver(v.Server, startTime); err != nil {
		return fmt.Errorf("while draining: %w", err)
	}
	m.closeEtcd(v.Server)
	m.Log.Info("etcd is closed", zap.Duration("took", time.Since(startTime)))
	return errStopped
}

// handOver moves the leadership and then the clients to other members. The leadership may return during the drain, if its new
// holder stops too. Both transfers together take at most server.MaxTransferWait.
func (m *Member) handOver(s *server.Server, stopTime time.Time) error {
	successor := m.transferLeadership(s, server.MaxTransferWait)
	took := time.Since(stopTime)
	m.Log.Info("draining", zap.Stringer("leadershipTo", successor), zap.Duration("handOverTook", took), zap.Duration("drain", m.Config.DrainDelay))
	if err := m.awaitDrain(s, stopTime); err != nil {
		return err
	}
	if took < server.MaxTransferWait {
		m.transferLeadership(s, server.MaxTransferWait-took)
	}
	return nil
}

func (m *Member) transferLeadership(s *server.Server, timeout time.Duration) etcd.MemberID {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	successor, err := s.HandOver(ctx)
	if err != nil {
		m.Log.Warn("no member has taken over the leadership", zap.Error(err))
	}
	return successor
}

// awaitDrain serves clients until the pod has left its Services, unless the operator has just moved them all away.
func (m *Member) awaitDrain(s *server.Server, stopTime time.Time) error {
	for timeout := time.After(m.Config.DrainDelay); !s.IsDrainedSince(stopTime.Add(-maxDrainAge)); {
		select {
		case <-time.After(drainPollInterval):
		case <-timeout:
			return nil
		case <-m.skipDrain:
			return nil
		case err := <-m.exited:
			return cmp.Or(err, errStopped)
		}
	}
	return nil
}

// SkipDrain ends the drain delay of a shutdown immediately.
func (m *Member) SkipDrain() {
	select {
	case <-m.skipDrain:
	default:
		close(m.skipDrain)
	}
}

// recordCleanStop clears the crash count when the pod stops before etcd is up, because a requested stop is not a crash.
func (m *Member) recordCleanStop() {
	if m.lock.Load() != nil { // otherwise another process uses the volume
		m.ResetCrashes()
	}
}

// CloseEtcd stops etcd while the agent keeps running.
func (m *Member) CloseEtcd(s *server.Server) {
	m.UpdateView(func(v *control.View) { v.Server = nil })
	m.closeEtcd(s)
}

// closeEtcd returns once the WAL and the database are synced and closed. etcd then waits in the background for about a
// second for its peer connections.
func (m *Member) closeEtcd(s *server.Server) {
	m.background.Go(s.Stop)
	<-s.Server.StopNotify()
	m.ResetCrashes()
}
