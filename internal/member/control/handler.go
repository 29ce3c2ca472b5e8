package control

import (
	"context"
	"sync"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/boot"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/restore"
	"github.com/quorate/quorate/internal/member/server"
	"github.com/quorate/quorate/internal/member/volume"
)

// Handler is the member as the operator sees it, and all that the operator can ask of it.
type Handler struct {
	Config    server.Config
	Layout    volume.Layout
	Log       *zap.Logger // the member's own lines
	EtcdLog   *zap.Logger // etcd's
	Crashes   volume.Crashes
	Lifecycle Lifecycle

	Upgrade          server.Preparation
	Snapshot         restore.Staging
	defragmentations server.Defragmentations

	mu   sync.RWMutex
	view View
}

// New returns the handler of a member that shows nothing yet.
func New(config server.Config, log, etcdLog *zap.Logger, lifecycle Lifecycle) *Handler {
	l := volume.Layout(config.Dir)
	return &Handler{
		Config: config, Layout: l, Log: log, EtcdLog: etcdLog, Lifecycle: lifecycle,
		Crashes: volume.Crashes{Layout: l}, Snapshot: restore.Staging{Layout: l},
	}
}

// Lifecycle runs the member. Requests use it to change what runs.
type Lifecycle interface {
	// Do runs a task when no other does, and waits for its answer.
	Do(context.Context, Task) (memberapi.Report, error)
	// Follow does what was decided about the volume.
	Follow(boot.Boot) error
	// Boot reads the volume anew, and follows what is decided then.
	Boot() error
	// CloseEtcd returns once the log and the database are closed.
	CloseEtcd(*server.Server)
}

// Task changes the member; only one runs at a time. Whoever asked is answered once it
// returns: by a report, or the error. What follows goes on after that, in the same
// task, whatever the answer is; an error of it ends the process.
type Task func() (follows func() error, err error)

// View is what the member shows. Only the running task changes it.
type View struct {
	State    memberapi.State
	Reason   memberapi.Reason
	Message  string
	Record   volume.Record // of the volume
	Contents memberapi.Contents
	Server   *server.Server         // nil unless etcd runs
	LogEnd   *memberapi.LogPosition // how far the log went when etcd was last seen not to run
	Members  etcd.Members           // in the database, while etcd is halted
	Stopping bool
	// Database is how far the database went then; nil before the volume was read.
	Database *memberapi.DatabasePosition
}

// View returns what the member shows right now.
func (h *Handler) View() View {
	h.mu.RLock()
	defer h.mu.RUnlock()
	return h.view
}

// Change alters the view, and logs a new state.
func (h *Handler) Change(f func(*View)) {
	h.mu.Lock()
	before := h.view
	f(&h.view)
	after := h.view
	h.mu.Unlock()
	if before.State != after.State || before.Reason != after.Reason {
		h.Log.Info("state changed", zap.String("from", string(before.State)), zap.String("to", string(after.State)),
			zap.String("reason", string(after.Reason)), zap.String("message", after.Message))
	}
}

// Show changes the state and what is said of it.
func (h *Handler) Show(state memberapi.State, reason memberapi.Reason, message string) {
	h.Change(func(v *View) { v.State, v.Reason, v.Message = state, reason, message })
}

// Write makes a record durable, and then shows it.
func (h *Handler) Write(r volume.Record) error {
	if err := r.Write(h.Layout); err != nil {
		return err
	}
	h.Change(func(v *View) { v.Record = r })
	return nil
}

// ForgetCrashes says that etcd did not crash, or that it is over.
func (h *Handler) ForgetCrashes() {
	if err := h.Crashes.Forget(); err != nil {
		h.Log.Warn("that etcd did not crash could not be recorded", zap.Error(err))
	}
}

// FoundStopped remembers what is on the disk while nobody writes to it: how far the log
// and the database go, and, of a halted member, whom the database lists. By that the operator
// chooses a survivor.
func (h *Handler) FoundStopped(wal volume.WAL, db volume.Database) {
	h.Change(func(v *View) {
		v.LogEnd, v.Database, v.Members = wal.End(), new(db.End()), nil
		if v.Record.Halted != "" {
			v.Members = db.Members
		}
	})
}
