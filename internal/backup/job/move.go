package job

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
)

const (
	moveRetryDelay = 200 * time.Millisecond
	// moveStallTimeout is how long a copy may make no progress, because of the source or an agent.
	moveStallTimeout = 20 * time.Second
	// A move gives up after three attempts that have failed for this long: at first, and after a rehearsal has shown that it can work.
	firstMovePatience, movePatience = 45 * time.Second, 5 * time.Minute
)

// MoveTarget is a Target that reports what it has received.
type MoveTarget interface {
	Target
	// Fences returns the fences in the snapshot of the last successful Put.
	Fences() []etcd.Fence
}

// Move copies a running etcd to the volumes of a new cluster. It only reads that etcd.
type Move struct {
	Fence   etcd.Fence
	Targets []MoveTarget
	// WithSource connects to the etcd, and calls use with the connection and the checks for it.
	WithSource func(ctx context.Context, use func(*etcdclient.Reader, ExternalSource) error) error
	Log        *slog.Logger

	rehearsed   bool
	failures    int
	lastSuccess time.Time // of a copy, or of waiting for the fence
}

// Run copies once as a rehearsal unless the source is fenced already, waits for the fence, and returns when all targets have a
// snapshot that contains it. After a transient failure, it connects again and copies from another member.
func (m *Move) Run(ctx context.Context) error {
	for m.lastSuccess = time.Now(); ; m.failures++ {
		err := m.WithSource(ctx, func(reader *etcdclient.Reader, source ExternalSource) error { return m.attempt(ctx, reader, source) })
		patience := firstMovePatience
		if m.rehearsed {
			patience = movePatience
		}
		if err == nil || ReasonOf(err).IsPermanent() || m.failures > 1 && time.Since(m.lastSuccess) > patience {
			return err
		}
		m.Log.Warn("attempt failed, another follows", "reason", ReasonOf(err), "error", err.Error())
		select {
		case <-ctx.Done():
			return backupformat.Interrupted.Errorf("told to stop")
		case <-time.After(moveRetryDelay):
		}
	}
}

func (m *Move) attempt(ctx context.Context, reader *etcdclient.Reader, source ExternalSource) error {
	statuses, err := source.Statuses(ctx)
	if err != nil {
		return err
	}
	voters := slices.DeleteFunc(statuses, func(s etcdclient.MemberStatus) bool { return s.IsLearner })
	if len(voters) == 0 {
		return backupformat.Advise(backupformat.NoMember.Errorf("only learners answer"), advice.ListVotersOfSource)
	}
	for member := sortByPreference(voters)[m.failures%len(voters)]; ; {
		isFenced, err := m.checkAlarms(member)
		if err != nil {
			return err
		}
		if isFenced || !m.rehearsed {
			if err := m.copyFrom(ctx, reader, member); err != nil {
				return err
			}
			if !slices.ContainsFunc(m.Targets, func(t MoveTarget) bool { return !slices.Contains(t.Fences(), m.Fence) }) {
				return nil
			}
			if isFenced {
				return backupformat.SnapshotFailed.Errorf("the snapshot of %s lacks the fence that its status has shown", member.Endpoint)
			}
			m.rehearsed = true
		}
		member, err = reader.AwaitAlarm(ctx)
		if m.lastSuccess = time.Now(); err != nil {
			return err
		}
	}
}

// checkAlarms reports whether the member has the fence. Any other alarm is an error.
func (m *Move) checkAlarms(member etcdclient.MemberStatus) (isFenced bool, _ error) {
	for _, alarm := range member.Alarms() {
		if isFenced = alarm == (etcdclient.Alarm{Member: etcd.MemberID(m.Fence), Type: "CORRUPT"}); isFenced {
			continue
		}
		err := backupformat.SourceRefused.Errorf("%s, which %s lists, has the alarm %s for member %s", member.Endpoint, MoveSecret, alarm.Type, alarm.Member)
		if alarm.Member.Fence() != 0 {
			return false, backupformat.Advise(fmt.Errorf("%w, which is the fence of another move", err), advice.EndOtherMove)
		}
		return false, backupformat.Advise(err, advice.DisarmSourceAlarm)
	}
	return isFenced, nil
}

// MoveSecret names the Secret of a move's source in messages.
const MoveSecret = "the Secret of spec.bootstrap.from.secretName"

var errCopyStalled = errors.New("the copy has made no progress for " + moveStallTimeout.String())

// copyFrom streams the snapshot of a member to all targets.
func (m *Move) copyFrom(ctx context.Context, reader *etcdclient.Reader, member etcdclient.MemberStatus) error {
	start := time.Now()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stall := time.AfterFunc(moveStallTimeout, func() { cancel(errCopyStalled) })
	defer stall.Stop()
	snapshot, err := reader.SnapshotWithSHA256(ctx, member.Endpoint)
	size := snapshot.DatabaseBytes + sha256.Size
	if err == nil {
		src := stream.ReadAhead(snapshot)
		defer func() { _ = src.Close() }()
		err = copyToTargets(ctx, progressReader{src, stall}, Upload{Plain: backupformat.Content{Size: size}}, m.Targets)
	}
	if err != nil {
		return fmt.Errorf("copy from %s: %w", member.Endpoint, cmp.Or(context.Cause(ctx), err))
	}
	m.Log.Info("copied", "from", member.Endpoint, "bytes", size, "took", time.Since(start).String(), "fences", m.Targets[0].Fences())
	return nil
}

// progressReader restarts the stall timer after each read.
type progressReader struct {
	io.Reader
	stall *time.Timer
}

// Read implements io.Reader.
func (r progressReader) Read(p []byte) (int, error) {
	defer r.stall.Reset(moveStallTimeout)
	return r.Reader.Read(p)
}
