package member

import (
	"errors"
	"fmt"
	"io/fs"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/control"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
)

// minStableUptime is how long etcd must run for a start to count as successful.
const minStableUptime = 10 * time.Second

// superviseEtcd tracks one etcd server from its start until it exits.
func (m *Member) superviseEtcd(s *server.Server, startTime time.Time) {
	go m.resetCrashesWhenStable(s)
	switch joined := s.AwaitJoined(); {
	case joined && m.isRestartFaster(s):
		select {
		case m.tasks <- func() error { return m.restartEtcd(s) }:
		case <-s.Stopped:
		case <-m.quit:
		}
	case joined:
		m.Log.Info("etcd has joined its cluster", zap.Duration("took", time.Since(startTime)), zap.Bool("serves", s.HasJoined()))
		m.markRunning(s)
	}
	if err := s.WaitForExit(); err != nil {
		m.exited <- err
	}
}

// resetCrashesWhenStable clears the crash count once etcd has run for minStableUptime. After a panic on an entry,
// that time begins when etcd has joined: without a quorum, it may not know that the entry is committed.
func (m *Member) resetCrashesWhenStable(s *server.Server) {
	if m.Crashes.ApplyCrashes() > 0 && !awaitServing(s) {
		return
	}
	select {
	case <-time.After(minStableUptime):
		m.ResetCrashes()
	case <-s.Server.StopNotify():
	case <-s.Stopped:
	}
}

// awaitServing waits until etcd has applied all entries from before its start. It returns false if etcd stops first.
func awaitServing(s *server.Server) bool {
	select {
	case <-s.Server.ReadyNotify():
		return true
	case <-s.Server.StopNotify():
		return false
	}
}

// resumeBatchingWhenJoined restarts an etcd that runs with CommitEachEntry, if it gets past the entry on which it crashed.
func (m *Member) resumeBatchingWhenJoined(s *server.Server) {
	if !awaitServing(s) {
		return
	}
	restart := func() error {
		if v := m.View(); v.Server != s || v.Stopping {
			return nil
		}
		m.Log.Info("etcd has applied its log without a crash, and starts again with its usual settings")
		m.CloseEtcd(s)
		return m.startEtcd(startOptions{isGated: s.IsUnchecked()})
	}
	select {
	case m.tasks <- restart:
	case <-s.Stopped:
	case <-m.quit:
	}
}

// markRunning reports that etcd has joined its cluster.
func (m *Member) markRunning(s *server.Server) {
	m.UpdateView(func(v *control.View) {
		if v.Server == s && v.State == memberapi.StateStarting {
			v.State, v.Message = memberapi.StateRunning, ""
		}
	})
}

// restartEtcd restarts an etcd that has joined but does not serve yet. The member is still a learner, so the quorum is
// not affected.
func (m *Member) restartEtcd(s *server.Server) error {
	if v := m.View(); v.Server != s || v.Stopping || s.HasJoined() {
		m.markRunning(s)
		return nil
	}
	m.Log.Info("etcd has the cluster's data and starts again")
	m.CloseEtcd(s)
	return m.startEtcd(startOptions{isGated: s.IsUnchecked()})
}

// handleEtcdExit records that the cluster removed the member, or treats the exit as a crash and returns its cause,
// which exits the process.
func (m *Member) handleEtcdExit(cause error) error {
	s := m.View().Server
	if s == nil {
		return nil
	}
	removed := m.removed.Load() || s.Server.IsIDRemoved(uint64(s.ID()))
	s.Stop()
	if !removed {
		m.Crashes.RecordCrash(cause.Error())
		return cause
	}
	if err := m.MarkRemoved(); err != nil {
		return fmt.Errorf("record the removal: %w", err)
	}
	return nil
}

// inspectEtcdLog detects fatal errors, the member's removal and a replaced database in etcd's log entries.
func (m *Member) inspectEtcdLog(e zapcore.Entry, fields []zapcore.Field) {
	if e.Level >= zapcore.DPanicLevel {
		m.Crashes.RecordCrash(formatEntry(e, fields))
	}
	if e.Level == zapcore.FatalLevel {
		m.Crashes.RecordFatalLog(formatEntry(e, fields))
	}
	if isRemovalLogEntry(e, fields) {
		m.removed.Store(true)
	}
	if isDatabaseOpened(e) {
		m.syncReplacedDatabase()
	}
}

func isDatabaseOpened(e zapcore.Entry) bool {
	return e.Message == etcd.DatabaseOpenedMessage || e.Message == etcd.DatabaseSlowMessage
}

// syncReplacedDatabase makes the rename durable with which a snapshot from the leader replaces the database. It runs inside etcd's
// call of the logger, the only hook before the next step: etcd closes the old database, and thereby writes the snapshot's index into it.
// If a power cut undid the rename, the member would start on its old keys, and take them for those of the snapshot.
// keepOldDatabaseOpen makes that rare, but only this sync excludes it.
//
// Affects: etcd 3.5, 3.6 and 3.7.
// Tests: TestPowerCuts.
func (m *Member) syncReplacedDatabase() {
	if err := m.Layout.SyncSnapDir(); err != nil && !errors.Is(err, fs.ErrNotExist) {
		m.EtcdLog.Fatal("failed to sync the directory of the database", zap.Error(err))
	}
}

// isRemovalLogEntry recognizes the entry that etcd logs when it applies its own removal, or when a peer of the same
// cluster reports it.
func isRemovalLogEntry(e zapcore.Entry, fields []zapcore.Field) bool {
	err := errorField(fields)
	return e.Message == etcd.ServerErrorMessage && err != nil && err.Error() == etcd.MemberRemovedError
}
