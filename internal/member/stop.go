package member

import (
	"context"
	"fmt"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/control"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
)

// stop is what SIGTERM leads to. It leaves the cluster in good order: leadership first,
// then the clients, then etcd itself. The probes already say unready.
func (m *Member) stop() error {
	v := m.View()
	m.Show(memberapi.StateStopping, "", "The pod was told to stop.")
	if v.Server == nil {
		if v.Reason == memberapi.ReasonCrashed {
			m.stopEarly() // what was wrong may be repaired: the next pod tries at once
		}
		return errStopped
	}
	m.Upgrade.End() // etcd waits until nobody reads its database
	began := time.Now()
	successor, err := v.Server.HandOver(context.Background())
	if err != nil {
		m.Log.Warn("leadership stays until etcd closes", zap.Error(err))
	}
	m.Log.Info("draining", zap.Stringer("leadershipTo", successor), zap.Duration("handOverTook", time.Since(began)),
		zap.Duration("drain", m.Config.Drain))
	select {
	case <-time.After(m.Config.Drain):
	case <-m.hurry:
	case err := <-m.exited:
		return fmt.Errorf("while draining: %w", err)
	}
	m.closeEtcd(v.Server)
	m.Log.Info("etcd is closed", zap.Duration("took", time.Since(began)))
	return errStopped
}

// Hurry ends a drain at once.
func (m *Member) Hurry() {
	select {
	case <-m.hurry:
	default:
		close(m.hurry)
	}
}

// stopEarly ends before etcd was up. Being told to stop is no crash.
func (m *Member) stopEarly() {
	if m.lock.Load() != nil { // otherwise the volume is somebody else's
		m.ForgetCrashes()
	}
}

// CloseEtcd stops etcd and goes on without.
func (m *Member) CloseEtcd(s *server.Server) {
	m.Change(func(v *control.View) { v.Server = nil })
	m.closeEtcd(s)
}

// closeEtcd returns once log and database are closed and synced. What etcd still waits
// for, a second long, is its peers' connections.
func (m *Member) closeEtcd(s *server.Server) {
	m.closing.Go(s.End)
	<-s.Server.StopNotify()
	m.ForgetCrashes()
}
