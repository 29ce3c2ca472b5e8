package member

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/member/memberapi"
)

var largeValue = strings.Repeat("x", 1e6)

// newBoundedCluster runs members as the manifest in the README does: as processes, with volumes of 1Gi, their default
// quota, and etcd's own segment size.
func newBoundedCluster(t *testing.T, n int, settings ...string) (pods []*pod, processes []*process) {
	t.Helper()
	if testing.Short() {
		t.Skip("fills volumes of 1Gi")
	}
	if len(settings) == 0 {
		settings = []string{"quota-backend-bytes=268435456"}
	}
	cas := newClusterCAs(t)
	for i := range n {
		p := newPod(t, cas, fmt.Sprintf("demo-%d", i), withLongElectionTimeout, withSettings(settings...))
		p.config.Dir, p.env = newBoundedVolume(t), []string{realSegmentsEnv + "=1", "GOMEMLIMIT=256MiB"}
		pods, processes = append(pods, p), append(processes, p.spawnUntil(memberapi.StateWaiting))
	}
	formCluster(t, pods)
	for _, p := range pods {
		p.awaitSpareSegment()
	}
	return pods, processes
}

// awaitSpareSegment waits until the free space is stable. etcd allocates the next segment of its WAL in the background.
func (p *pod) awaitSpareSegment() {
	p.t.Helper()
	waitFor(p.t, "the spare segment of the WAL", func() bool {
		spare, err := os.Stat(filepath.Join(p.layout().WALDir(), "0.tmp"))
		return err == nil && spare.Size() > 0 // tmpfs sets the size when it has allocated everything.
	})
}

// tryOp fails if the member has exited, for which the client would wait forever.
func tryOp(ctx context.Context, c *clientv3.Client, op clientv3.Op) error {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	_, err := c.Do(ctx, op)
	return err
}

// repeatOp runs an operation count times, as fast as the concurrent writers can.
func repeatOp(t *testing.T, c *clientv3.Client, op clientv3.Op, count, writers int) error {
	group, ctx := errgroup.WithContext(t.Context())
	group.SetLimit(writers)
	for range count {
		group.Go(func() error { return tryOp(ctx, c, op) })
	}
	return group.Wait()
}

// logOnly returns a transaction that takes space in the log but not in the database, because its put never runs.
func logOnly(value string) clientv3.Op {
	return clientv3.OpTxn(nil, nil, []clientv3.Op{clientv3.OpPut("k", value)})
}

func requireVolumeError(t *testing.T, err error, full *pod) {
	t.Helper()
	if status.Code(err) != codes.ResourceExhausted || !strings.Contains(err.Error(), "volume of member "+string(full.config.Name)) {
		t.Fatalf("got %v, want a rejection that names the volume of %s", err, full.config.Name)
	}
}

// TestLargeValues writes the size of the volume several times over. No write may fail.
func TestLargeValues(t *testing.T) {
	pods, processes := newBoundedCluster(t, 1)
	p, c := pods[0], pods[0].etcd()
	for range 60 {
		must(t, repeatOp(t, c, clientv3.OpPut("k", largeValue), 20, 4))
		_, err := c.Compact(t.Context(), putKey(t, c, "small", "v"), clientv3.WithCompactPhysical())
		must(t, err)
	}
	must(t, repeatOp(t, c, logOnly(largeValue[:100e3]), 10000, 100))

	heap := p.readMetric("go_memstats_heap_sys_bytes") // the largest size that the heap has had
	t.Logf("the heap reached %.0f MiB", heap/(1<<20))
	if heap < 0 || heap > 512<<20 {
		t.Error("the log in memory is not limited")
	}

	must(t, repeatOp(t, c, logOnly(largeValue), 1000, 100))
	p.awaitShortWAL()
	p.defragment()
	putKey(t, c, "last", "v")
	processes[0].kill(t)
	p.spawnUntil(memberapi.StateRunning)
	requireKey(t, p, "last")
	putKey(t, p.etcd(), "k", largeValue)
}

// TestLogMemory verifies that large writes through a follower cannot fill the leader's memory while it keeps its whole log
// for a member that has received a snapshot, and that they resume by themselves.
func TestLogMemory(t *testing.T) {
	pods, processes := newBoundedCluster(t, 3)
	leader, followers := waitForLeader(t, pods)
	absent, c := followers[0], followers[1].etcd()
	processes[slices.Index(pods, absent)].kill(t)
	must(t, repeatOp(t, c, logOnly(largeValue), 200, 4))
	absent.spawnUntil(memberapi.StateRunning)

	err := repeatOp(t, c, logOnly(largeValue), 400, 4)
	if status.Code(err) != codes.ResourceExhausted || !strings.Contains(err.Error(), "raft log of member "+string(leader.config.Name)) {
		t.Errorf("got %v, want a rejection that names the leader", err)
	}
	heap := leader.readMetric("go_memstats_heap_sys_bytes")
	t.Logf("the leader's heap reached %.0f MiB", heap/(1<<20))
	if heap > 300<<20 {
		t.Error("the log in memory is not limited")
	}
	putKey(t, c, "small", "v")
	waitFor(t, "large writes", func() bool { return tryOp(t.Context(), c, logOnly(largeValue)) == nil })
	must(t, repeatOp(t, c, logOnly(largeValue), 20, 1))
}

// TestLargeValuesOnFullVolume verifies which requests pass as the volume of one member fills up.
func TestLargeValuesOnFullVolume(t *testing.T) {
	pods, processes := newBoundedCluster(t, 3)
	ctx, full, direct, other := t.Context(), pods[2], pods[2].etcd(), pods[0].etcd()
	must(t, repeatOp(t, other, logOnly(largeValue), 300, 20))
	for _, p := range pods { // members limit their logs even if no client writes through them
		must(t, tryOp(ctx, p.etcd(), clientv3.OpGet("k"))) // waits until the member has caught up
		p.awaitShortWAL()
	}

	releaseFirst := full.fillVolume(180 << 20)
	requireVolumeError(t, tryOp(ctx, direct, clientv3.OpPut("k", largeValue)), full)
	response, err := full.httpClients()["HTTP/1.1"].send(ctx, "/v3/kv/put", `{"key":"aw==","value":"`+largeValue+`"}`)
	must(t, err)
	must(t, response.Body.Close())
	if response.StatusCode != http.StatusTooManyRequests {
		t.Errorf("the JSON gateway responded with %s", response.Status)
	}
	requireVolumeError(t, repeatOp(t, other, logOnly(largeValue), 300, 20), full)
	revision := putKey(t, direct, "small", "v")
	waitFor(t, "the report of the shortage", func() bool { return full.report().Etcd.VolumeNearlyFull })

	releaseSecond := full.fillVolume(80 << 20)
	waitFor(t, "the next measurement", func() bool { return full.report().Etcd.VolumeAvailable <= 80<<20 })
	requireVolumeError(t, tryOp(ctx, direct, clientv3.OpPut("small", "v")), full)
	putKey(t, other, "small", "v")
	requireKey(t, full, "small")
	must(t, tryOp(ctx, direct, clientv3.OpDelete("small")))
	_, err = direct.Compact(ctx, revision)
	must(t, err)
	lease, err := direct.Grant(ctx, 60)
	must(t, err)
	_, err = direct.KeepAliveOnce(ctx, lease.ID)
	must(t, err)

	acceptsLarge := func(c *clientv3.Client) func() bool {
		return func() bool { return tryOp(ctx, c, logOnly(largeValue[:100e3])) == nil }
	}
	processes[2].terminate(t)
	waitFor(t, "large writes while the member is down", acceptsLarge(other))
	full.spawnUntil(memberapi.StateRunning)
	waitFor(t, "a rejection after its restart", func() bool { return !acceptsLarge(other)() })

	releaseFirst()
	releaseSecond()
	waitFor(t, "large writes through another member", acceptsLarge(other))
	waitFor(t, "large writes through the member", acceptsLarge(full.etcd()))
	waitFor(t, "the end of the shortage", func() bool { return !full.report().Etcd.VolumeNearlyFull })
}

// TestHugeRequestNeedsMoreRoom verifies that a request beyond etcd's advice cannot use up the volume's reserve.
func TestHugeRequestNeedsMoreRoom(t *testing.T) {
	pods, _ := newBoundedCluster(t, 1, "max-request-bytes=67108864")
	pods[0].fillVolume(210 << 20)
	if err := putHugeValue(pods[0], 30<<20); err == nil || !strings.Contains(err.Error(), "nearly full") {
		t.Errorf("got %v, want a refusal", err)
	}
	putKey(t, pods[0].etcd(), "k", largeValue)
}

// TestUpgradeSnapshotLeavesRoom verifies that the snapshot before an upgrade does not take the space that large writes need.
func TestUpgradeSnapshotLeavesRoom(t *testing.T) {
	pods, _ := newBoundedCluster(t, 1)
	p := pods[0]
	must(t, repeatOp(t, p.etcd(), clientv3.OpPut("k", largeValue), 30, 1))
	p.defragment() // writes all values to the database file
	p.fillVolume(210 << 20)
	if _, r := p.prepareFor("3.9"); r.Upgrade.State != memberapi.PreparationBlocked || !strings.Contains(r.Upgrade.Message, "spec.storage.size") {
		t.Errorf("got %+v, want a request for a larger volume", r.Upgrade)
	}
	putKey(t, p.etcd(), "k", largeValue)
}

// TestDefragmentWithinMemory verifies that a member declines a defragmentation that would get it killed, until the large values are gone.
func TestDefragmentWithinMemory(t *testing.T) {
	pods, _ := newBoundedCluster(t, 1, "quota-backend-bytes=536870912") // Free pages count too, and their number varies.
	p, c := pods[0], pods[0].etcd()
	must(t, repeatOp(t, c, clientv3.OpPut("k", largeValue), 220, 1))
	waitFor(t, "the values in the database", func() bool { return p.report().Etcd.DBSizeInUse > 220e6 })
	e := p.report().Etcd
	_, err := p.control().Defragment(t.Context(), memberapi.DefragmentRequest{ClusterID: e.ClusterID, MemberID: e.MemberID})
	must(t, err)
	waitFor(t, "the result", func() bool { return p.report().Etcd.Defragmented != nil })
	if got := p.report().Etcd.Defragmented.Error; !strings.Contains(got, "limits.memory") {
		t.Errorf("got %q, want a request for more memory", got)
	}
	_, err = c.Compact(t.Context(), putKey(t, c, "k", "v"), clientv3.WithCompactPhysical())
	must(t, err)
	p.defragment()
}

// TestDefragmentCopyIsRemoved verifies that a restart frees the space of an interrupted defragmentation.
func TestDefragmentCopyIsRemoved(t *testing.T) {
	pods, processes := newBoundedCluster(t, 1)
	p, partial := pods[0], pods[0].layout().Database()+".tmp.123"
	processes[0].kill(t)
	must(t, os.WriteFile(partial, []byte("partial"), 0o600))
	p.spawnUntil(memberapi.StateRunning)
	if _, err := os.Stat(partial); err == nil {
		t.Error("the copy still exists")
	}
}
