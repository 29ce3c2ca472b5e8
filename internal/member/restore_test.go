package member

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"strings"
	"testing"
	"time"

	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
	"go.uber.org/zap/zaptest/observer"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
	"github.com/quorate/quorate/test/promise"
)

// minRevision is the first revision of the forks in tests.
const minRevision = 1_000_000_000

// restoreOptions is the part of an authorization that selects the data and its timeline.
type restoreOptions struct {
	*memberapi.Restore
	timeline.Origin
}

// restoreOptions returns the default options for restoring the snapshot, which raise the revision.
func (s testSnapshot) restoreOptions() restoreOptions {
	return restoreOptions{&memberapi.Restore{SHA256: s.sha256}, timeline.Origin{MinRevision: minRevision}}
}

// restoreInto stages a snapshot on targets, authorizes them to bootstrap a cluster of members, and waits until they
// are ready.
func restoreInto(t *testing.T, targets, members []*pod, s testSnapshot, restore restoreOptions) {
	t.Helper()
	for _, p := range targets {
		must(t, p.stage(s))
	}
	for _, p := range targets {
		must(t, p.authorizeRestore("token-of-restore", restore, members...))
	}
	for _, p := range targets {
		p.awaitState(memberapi.StateRunning)
	}
	confirmFormed(t, targets)
}

// sourceCluster holds the snapshot and the state of a single-member cluster with keys, a compaction, a lease,
// authentication, alarms and a downgrade.
type sourceCluster struct {
	testSnapshot
	revision int64 // the last revision
	hash     *clientv3.HashKVResponse
	keys     map[string]string
	lease    clientv3.LeaseID
	member   etcd.MemberID
	cluster  etcd.ClusterID
}

func newSourceCluster(t *testing.T) sourceCluster {
	t.Helper()
	p := newSingleMember(t) // with TLS, so that the client certificate authenticates the user root
	c := p.etcd()
	putKeys(t, p, 40, 100)
	_, err := c.Delete(t.Context(), "filled-7")
	must(t, err)
	_, err = c.Compact(t.Context(), 20)
	must(t, err)
	lease, err := c.Grant(t.Context(), 3600)
	must(t, err)
	_, err = c.Put(t.Context(), "leased", "v", clientv3.WithLease(lease.ID))
	must(t, err)
	_, err = c.UserAdd(t.Context(), "root", "secret")
	must(t, err)
	_, err = c.UserGrantRole(t.Context(), "root", "root")
	must(t, err)
	_, err = c.AuthEnable(t.Context())
	must(t, err)
	r := p.report()
	// Members still serve under NOSPACE, so only a CORRUPT alarm shows that the restore removes alarms.
	for _, kind := range []etcdserverpb.AlarmType{etcdserverpb.AlarmType_NOSPACE, etcdserverpb.AlarmType_CORRUPT} {
		_, err = p.member.View().Server.Server.Alarm(t.Context(), &etcdserverpb.AlarmRequest{
			Action: etcdserverpb.AlarmRequest_ACTIVATE, MemberID: uint64(r.Etcd.MemberID), Alarm: kind,
		})
		must(t, err)
	}
	source := sourceCluster{lease: lease.ID, revision: r.Etcd.Revision, cluster: r.Etcd.ClusterID, member: r.Etcd.MemberID, testSnapshot: takeSnapshot(t, p)}
	source.hash, err = c.HashKV(t.Context(), p.config.ClientURL, source.revision)
	must(t, err)
	source.keys = getAllKeys(t, p)
	must(t, p.stop())
	older := etcdline.BinaryVersion()
	older.Minor--
	source.testSnapshot = source.withEdit(t, func(tx *bbolt.Tx) error { // simulate a downgrade in progress
		return tx.Bucket(volume.ClusterBucket).Put([]byte("downgrade"), fmt.Appendf(nil, `{"target-version":%q,"enabled":true}`, older.Line()+".0"))
	})
	return source
}

func getAllKeys(t *testing.T, p *pod) map[string]string {
	t.Helper()
	got, err := p.etcd().Get(t.Context(), "", clientv3.WithFromKey())
	must(t, err)
	keys := map[string]string{}
	for _, kv := range got.Kvs {
		keys[string(kv.Key)] = fmt.Sprintf("%s %d %d %d %d", kv.Value, kv.CreateRevision, kv.ModRevision, kv.Version, kv.Lease)
	}
	return keys
}

// TestRestore verifies that members with the same snapshot, token and names form one cluster, which has all data of
// the source cluster and none of its members and alarms.
func TestRestore(t *testing.T) {
	t.Parallel()
	source := newSourceCluster(t)
	for _, n := range []int{1, 3} {
		t.Run(fmt.Sprintf("into %d, bumped", n), func(t *testing.T) {
			t.Parallel()
			pods := newCluster(t, n)
			restoreInto(t, pods, pods, source.testSnapshot, source.restoreOptions())
			checkRestored(t, pods, source, minRevision)
			checkRevisions(t, pods[0], source)
			checkRestartWithoutOperator(t, pods)
		})
		t.Run(fmt.Sprintf("into %d, not bumped", n), func(t *testing.T) {
			t.Parallel()
			pods := newCluster(t, n)
			restoreInto(t, pods, pods, source.testSnapshot, restoreOptions{Restore: &memberapi.Restore{SHA256: source.sha256}})
			checkRestored(t, pods, source, source.revision)
			for _, p := range pods {
				h, err := p.etcd().HashKV(t.Context(), p.config.ClientURL, source.revision)
				must(t, err)
				if h.Hash != source.hash.Hash || h.CompactRevision != source.hash.CompactRevision {
					t.Errorf("hash %d at compact revision %d, and it was %d at %d", h.Hash, h.CompactRevision, source.hash.Hash, source.hash.CompactRevision)
				}
			}
		})
	}
}

func checkRestored(t *testing.T, pods []*pod, source sourceCluster, firstRevision int64) {
	t.Helper()
	for _, p := range pods {
		r := p.report()
		if r.Snapshot != nil || len(p.snapshotFiles()) != 0 {
			t.Errorf("the snapshot is still there: %+v, %v", r.Snapshot, p.snapshotFiles())
		}
		if r.Etcd.Revision != firstRevision || r.Volume.Authorization.Timeline.FirstRevision != firstRevision {
			t.Errorf("revision %d, authorized with %d, want %d", r.Etcd.Revision, r.Volume.Authorization.Timeline.FirstRevision, firstRevision)
		}
		if len(r.Etcd.Alarms) != 0 || r.Etcd.Downgrade != "" || r.Etcd.ClusterID == source.cluster ||
			r.Etcd.ClusterID != r.Volume.Authorization.ClusterID || r.Etcd.Voters != len(pods) {
			t.Errorf("got %+v", r.Etcd)
		}
		if got := getAllKeys(t, p); !maps.Equal(got, source.keys) {
			promise.Broken(t, "keys %v, want %v", got, source.keys)
		}
	}
	c := pods[0].etcd()
	list, err := c.MemberList(t.Context())
	must(t, err)
	if len(list.Members) != len(pods) {
		t.Errorf("members %v", list.Members)
	}
	for _, m := range list.Members {
		if m.ID == uint64(source.member) {
			t.Errorf("the old member is listed: %v", m)
		}
	}
	lease, err := c.TimeToLive(t.Context(), source.lease, clientv3.WithAttachedKeys())
	must(t, err)
	if lease.TTL < 3000 || len(lease.Keys) != 1 || string(lease.Keys[0]) != "leased" {
		t.Errorf("the lease is %+v", lease)
	}
	unknownUser := etcdClientWithTLS(t, pods[0].cas.client.clientTLS("stranger"), pods[0])
	if _, err := unknownUser.Get(t.Context(), "leased"); err == nil {
		t.Error("an unknown user is served, so authentication is off")
	}
}

// checkRevisions checks that revisions never decrease for a client of the source cluster, and that its old revisions
// are reported as compacted.
func checkRevisions(t *testing.T, p *pod, source sourceCluster) {
	t.Helper()
	c := p.etcd()
	watch := <-c.Watch(t.Context(), "", clientv3.WithPrefix(), clientv3.WithRev(source.revision-3))
	if !errors.Is(watch.Err(), rpctypes.ErrCompacted) || watch.CompactRevision != minRevision {
		t.Errorf("a watch from before: %v, compacted %d", watch.Err(), watch.CompactRevision)
	}
	if _, err := c.Get(t.Context(), "leased", clientv3.WithRev(source.revision)); !errors.Is(err, rpctypes.ErrCompacted) {
		t.Errorf("a read of before: %v", err)
	}
	if next := putKey(t, c, "after", "v"); next != minRevision+1 {
		t.Errorf("the next write has revision %d", next)
	}
}

// TestRestoredClusterRejectsOldMember verifies that a returning member of the old cluster is rejected and gets no
// leader, although both clusters have the same names and addresses. Its replacement can be restored later.
func TestRestoredClusterRejectsOldMember(t *testing.T) {
	t.Parallel()
	old := newFormedCluster(t, 3)
	putKeys(t, old[0], 10, 10)
	s := takeSnapshot(t, old[0])
	must(t, stopPods(old...))
	pods := make([]*pod, len(old))
	for i, p := range old {
		replacement := *p
		replacement.config.Dir = t.TempDir()
		pods[i] = &replacement
	}
	core, logs := observer.New(zapcore.WarnLevel)
	old[2].log = zap.New(core)
	old[2].start()
	for _, p := range pods[:2] {
		p.start()
	}
	restoreInto(t, pods[:2], pods, s, s.restoreOptions())
	waitFor(t, "the old member to be rejected", func() bool { return logsContain(logs, "cluster ID mismatch") })
	putKey(t, pods[0].etcd(), "new", "v")
	if r := old[2].report(); r.Etcd == nil || r.Etcd.Leader != 0 || r.Etcd.Revision != 11 {
		t.Errorf("the old member: %+v", r.Etcd)
	}
	must(t, old[2].stop())
	pods[2].start()
	restoreInto(t, pods[2:], pods, s, s.restoreOptions())
	waitFor(t, "the write to reach it", func() bool { return pods[2].report().Etcd.Revision == minRevision+1 })
	requireSameKeys(t, pods)
}

// logsContain reports whether the message or the error of any entry contains text.
func logsContain(logs *observer.ObservedLogs, text string) bool {
	for _, e := range logs.All() {
		err := errorField(e.Context)
		if strings.Contains(e.Message, text) || err != nil && strings.Contains(err.Error(), text) {
			return true
		}
	}
	return false
}

func TestRestoreRefused(t *testing.T) {
	t.Parallel()
	s := newSnapshot(t)
	p := newCluster(t, 1)[0]
	pods := []*pod{p}
	authorize := func(change func(*restoreOptions)) error {
		r := s.restoreOptions()
		change(&r)
		return p.authorizeRestore("token", r, pods...)
	}
	requireRefusal(t, authorize(func(*restoreOptions) {}), "is not staged")
	must(t, p.stage(s))
	requireRefusal(t, authorize(func(r *restoreOptions) { r.SHA256 = strings.Repeat("0", 64) }), "is not staged")
	for wantMessage, change := range map[string]func(*restoreOptions){
		"begin at revision -1": func(r *restoreOptions) { r.MinRevision = -1 },
		"close to an overflow": func(r *restoreOptions) { r.MinRevision = math.MaxInt64 },
		"lineage is missing":   func(r *restoreOptions) { r.Parent = &timeline.Record{} },
		"names no snapshot":    func(r *restoreOptions) { r.Restore = nil },
	} {
		requireRefusal(t, authorize(change), wantMessage)
	}
	if r := p.report(); r.State != memberapi.StateWaiting || r.Volume.Authorization != nil || r.Snapshot == nil {
		t.Fatalf("a refused authorization changed the volume: %+v", r)
	}
	must(t, authorize(func(*restoreOptions) {}))
	must(t, authorize(func(*restoreOptions) {}))
	requireRefusal(t, authorize(func(r *restoreOptions) { r.MinRevision++ }), "another timeline")
	requireRefusal(t, p.authorize("token", pods...), "other data")
	p.awaitState(memberapi.StateRunning)
	requireRefusal(t, p.stage(s), "in use")
}

// TestRestoreOfOtherReleases verifies that the authorization rejects a snapshot of an unreadable version, even if an
// agent with another etcd release staged it. The volume stays unchanged.
func TestRestoreOfOtherReleases(t *testing.T) {
	t.Parallel()
	s := newSnapshot(t)
	p := newCluster(t, 1)[0]
	must(t, p.stage(s))
	newer := s.withEdit(t, putEntry(volume.ClusterBucket, "clusterVersion", "3.8.0"))
	editFile(t, p.layout().SnapshotFile(s.sha256), func([]byte) []byte { return newer.content })
	if err := p.authorizeRestore("token", s.restoreOptions(), p); !isRefusal(err, memberapi.ReasonNewerData) {
		t.Errorf("got %v", err)
	}
	p.requireUntouched()
}

// TestRestoreOfAChangedFile verifies that the checksum detects a staged snapshot that was corrupted while the agent
// was stopped. The agent deletes the file and does not start etcd.
func TestRestoreOfAChangedFile(t *testing.T) {
	t.Parallel()
	s := newSnapshot(t)
	p := newCluster(t, 1)[0]
	must(t, p.stage(s))
	must(t, p.stop())
	editFile(t, p.layout().SnapshotFile(s.sha256), func(b []byte) []byte { b[len(b)-5000] ^= 1; return b })
	p.start()
	must(t, p.authorizeRestore("token", s.restoreOptions(), p))
	waitFor(t, "the snapshot to be deleted", func() bool { return strings.Contains(p.report().Message, "expected sha256") })
	if r := p.report(); r.State != memberapi.StateWaiting || r.Snapshot != nil || r.Volume.Contents != memberapi.ContentsEmpty || r.Etcd != nil {
		t.Errorf("got %+v", r)
	}
	must(t, p.discard("token"))
	must(t, p.stage(s))
	if r := p.report(); r.State != memberapi.StateWaiting || r.Volume.Authorization != nil {
		t.Errorf("after the discard: %+v", r)
	}
	must(t, p.authorizeRestore("token", s.restoreOptions(), p))
	p.awaitState(memberapi.StateRunning)
}

// TestRestoredBootstrapIsDiscarded verifies that a restored bootstrap can be discarded until a key is written.
func TestRestoredBootstrapIsDiscarded(t *testing.T) {
	t.Parallel()
	s := newSnapshot(t)
	p := newCluster(t, 1)[0]
	restoreAndRun := func() {
		t.Helper()
		must(t, p.stage(s))
		must(t, p.authorizeRestore("token", s.restoreOptions(), p))
		p.awaitState(memberapi.StateRunning)
	}
	restoreAndRun()
	must(t, p.discard("token"))
	if r := p.report(); r.State != memberapi.StateWaiting || r.Volume.Authorization != nil || r.Snapshot != nil {
		t.Errorf("after the discard: %+v", r)
	}
	restoreAndRun()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	_, err := p.etcd().Put(ctx, "k", "v")
	must(t, err)
	requireRefusal(t, p.discard("token"), "Keys were written")
}

// TestRestoredMemberWithoutPeers verifies that a restored member, which applies no entry until it finds its peers,
// does not report a stalled disk.
func TestRestoredMemberWithoutPeers(t *testing.T) {
	t.Parallel()
	s, pods := takeSnapshot(t, newSingleMember(t)), newCluster(t, 3)
	must(t, pods[0].stage(s))
	must(t, pods[0].authorizeRestore("token-of-restore", s.restoreOptions(), pods...))
	waitFor(t, "etcd has started", func() bool { return pods[0].report().Etcd != nil })
	for startTime := time.Now(); time.Since(startTime) < 4*time.Second; time.Sleep(100 * time.Millisecond) { // longer than the stall timeout
		if pods[0].report().Etcd.Stalled {
			t.Fatal("it says that its disk does not answer")
		}
	}
}
