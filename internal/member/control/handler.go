package control

import (
	"cmp"
	"context"
	"sync"
	"sync/atomic"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/boot"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/peerstatus"
	"github.com/quorate/quorate/internal/member/restore"
	"github.com/quorate/quorate/internal/member/server"
	"github.com/quorate/quorate/internal/member/volume"
)

// Handler holds the state that a member reports, and handles the operator's requests.
type Handler struct {
	Config    server.Config
	Layout    volume.Layout
	Log       *zap.Logger // logger of the agent
	EtcdLog   *zap.Logger // logger of the embedded etcd
	Crashes   volume.CrashCounter
	Lifecycle Lifecycle

	Upgrade          server.Preparation
	Snapshot         restore.Staging
	defragmentations server.Defragmenter
	archive          atomic.Pointer[receivedStatus]
	fullStopExpiry   atomic.Pointer[time.Time]

	mu   sync.RWMutex
	view View
}

// New returns a Handler with an empty View.
func New(config server.Config, log, etcdLog *zap.Logger, lifecycle Lifecycle) *Handler {
	l := volume.Layout(config.Dir)
	return &Handler{
		Config: config, Layout: l, Log: log, EtcdLog: etcdLog, Lifecycle: lifecycle,
		Crashes: volume.CrashCounter{Layout: l}, Snapshot: restore.Staging{Layout: l},
	}
}

// Lifecycle runs the member. Request handlers use it to start and stop etcd.
type Lifecycle interface {
	// RunTask runs a task once no other task is running, and waits for its result.
	RunTask(context.Context, Task) (memberapi.Report, error)
	// ApplyDecision carries out a boot decision.
	ApplyDecision(boot.Decision) error
	// Boot inspects the volume again and applies the resulting decision.
	Boot() error
	// StartPending starts the etcd that has waited.
	StartPending(PendingStart) error
	// CloseEtcd returns once the log and the database are closed.
	CloseEtcd(*server.Server)
}

// Task changes the member. Only one task runs at a time. When the task returns, the caller receives a report or the
// error. In both cases a non-nil followUp then runs before any other task; an error from followUp exits the process.
type Task func() (followUp func() error, err error)

// View is the state that the member reports. Only the running task changes it.
type View struct {
	State    memberapi.State
	Reason   memberapi.Reason
	Message  string
	Advice   string        // see memberapi.Report
	Record   volume.Record // content of volume.json
	Contents memberapi.Contents
	Server   *server.Server         // nil unless etcd runs
	LogEnd   *memberapi.LogPosition // last WAL entry, read when etcd was last stopped
	Members  etcd.Members           // member list in the database; set while etcd is halted or held, or its start is pending
	Stopping bool
	// PendingStart is zero unless etcd waits to be started. Each change of the state ends it.
	PendingStart PendingStart
	// Provenance is the content of provenance.json.
	Provenance memberapi.Provenance
	// Database is the last applied entry, read together with LogEnd. It is nil until the volume has been read.
	Database *memberapi.DatabasePosition
	// LastStop has its revision from the last boot, and its time from the last reading of Database.
	LastStop memberapi.LastStop
}

// PendingStart is a start of etcd that waits, because the volume may be a copy. See boot.StartWhenAllowed.
type PendingStart struct {
	ID    string
	Since time.Time
}

// TakePendingStart ends the wait with this ID. It returns false if that has already ended.
func (h *Handler) TakePendingStart(id string) (pending PendingStart, isCurrent bool) {
	h.UpdateView(func(v *View) {
		pending, isCurrent = v.PendingStart, id != "" && v.PendingStart.ID == id
		if isCurrent {
			v.PendingStart, v.Members = PendingStart{}, nil
		}
	})
	return pending, isCurrent
}

// View returns a copy of the current view.
func (h *Handler) View() View {
	h.mu.RLock()
	defer h.mu.RUnlock()
	return h.view
}

// Peers returns how the member asks and answers the others. Without an authorization, no peer has a request for it.
func (h *Handler) Peers() peerstatus.Peers {
	authorization := cmp.Or(h.View().Record.Authorization, &memberapi.Authorization{})
	return h.Config.Peers(authorization.ClusterID, authorization.MemberID)
}

// UpdateView modifies the view and logs a change of state or reason.
func (h *Handler) UpdateView(f func(*View)) {
	h.mu.Lock()
	before := h.view
	f(&h.view)
	after := h.view
	h.mu.Unlock()
	if before.State != after.State || before.Reason != after.Reason {
		h.Log.Info("state changed", zap.String("from", string(before.State)), zap.String("to", string(after.State)),
			zap.String("reason", string(after.Reason)), zap.String("message", after.Message), zap.String("advice", after.Advice))
	}
}

// SetState sets the reported state, reason and message, and the name of the advice.
func (h *Handler) SetState(state memberapi.State, reason memberapi.Reason, message, adviceName string) {
	h.UpdateView(func(v *View) {
		v.State, v.Reason, v.Message, v.Advice = state, reason, message, adviceName
		v.PendingStart = PendingStart{}
	})
}

// WriteRecord persists the record and then updates the view.
func (h *Handler) WriteRecord(r volume.Record) error {
	if err := r.Write(h.Layout); err != nil {
		return err
	}
	h.UpdateView(func(v *View) { v.Record = r })
	return nil
}

// ResetCrashes clears the crash count. It logs a failure instead of returning it.
func (h *Handler) ResetCrashes() {
	if err := h.Crashes.Reset(); err != nil {
		h.Log.Warn("that etcd did not crash could not be recorded", zap.Error(err))
	}
}

// SetStoppedPositions stores in the view the last entries of the WAL and the database, and the member list of a halted or held
// member. The operator chooses a survivor by these values, so they must be read while etcd is stopped.
func (h *Handler) SetStoppedPositions(wal volume.WAL, db volume.Database) {
	written := max(0, h.Layout.LastWritten().Unix())
	h.UpdateView(func(v *View) {
		v.LastStop.WrittenUnix = written
		v.LogEnd, v.Database, v.Members = wal.LastPosition(), new(db.LastPosition()), nil
		if v.Record.Halted != "" || v.Provenance.Holds() {
			v.Members = db.Members
		}
	})
}
