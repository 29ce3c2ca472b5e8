package member

import (
	"fmt"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"github.com/quorate/quorate/internal/member/control"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
)

// settledAfter is how long etcd must have lived for a start to count as good.
const settledAfter = 10 * time.Second

// watch follows one etcd until it ends.
func (m *Member) watch(s *server.Server, began time.Time) {
	go m.settle(s)
	switch joined := s.AwaitJoined(); {
	case joined && m.startsQuickly(s):
		select {
		case m.tasks <- func() error { return m.restart(s) }:
		case <-s.Ended:
		case <-m.quit:
		}
	case joined:
		m.Log.Info("etcd has joined its cluster", zap.Duration("took", time.Since(began)), zap.Bool("serves", s.Joined()))
		m.running(s)
	}
	if err := s.Dead(); err != nil {
		m.exited <- err
	}
}

// settle forgets earlier crashes once etcd has lived for a while.
func (m *Member) settle(s *server.Server) {
	select {
	case <-time.After(settledAfter):
		m.ForgetCrashes()
	case <-s.Server.StopNotify():
	case <-s.Ended:
	}
}

// running declares that an etcd has joined its cluster.
func (m *Member) running(s *server.Server) {
	m.Change(func(v *control.View) {
		if v.Server == s && v.State == memberapi.StateStarting {
			v.State, v.Message = memberapi.StateRunning, ""
		}
	})
}

// restart ends an etcd that has joined and does not serve, and starts
// another on the same data. The cluster still has the member as a learner.
func (m *Member) restart(s *server.Server) error {
	if v := m.View(); v.Server != s || v.Stopping || s.Joined() {
		m.running(s)
		return nil
	}
	m.Log.Info("etcd has the cluster's data and starts again")
	m.CloseEtcd(s)
	return m.start()
}

// etcdExited decides what the end of etcd means: removed by its cluster, or a
// crash that ends the process.
func (m *Member) etcdExited(cause error) error {
	s := m.View().Server
	if s == nil {
		return nil
	}
	removed := m.removed.Load() || s.Server.IsIDRemoved(uint64(s.ID()))
	s.End()
	if !removed {
		m.Crashes.Crashed(cause.Error())
		return cause
	}
	if err := m.Removed(); err != nil {
		return fmt.Errorf("record the removal: %w", err)
	}
	return nil
}

// listen hears etcd's log: why it ends, and that it was removed.
func (m *Member) listen(e zapcore.Entry, fields []zapcore.Field) {
	if e.Level >= zapcore.DPanicLevel {
		m.Crashes.Crashed(sentence(e, fields))
	}
	if saysRemoved(e, fields) {
		m.removed.Store(true)
	}
}

// saysRemoved recognises what etcd logs when it applies its own removal, and
// when a peer of the same cluster answers that it was removed.
func saysRemoved(e zapcore.Entry, fields []zapcore.Field) bool {
	err := errorField(fields)
	return e.Message == "server error" && err != nil &&
		err.Error() == "the member has been permanently removed from the cluster"
}
