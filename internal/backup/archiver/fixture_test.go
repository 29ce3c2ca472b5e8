package archiver

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/test/realarchive"
	"github.com/quorate/quorate/test/realmember"
)

// fixture has real members, and an encrypted and signed store on a volume. Faults are injected around the real clients.
type fixture struct {
	*realmember.Cluster
	t       *testing.T
	options Options
	keys    Keys
	store   *store.Store
	backups int

	storeFault  atomic.Value // a storeFault
	reads       atomic.Int64
	skewedHosts sync.Map
	lastPoll    atomic.Pointer[poll]
}

type poll struct {
	host string
	memberapi.RecordsRequest
	records.Mark
}

type storeFault int

const (
	storeWorks storeFault = iota
	storeDown
	storeHangs
	storeCorrupts
	storeRefusesListings
	// storeLosesAnswers stores an object but reports a failure, and refuses to replace it.
	storeLosesAnswers
)

func newFixture(t *testing.T, size int) *fixture {
	t.Parallel()
	cluster, err := realmember.Start(t.Context(), t.TempDir(), size)
	t.Cleanup(cluster.Close)
	must(t, err)
	identity, signer, err := realmember.WriteStoreKeys(t.TempDir())
	must(t, err)
	f := &fixture{Cluster: cluster, t: t}
	f.keys = Keys{Signer: signer, Trust: job.Trust{Encrypted: true, SignedBy: []ed25519.PublicKey{signer.Public().(ed25519.PublicKey)}}}
	f.keys.Stream.Compression = backupformat.CompressionZstd
	f.keys.Stream.Recipients, err = stream.ParseRecipients([]byte(identity.Recipient().String()))
	must(t, err)
	f.keys.Identities, err = stream.ParseIdentities([]byte(identity.String()))
	must(t, err)
	f.store, err = store.Open(t.Context(), store.Options{URL: "file://" + t.TempDir()})
	must(t, err)
	t.Cleanup(func() { _ = f.store.Close() })
	f.options = Options{
		Namespace: "prod", Cluster: "demo", ScheduleUID: "u1", Timeline: cluster.Timeline, Interval: 100 * time.Millisecond, Members: cluster.Hosts,
		Log:       slog.New(slog.NewTextHandler(t.Output(), nil)),
		LoadKeys:  func() (Keys, error) { return f.keys, nil },
		OpenStore: func(context.Context) (Store, error) { return faultyStore{f.store, &f.storeFault, &f.reads}, nil },
		Connect: func(host string) (Agent, error) {
			agent, err := cluster.Connect("archive", host)
			return faultyAgent{agent, f, host}, err
		},
	}
	return f
}

type faultyStore struct {
	*store.Store
	fault *atomic.Value
	// reads counts the segments of otherTimeline that were listed.
	reads *atomic.Int64
}

func (faultyStore) Close() error { return nil }

func (s faultyStore) List(ctx context.Context, prefix string, yield func(store.Object) bool) error {
	if s.fault.Load() == storeRefusesListings {
		return backupformat.AccessDenied.Errorf("no permission")
	}
	return s.Store.List(ctx, prefix, func(o store.Object) bool {
		if name, ok := backupformat.ParseSegmentKey(o.Key); ok && name.Timeline == otherTimeline {
			s.reads.Add(1)
		}
		return yield(o)
	})
}

func (s faultyStore) Put(ctx context.Context, key string, ifAbsent bool, write func(io.Writer) error) error {
	for s.fault.Load() == storeHangs && ctx.Err() == nil {
		sleep(ctx, 10*time.Millisecond)
	}
	down := backupformat.Unreachable.Errorf("no answer")
	switch s.fault.Load() {
	case storeDown:
		return down
	case storeCorrupts:
		return s.PutBytes(ctx, key, ifAbsent, []byte("other bytes"))
	case storeLosesAnswers:
		return cmp.Or(s.Store.Put(ctx, key, true, write), down)
	}
	return s.Store.Put(ctx, key, ifAbsent, write)
}

type faultyAgent struct {
	Agent
	f    *fixture
	host string
}

func (a faultyAgent) Records(ctx context.Context, req memberapi.RecordsRequest) (records.Batch, error) {
	b, err := a.Agent.Records(ctx, req)
	if err == nil {
		a.f.lastPoll.Store(&poll{a.host, req, b.Mark})
	}
	if _, isSkewed := a.f.skewedHosts.Load(a.host); isSkewed {
		b.Mark.UnixMilli += time.Hour.Milliseconds()
	}
	return b, err
}

// start runs an archiver with a new ID.
func (f *fixture) start() (stop func()) {
	f.options.ID += "a"
	ctx, cancel := context.WithCancel(f.t.Context())
	done, options := make(chan error), f.options
	go func() { done <- Run(ctx, options) }()
	stop = sync.OnceFunc(func() { cancel(); must(f.t, <-done) })
	f.t.Cleanup(stop)
	return stop
}

// startWithBase starts the archiver before the backup, as a schedule does.
func (f *fixture) startWithBase() (stop func()) {
	f.t.Helper()
	revision, stop := f.put(1), f.start()
	f.awaitStored(revision)
	f.saveBase()
	return stop
}

func (f *fixture) saveBase() {
	f.t.Helper()
	source, err := etcdclient.NewReader(f.Target)
	must(f.t, err)
	defer source.Close()
	f.backups++
	_, err = job.Save(f.t.Context(), source, f.store, job.SaveOptions{
		Name: backupformat.Name(fmt.Sprint("prod/demo/base-", f.backups)), Cluster: backupformat.Cluster{Namespace: "prod", Name: "demo", ID: f.Timeline.ID.String()},
		Timeline: f.Timeline, Stream: f.keys.Stream, Signer: f.keys.Signer,
	})
	must(f.t, err)
}

// put writes a new key. It retries during an election.
func (f *fixture) put(size int) (revision int64) {
	f.t.Helper()
	f.await("a write", func() bool {
		response, err := f.Etcd.Put(f.t.Context(), fmt.Sprint("/", time.Now().UnixNano()), strings.Repeat("v", size))
		if err == nil {
			revision = response.Header.Revision
		}
		return err == nil
	})
	return revision
}

func (f *fixture) await(description string, condition func() bool) {
	f.t.Helper()
	for deadline := time.Now().Add(50 * time.Second); !condition(); time.Sleep(20 * time.Millisecond) { // less than idleInterval
		if time.Now().After(deadline) {
			f.t.Fatalf("timed out waiting for %s; the status is %+v", description, f.Members[0].Report().Archive)
		}
	}
}

// awaitStatus waits until every running member reports such a status of the latest archiver.
func (f *fixture) awaitStatus(description string, matches func(memberapi.ArchiveStatus) bool) (status *memberapi.ArchiveStatus) {
	f.t.Helper()
	for _, m := range f.Members {
		if !m.View().Stopping {
			f.await(description, func() bool {
				status = m.Report().Archive
				return status != nil && status.Archiver == f.options.ID && matches(*status)
			})
		}
	}
	return status
}

func (f *fixture) awaitStored(revision int64) *memberapi.ArchiveStatus {
	f.t.Helper()
	return f.awaitStatus(fmt.Sprint("revision ", revision), func(s memberapi.ArchiveStatus) bool { return s.Revision >= revision && s.Reason == "" })
}

func (f *fixture) awaitReason(reason backupformat.Reason) *memberapi.ArchiveStatus {
	f.t.Helper()
	return f.awaitStatus(string(reason), func(s memberapi.ArchiveStatus) bool { return s.Reason == string(reason) })
}

// awaitMark returns a time at which the archiver has seen the current revision.
func (f *fixture) awaitMark(revision int64) time.Time {
	f.t.Helper()
	f.await("a mark", func() bool { return f.lastPoll.Load().Revision == revision })
	return time.Now()
}

func (f *fixture) segments() archive.Index {
	index, err := job.ListSegments(f.t.Context(), f.store, backupformat.ArchiveRoot)
	must(f.t, err)
	return index
}

// restore returns the keys and users of a restore.
func (f *fixture) restore(selector backupformat.Selection) (keys map[string]string, users []string, _ error) {
	selector.Namespace, selector.Cluster = "prod", "demo"
	path := filepath.Join(f.t.TempDir(), "db")
	if err := realarchive.Fetch(f.t.Context(), job.Reader{Store: f.store, Trust: f.keys.Trust, Identities: f.keys.Identities}, selector, path); err != nil {
		return nil, nil, err
	}
	db, err := bolt.Open(path, 0o400, &bolt.Options{ReadOnly: true})
	must(f.t, err)
	defer db.Close()
	keys = map[string]string{}
	err = db.View(func(tx *bolt.Tx) error {
		_ = tx.Bucket([]byte("authUsers")).ForEach(func(name, _ []byte) error { users = append(users, string(name)); return nil })
		return tx.Bucket([]byte("key")).ForEach(func(_, value []byte) error {
			var kv mvccpb.KeyValue
			err := proto.Unmarshal(value, &kv)
			if keys[string(kv.Key)] = fmt.Sprint(kv.ModRevision, string(kv.Value)); kv.Version == 0 {
				delete(keys, string(kv.Key))
			}
			return err
		})
	})
	return keys, users, err
}

// requireRestores compares a restore with the cluster's keys at a revision. 0 is the current one.
func (f *fixture) requireRestores(selector backupformat.Selection, revision int64) (users []string) {
	f.t.Helper()
	got, users, err := f.restore(selector)
	must(f.t, err)
	response, err := f.Etcd.Get(f.t.Context(), "", clientv3.WithPrefix(), clientv3.WithRev(revision))
	must(f.t, err)
	want := map[string]string{}
	for _, kv := range response.Kvs {
		want[string(kv.Key)] = fmt.Sprint(kv.ModRevision, string(kv.Value))
	}
	if !maps.Equal(got, want) {
		f.t.Fatalf("the restore has the keys %v, want %v", slices.Sorted(maps.Keys(got)), slices.Sorted(maps.Keys(want)))
	}
	return users
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func skipIfShort(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for the archiver's timeouts")
	}
}
