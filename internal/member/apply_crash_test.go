package member

import (
	"context"
	"fmt"
	"maps"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// proposeCrashOnSignal makes the process of a test member propose, on SIGUSR1, a transaction that deletes all keys and
// then panics. On SIGUSR2 it proposes a role on which etcd logs a fatal error. It calls etcd directly,
// because the client port validates requests.
func proposeCrashOnSignal(agent *Member) {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGUSR1, syscall.SIGUSR2)
	go func() {
		if <-signals == syscall.SIGUSR2 {
			_, _ = agent.View().Server.Server.RoleAdd(context.Background(), &etcdserverpb.AuthRoleAddRequest{Name: strings.Repeat("n", 70<<10)})
			return
		}
		for {
			_, _ = agent.View().Server.Server.Txn(context.Background(), &etcdserverpb.TxnRequest{Success: []*etcdserverpb.RequestOp{
				{Request: &etcdserverpb.RequestOp_RequestDeleteRange{RequestDeleteRange: &etcdserverpb.DeleteRangeRequest{Key: []byte("a"), RangeEnd: []byte("z")}}},
				{Request: &etcdserverpb.RequestOp_RequestPut{RequestPut: &etcdserverpb.PutRequest{Key: []byte("key-0"), IgnoreLease: true}}},
			}})
		}
	}()
}

// TestEntryCrashesMembers verifies that members report an entry on which etcd panics, and that their databases then
// have every acknowledged write and no part of that entry.
func TestEntryCrashesMembers(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		size   int
		signal syscall.Signal
	}{"panic": {1, syscall.SIGUSR1}, "fatal log entry": {1, syscall.SIGUSR2}, "three members": {3, syscall.SIGUSR1}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if c.size > 1 && testing.Short() {
				t.Skip("needs an election for each crash")
			}
			cas := newClusterCAs(t)
			pods, processes := make([]*pod, c.size), make([]*process, c.size)
			for i := range pods { // With this interval, the acknowledged writes are only in the log.
				pods[i] = newPod(t, cas, fmt.Sprintf("demo-%d", i), withSettings("backend-batch-interval=10m"))
				processes[i] = pods[i].spawnUntil(memberapi.StateWaiting)
			}
			formCluster(t, pods)
			for _, p := range pods {
				takeSnapshot(t, p) // commits the database, which would otherwise show a member that has yet to join
			}
			client, revision := pods[0].etcd(), int64(0)
			for i := range 20 {
				revision = putKey(t, client, fmt.Sprint("key-", i), "acknowledged")
			}
			want := getAllKeys(t, pods[0])
			must(t, processes[0].Signal(c.signal))

			refusing := restartUntilMajorityRefuses(t, pods, processes)
			for _, p := range refusing {
				r := p.report()
				if r.Reason != memberapi.ReasonApplyCrashed || r.Database.Revision != revision || !strings.Contains(r.Message, "panic: ") {
					t.Fatalf("want revision %d, got %+v in %+v", revision, r.Database, r)
				}
			}
			database, err := os.ReadFile(refusing[0].layout().Database())
			must(t, err)
			restored, snapshot := newCluster(t, 1), snapshotWithTrailer(database)
			restoreInto(t, restored, restored, snapshot, snapshot.restoreOptions())
			if got := getAllKeys(t, restored[0]); !maps.Equal(got, want) {
				t.Errorf("the restored keys are %v, want %v", got, want)
			}
		})
	}
}

// restartUntilMajorityRefuses restarts processes that exit, as the kubelet does. It returns the pods that refuse to start etcd.
func restartUntilMajorityRefuses(t *testing.T, pods []*pod, processes []*process) (refusing []*pod) {
	t.Helper()
	exited := make(chan int, len(pods))
	notifyExit := func(i int, member *process) {
		_ = member.Wait()
		exited <- i
	}
	for i, member := range processes {
		go notifyExit(i, member)
	}
	for range len(pods)*volume.MaxCrashes + 1 {
		waitFor(t, "a crash, or a majority that refuses to start", func() bool {
			refusing = nil
			for _, p := range pods {
				if r, err := p.control().Report(t.Context()); err == nil && r.State == memberapi.StateRefused {
					refusing = append(refusing, p)
				}
			}
			return len(exited) > 0 || len(refusing) > len(pods)/2
		})
		if len(refusing) > len(pods)/2 {
			return refusing
		}
		i := <-exited
		go notifyExit(i, pods[i].spawn())
	}
	t.Fatal("the members keep crashing")
	return nil
}

// TestApplyCrashThatPasses verifies that a member returns to its configured batching if its last attempt succeeds.
func TestApplyCrashThatPasses(t *testing.T) {
	t.Parallel()
	p := newStoppedMemberWithKeys(t)
	recordTwoApplyCrashes(t, p)
	p.start()
	waitFor(t, "etcd with the default batch limit", func() bool {
		s := p.member.View().Server
		return s != nil && s.Server.Cfg.BackendBatchLimit != 1 && p.isReady()
	})
}

// TestApplyCrashesOutlastWaitForQuorum verifies that the count survives the time in which the kubelet delays the other members.
func TestApplyCrashesOutlastWaitForQuorum(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("takes minStableUptime")
	}
	pods := newFormedCluster(t, 3)
	must(t, stopPods(pods...))
	p := pods[0]
	recordTwoApplyCrashes(t, p)
	p.start()
	waitFor(t, "etcd", func() bool { return p.member.View().Server != nil })
	later := newSingleMember(t)
	waitFor(t, "a member that started later to count as stable", func() bool {
		_, err := os.Stat(later.layout().CrashesFile())
		return os.IsNotExist(err)
	})
	if got := p.member.Crashes.ApplyCrashes(); got != 2 {
		t.Errorf("%d crashes are counted, want 2", got)
	}
}

func recordTwoApplyCrashes(t *testing.T, p *pod) {
	t.Helper()
	const output = "panic: transient\n\ngoroutine 1 [running]:\ngo.etcd.io/etcd/server/v3/etcdserver.(*EtcdServer).apply(0x1)\n"
	must(t, os.WriteFile(p.layout().CrashesFile(), []byte(`{"failedStarts":2,"applyCrashes":1}`), 0o600))
	must(t, os.WriteFile(filepath.Join(p.layout().Root(), "crash.log"), []byte(output), 0o600))
	if got := p.inspect().ApplyCrashes; got != volume.MaxCrashes-1 {
		t.Fatalf("%d crashes are counted", got)
	}
}
