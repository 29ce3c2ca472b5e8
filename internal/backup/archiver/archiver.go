package archiver

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"io"
	"log/slog"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member/memberapi"
)

const (
	// stopTimeout limits the last poll and the last segments. It must be shorter than the grace period of the pod.
	stopTimeout = 8 * time.Second
	// statusInterval and statusTimeout keep the status in an agent's report younger than 5 s.
	statusInterval = time.Second
	statusTimeout  = 3 * time.Second
	// finalStatusInterval applies while writes are stopped, because the members then wait for the status.
	finalStatusInterval = 100 * time.Millisecond
)

// Options configures an archiver. Its functions are called again and again, so that renewed Secrets take effect.
type Options struct {
	Namespace, Cluster, ScheduleUID string
	Timeline                        timeline.Record
	// ID names this archiver in its status.
	ID string
	// Interval is the longest time for which a write waits for its segment.
	Interval time.Duration
	// InspectInterval is the time between two checks of the base, the segments and other timelines. 0 means memberapi.ArchiveInspectInterval.
	InspectInterval time.Duration
	// Members lists at least one host.
	Members []string
	// MaxBatchBytes is the size above which a revision is a gap. The archiver needs four times as much memory for it. 0 means the format's limit.
	MaxBatchBytes int64

	Connect   func(host string) (Agent, error)
	OpenStore func(context.Context) (Store, error)
	LoadKeys  func() (Keys, error)
	Log       *slog.Logger
}

// Agent is a connection to one member. memberclient.Client implements it, and validates the answers.
type Agent interface {
	Records(context.Context, memberapi.RecordsRequest) (records.Batch, error)
	SendArchiveStatus(context.Context, memberapi.ArchiveStatus) (memberapi.ArchiveSource, error)
	Close()
}

// Store is an open store.
type Store interface {
	job.Store
	ListDirectories(ctx context.Context, prefix string) ([]string, error)
	io.Closer
}

// Keys is the current protection of a store.
type Keys struct {
	Stream stream.Options
	// Signer is nil if segments are not signed.
	Signer ed25519.PrivateKey
	// Trust and Identities verify the segment after which the archiver resumes. Identities may be empty.
	Trust      job.Trust
	Identities stream.Identities
}

type archiver struct {
	Options
	// polled wakes the writer.
	polled chan struct{}
	// writesStopped wakes the inspector, so that the last status is not outdated.
	writesStopped chan struct{}

	mu                  sync.Mutex
	buffer              buffer
	members             members
	writes, inspections storeHealth
	status              memberapi.ArchiveStatus
	// lost is the last segment that has disappeared, or zero.
	lost backupformat.SegmentName
	// uncounted has the segments that were stored since the inspector has last listed them.
	uncounted archive.Index
}

// Run archives until ctx is done, and then stores the latest writes. It retries every failure except ArchiveRefused by all
// members, because no agent can then report that.
func Run(ctx context.Context, o Options) error {
	a := &archiver{
		Options: o, polled: make(chan struct{}, 1), writesStopped: make(chan struct{}, 1),
		members: newMembers(o.Members), status: memberapi.ArchiveStatus{Archiver: o.ID},
	}
	var reporters sync.WaitGroup
	defer reporters.Wait()
	work, abort := context.WithCancel(context.WithoutCancel(ctx))
	defer abort()
	for _, m := range a.members.all {
		reporters.Go(func() { a.reportTo(work, m) })
	}
	inspecting, stopInspecting := context.WithCancel(work)
	written := make(chan struct{})
	go func() {
		defer close(written)
		var inspection sync.WaitGroup
		inspection.Go(func() { (&inspector{session: session{archiver: a, health: &a.inspections}}).run(inspecting) })
		(&writer{session: session{archiver: a, health: &a.writes}}).run(work)
		stopInspecting()
		inspection.Wait()
	}()

	p := &poller{archiver: a}
	defer p.connection.close()
	err := p.run(ctx)
	deadline := time.AfterFunc(stopTimeout, abort)
	defer deadline.Stop()
	p.pollToEnd(work)
	close(a.polled)
	select {
	case <-written:
	case <-work.Done(): // A write to a hanging volume cannot be interrupted.
	}
	return err
}

func (a *archiver) directoryOf(id etcd.ClusterID) string {
	return backupformat.ArchiveDir(a.Namespace, a.Cluster) + id.String() + "/"
}

func (a *archiver) withLock(f func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	f()
}

func (a *archiver) currentStatus(now time.Time) memberapi.ArchiveStatus {
	a.mu.Lock()
	defer a.mu.Unlock()
	status := a.status
	status.Reason = string(cmp.Or(a.writes.reason(now), a.members.reason(now), a.inspections.reason(now)))
	return status
}

// reportTo sends the status to one member, and learns whether it is a ready follower.
func (a *archiver) reportTo(ctx context.Context, m *member) {
	var c connection
	defer c.close()
	for ctx.Err() == nil {
		var source memberapi.ArchiveSource
		_ = c.call(ctx, a.Connect, m.host, statusTimeout, func(ctx context.Context, agent Agent) (err error) { // The poller logs failures.
			source, err = agent.SendArchiveStatus(ctx, a.currentStatus(time.Now()))
			return err
		})
		a.recordSource(m, source)

		if source.WritesStopped {
			sleep(ctx, finalStatusInterval)
		} else {
			sleep(ctx, statusInterval)
		}
	}
}

func (a *archiver) recordSource(m *member, source memberapi.ArchiveSource) {
	a.mu.Lock()
	defer a.mu.Unlock()

	if source.WritesStopped && !a.members.haveStoppedWrites() {
		select {
		case a.writesStopped <- struct{}{}:
		default:
		}
	}
	m.source = source
}

// failureLog logs a failure when its reason changes, and otherwise once a minute.
type failureLog struct {
	reason   backupformat.Reason
	loggedAt time.Time
}

func (f *failureLog) warn(log *slog.Logger, message string, err error) {
	if reason := job.ReasonOf(err); reason != f.reason || time.Since(f.loggedAt) > time.Minute {
		f.reason, f.loggedAt = reason, time.Now()
		log.Warn(message, "reason", reason, "error", err.Error())
	}
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
