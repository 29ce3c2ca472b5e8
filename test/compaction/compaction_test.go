package compaction

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/sim"
	"github.com/quorate/quorate/test/realmember"
)

const quotaMiB = 16

// TestSteadyWriter overwrites keys with twice the quota. Values of 2 KiB take twice their size on disk.
func TestSteadyWriter(t *testing.T) {
	t.Parallel()
	for _, valueBytes := range []int{200, 2 << 10, 100 << 10} {
		t.Run(fmt.Sprint(valueBytes), func(t *testing.T) {
			f := newFixture(t)
			for range 2 * quotaMiB {
				f.must(f.writeMiB(valueBytes, func(_, i int) int { return i }))
				f.settle(reason.Steady)
			}
			if n := len(f.actions); n < 4 || n > 20 || slices.Contains(f.actions, "Defragment") {
				t.Errorf("the actions are %v, want about one compaction for each quarter of the quota", f.actions)
			}
			status := f.measure()
			if status.Usage.HistoryBytes < status.Quota/6 || status.DBSize > status.Quota/4*3 {
				t.Errorf("%d bytes of history are left in a file of %d", status.Usage.HistoryBytes, status.DBSize)
			}
			if r := <-f.Etcd.Watch(t.Context(), "key/0", clientv3.WithRev(2)); !errors.Is(r.Err(), rpctypes.ErrCompacted) || r.CompactRevision != status.Compacted {
				t.Errorf("a watcher behind the compaction at %d got %v at %d", status.Compacted, r.Err(), r.CompactRevision)
			}
			if r := <-f.Etcd.Watch(t.Context(), "key/0", clientv3.WithRev(status.Compacted+1)); len(r.Events) == 0 {
				t.Errorf("a watcher within the history got %v", r.Err())
			}
		})
	}
}

// TestFastWriter reaches the quota repeatedly, in a database that a client has compacted before.
func TestFastWriter(t *testing.T) {
	f := newFixture(t)
	oneKey := func(int, int) int { return 0 }
	f.must(f.writeMiB(1<<20, oneKey))
	f.perform(action.Compact{Revision: 2})
	for range 2 {
		f.fill(oneKey)
		f.settle(reason.Steady)
		f.must(f.writeMiB(1<<20, oneKey))
	}
	if want := slices.Repeat([]string{"Compact", "Defragment", "DisarmNoSpace"}, 2); !slices.Equal(f.actions, want) {
		t.Errorf("the actions are %v, want %v", f.actions, want)
	}
}

// TestLiveKeys verifies the early warning, that no useless compaction runs, and that deleting keys ends the alarm.
func TestLiveKeys(t *testing.T) {
	f := newFixture(t)
	newKeys := func(n, _ int) int { return n }
	for range 6 { // These values take twice their size.
		f.must(f.writeMiB(2<<10, newKeys))
	}
	f.settle(reason.DatabaseNearlyFull)
	_, err := f.Etcd.Put(t.Context(), "key/0", "")
	f.must(err)
	if f.settle(reason.DatabaseNearlyFull); len(f.actions) > 0 {
		t.Errorf("the actions are %v", f.actions)
	}
	f.await("a database that no defragmentation helps", func() bool {
		if len(f.measure().NoSpace) == 0 {
			f.fill(newKeys)
		}
		d := f.decide()
		if d.Action != nil {
			f.perform(d.Action)
		}
		return d.Outcome == decision.OutcomeBlocked
	})
	f.settle(reason.NoSpace)
	_, err = f.Etcd.Delete(t.Context(), "key/", clientv3.WithRange("key/3"))
	f.must(err)
	f.settle(reason.Steady)
	f.must(f.writeMiB(128<<10, newKeys))
}

// TestDeletionStaysRevertible deletes so many keys that the history exceeds the free space at once.
func TestDeletionStaysRevertible(t *testing.T) {
	f := newFixture(t)
	for range 9 {
		f.must(f.writeMiB(128<<10, func(n, _ int) int { return n % 48 }))
	}
	deleted, err := f.Etcd.Delete(t.Context(), "key/", clientv3.WithPrefix())
	f.must(err)
	f.must(f.writeMiB(128<<10, func(_, i int) int { return i }))
	f.settle(reason.Steady)
	before, err := f.Etcd.Get(t.Context(), "key/", clientv3.WithPrefix(), clientv3.WithCountOnly(), clientv3.WithRev(deleted.Header.Revision-1))
	if f.must(err); before.Count != 48 || !slices.Contains(f.actions, "Compact") {
		t.Errorf("after %v, the history has %d of the keys", f.actions, before.Count)
	}
}

// TestHashDelaysCompaction verifies that no compaction comes between the hash of a backup and its snapshot.
func TestHashDelaysCompaction(t *testing.T) {
	f := newFixture(t)
	for range 9 {
		f.must(f.writeMiB(128<<10, func(_, i int) int { return i }))
	}
	f.measure()
	_, err := f.Etcd.HashKV(t.Context(), f.Endpoints[0], 0)
	f.must(err)
	if d := f.decide(); d.Action != nil {
		t.Errorf("right after the hash: %s", d.Message)
	}
	f.await("a compaction", func() bool { return f.decide().Reason == reason.Compacting })
}

// fixture is a real member inside a simulated cluster.
type fixture struct {
	*realmember.Cluster
	t       *testing.T
	story   *sim.Story
	puts    int
	actions []string
}

func newFixture(t *testing.T) *fixture {
	if testing.Short() {
		t.Skip("each measurement takes a second")
	}
	t.Parallel()
	c, err := realmember.Start(t.Context(), t.TempDir(), 1, fmt.Sprint("quota-backend-bytes=", quotaMiB<<20))
	t.Cleanup(c.Close)
	f := &fixture{Cluster: c, t: t, story: sim.NewStory(1)}
	f.must(err)
	f.must(f.story.ApplyLine("cluster compact=true defragment=30/1/30"))
	for f.story.Settle(); ; f.story.Settle() {
		d := plan.Next(f.story.Desired(), f.story.Observe())
		if d.Action == nil {
			return f
		}
		f.story.Do(d.Action)
	}
}

func (f *fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) await(subject string, isDone func() bool) {
	f.t.Helper()
	for deadline := time.Now().Add(time.Minute); !isDone(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			f.t.Fatalf("timed out waiting for %s", subject)
		}
	}
}

// writeMiB writes and commits 1 MiB of values. key gets the number of the put in the test, and in its transaction.
func (f *fixture) writeMiB(valueBytes int, key func(n, i int) int) error {
	value := strings.Repeat("v", valueBytes)
	for written := 0; written < 1<<20; {
		var puts []clientv3.Op
		for i := range min(128, max(1, 128<<10/valueBytes)) {
			puts = append(puts, clientv3.OpPut(fmt.Sprint("key/", key(f.puts, i)), value))
			f.puts, written = f.puts+1, written+valueBytes
		}
		if _, err := f.Etcd.Txn(f.t.Context()).Then(puts...).Commit(); err != nil {
			return err
		}
	}
	// etcd's size and quota count only what it has committed, and a fast machine writes the whole quota between two commits.
	// The deletion of a lease commits at once.
	lease, err := f.Etcd.Grant(f.t.Context(), 60)
	if err == nil {
		_, err = f.Etcd.Revoke(f.t.Context(), lease.ID)
	}
	return err
}

func (f *fixture) fill(key func(n, i int) int) {
	var err error
	for err == nil {
		err = f.writeMiB(128<<10, key)
	}
	f.await("an alarm after "+err.Error(), func() bool { return len(f.measure().NoSpace) > 0 })
}

// measure returns the member's status once it covers all writes.
func (f *fixture) measure() (status *memberapi.Etcd) {
	current, err := f.Etcd.Get(f.t.Context(), "none")
	f.must(err)
	f.await("a measurement", func() bool {
		status = f.Members[0].Report().Etcd
		u := status.Usage
		return !status.Defragmenting && status.Revision == current.Header.Revision && (u == nil || u.Revision == status.Revision && u.Compacted == status.Compacted)
	})
	return status
}

func (f *fixture) decide() decision.Decision {
	o, status := f.story.Observe(), f.measure()
	e := o.Members[0].Agent.Etcd
	e.Revision, e.Compacted, e.Usage, e.Defragmented = status.Revision, status.Compacted, status.Usage, status.Defragmented
	e.DBSize, e.DBSizeInUse, e.Quota = status.DBSize, status.DBSizeInUse, status.Quota
	if len(status.NoSpace) > 0 {
		e.NoSpace = append(e.NoSpace, e.MemberID)
	}
	return plan.Next(f.story.Desired(), o)
}

// settle performs the planner's actions, and waits for a decision without an action that has the reason.
func (f *fixture) settle(want reason.Reason) {
	f.t.Helper()
	f.await(string(want), func() bool {
		d := f.decide()
		if d.Action != nil {
			f.t.Log(d.Message)
			f.actions = append(f.actions, action.Describe(d.Action).Name)
			f.perform(d.Action)
		}
		return d.Action == nil && d.Reason == want
	})
}

func (f *fixture) perform(a action.Action) {
	switch a := a.(type) {
	case action.Compact:
		_, err := f.Etcd.Compact(f.t.Context(), a.Revision)
		f.must(err)
		f.await("the compaction", func() bool { return f.measure().Compacted == a.Revision })
	case action.DisarmNoSpace:
		_, err := f.Etcd.AlarmDisarm(f.t.Context(), &clientv3.AlarmMember{})
		f.must(err)
		f.await("the end of the alarm", func() bool { return len(f.measure().NoSpace) == 0 })
	case action.Defragment:
		agent, err := f.Connect("operator", f.Hosts[0])
		f.must(err)
		defer agent.Close()
		status := f.measure()
		request := memberapi.DefragmentRequest{ClusterID: status.ClusterID, MemberID: status.MemberID}
		if status.Defragmented != nil {
			request.After = status.Defragmented.Number
		}
		_, err = agent.Defragment(f.t.Context(), request)
		f.must(err)
	default:
		f.t.Fatalf("unexpected action %s", action.Describe(a))
	}
}
