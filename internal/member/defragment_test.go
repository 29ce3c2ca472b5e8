package member

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// defragment runs a defragmentation and returns the status afterwards. It checks that the member keeps reporting in
// the meantime.
func (p *pod) defragment() memberapi.Etcd {
	p.t.Helper()
	e := p.report().Etcd
	request := memberapi.DefragmentRequest{ClusterID: e.ClusterID, MemberID: e.MemberID}
	if e.Defragmented != nil {
		request.After = e.Defragmented.Number
	}
	r, err := p.control().Defragment(p.t.Context(), request)
	must(p.t, err)
	for r.Etcd.Defragmenting {
		start := time.Now()
		r = p.report()
		if elapsed := time.Since(start); elapsed > 5*time.Second && r.Etcd.Defragmenting {
			p.t.Errorf("while the database is copied a report takes %s", elapsed)
		}
	}
	if d := r.Etcd.Defragmented; d == nil || d.Error != "" {
		p.t.Fatalf("the defragmentation ended with %+v", d)
	}
	number := r.Etcd.Defragmented.Number
	r, err = p.control().Defragment(p.t.Context(), request) // a delayed duplicate
	must(p.t, err)
	if r.Etcd.Defragmenting || r.Etcd.Defragmented.Number != number || number != request.After+1 {
		p.t.Errorf("a duplicate request started another defragmentation: %+v", r.Etcd.Defragmented)
	}
	return *r.Etcd
}

// TestDefragment verifies that a defragmented database is smaller and has the same data.
func TestDefragment(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t)
	putKeysParallel(t, p, 800, 64<<10)
	_, err := p.etcd().Delete(t.Context(), "filled-", clientv3.WithPrefix())
	must(t, err)
	putKey(t, p.etcd(), "left", "v")
	_, err = p.etcd().Compact(t.Context(), awaitLastWrite(t, p, p), clientv3.WithCompactPhysical())
	must(t, err)
	before := *p.report().Etcd
	if before.Compacted != before.Revision || before.Defragmented != nil {
		t.Errorf("before it reports %+v", before)
	}
	// A snapshot stream without a request must not delay the defragmentation.
	_, err = p.etcd().ActiveConnection().NewStream(t.Context(), &grpc.StreamDesc{ServerStreams: true}, "/etcdserverpb.Maintenance/Snapshot")
	must(t, err)
	after := p.defragment()
	if after.DBSize*2 > before.DBSize || after.Revision != before.Revision {
		t.Errorf("the database had %d bytes at revision %d, and has %d at %d", before.DBSize, before.Revision, after.DBSize, after.Revision)
	}
	requireKey(t, p, "left")
	_, err = p.control().Defragment(t.Context(), memberapi.DefragmentRequest{ClusterID: after.ClusterID, MemberID: after.MemberID + 1})
	requireRefusal(t, err, "This is member")
}

// TestNoSpace verifies that compaction and defragmentation work when the database has reached its quota, and that
// writes succeed after the alarm is disarmed.
func TestNoSpace(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t, withSettings("quota-backend-bytes=16777216"))
	var err error
	c := p.etcd()
	for i := 0; err == nil; i++ {
		_, err = c.Put(t.Context(), fmt.Sprintf("filled-%d", i%4), string(make([]byte, 256<<10)))
	}
	if !errors.Is(err, rpctypes.ErrNoSpace) {
		t.Fatalf("filling it ended with %v", err)
	}
	e := *p.report().Etcd
	if len(e.NoSpace) != 1 || e.NoSpace[0] != e.MemberID || e.Compacted == e.Revision {
		t.Errorf("it reports %+v", e)
	}
	_, err = p.etcd().Compact(t.Context(), e.Revision, clientv3.WithCompactPhysical())
	must(t, err)
	if after := p.defragment(); after.DBSize > e.Quota/2 || len(after.NoSpace) != 1 {
		t.Errorf("after a defragmentation it reports %+v", after)
	}
	_, err = p.etcd().AlarmDisarm(t.Context(), &clientv3.AlarmMember{MemberID: uint64(e.MemberID), Alarm: etcdserverpb.AlarmType_NOSPACE})
	must(t, err)
	putKey(t, p.etcd(), "again", "v")
	if e := p.report().Etcd; len(e.NoSpace) != 0 {
		t.Errorf("it still reports %v", e.NoSpace)
	}
}

// TestReportsWhileStopping verifies that a report at any moment of a shutdown does not crash the process.
func TestReportsWhileStopping(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t)
	for range 5 {
		agent, stopped, done := p.member, make(chan struct{}), make(chan struct{})
		go func() {
			defer close(done)
			for {
				select {
				case <-stopped:
					return
				default:
					agent.Report()
				}
			}
		}()
		must(t, p.stop())
		close(stopped)
		<-done
		startReady(p)
	}
}
