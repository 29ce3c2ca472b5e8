package member

import (
	"context"
	"errors"
	"io/fs"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
	"github.com/quorate/quorate/test/tier"
)

// writeJoinRecord writes the record that remains if a member is killed after its authorization to join became durable.
func (p *pod) writeJoinRecord(req memberapi.JoinRequest, hadData bool) memberapi.Authorization {
	p.t.Helper()
	authorization := memberapi.Authorization{ClusterID: req.ClusterID, MemberID: req.MemberID, Members: req.Members, Formed: true, Timeline: req.Timeline}
	must(p.t, volume.Record{ID: testVolumeID, Owner: volume.HostOf(p.config.PeerURL), Authorization: &authorization, HadData: hadData}.Write(p.layout()))
	return authorization
}

// TestJoinInterrupted verifies that a join completes after an interruption at each durable step. The member continues
// by itself if it has data, and otherwise waits for the same request.
func TestJoinInterrupted(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		prepare     func(t *testing.T, p *pod, req memberapi.JoinRequest)
		wantWaiting bool
	}{
		"authorized": {func(_ *testing.T, p *pod, req memberapi.JoinRequest) { p.writeJoinRecord(req, false) }, true},
		"data half made": {func(t *testing.T, p *pod, req memberapi.JoinRequest) {
			p.writeJoinRecord(req, false)
			temp := volume.Layout(p.layout().TempDir())
			must(t, os.MkdirAll(temp.WALDir(), 0o700))
			must(t, os.WriteFile(temp.WALDir()+"/0000000000000000-0000000000000000.wal", []byte("half"), 0o600))
		}, true},
		"data made, not in place": {func(t *testing.T, p *pod, req memberapi.JoinRequest) {
			must(t, p.layout().WriteLearnerData(p.writeJoinRecord(req, false), zap.NewNop()))
			must(t, os.MkdirAll(p.layout().TempDir(), 0o700))
			must(t, os.Rename(p.layout().EtcdDir(), volume.Layout(p.layout().TempDir()).EtcdDir()))
		}, true},
		"data in place": {func(t *testing.T, p *pod, req memberapi.JoinRequest) {
			must(t, p.layout().WriteLearnerData(p.writeJoinRecord(req, false), zap.NewNop()))
		}, false},
		"known to have had data": {func(t *testing.T, p *pod, req memberapi.JoinRequest) {
			must(t, p.layout().WriteLearnerData(p.writeJoinRecord(req, true), zap.NewNop()))
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			voter, p, req := newClusterWithLearner(t)
			c.prepare(t, p, req)
			p.start()
			if c.wantWaiting {
				r := p.report()
				if r.State != memberapi.StateWaiting || r.Volume.Authorization == nil || !strings.Contains(r.Message, "learner "+req.MemberID.String()) {
					t.Fatalf("got %+v", r)
				}
				other := req
				other.MemberID++
				requireRefusal(t, p.join(other), "cannot become another")
				requireRefusal(t, p.markFormed(), "no data yet")
				must(t, p.join(req))
			}
			promote(t, []*pod{voter}, req.MemberID)
			awaitReady(p)
			must(t, p.join(req)) // the first response may have been lost
			must(t, p.markFormed())
			if _, err := os.Stat(p.layout().TempDir()); !errors.Is(err, fs.ErrNotExist) {
				t.Errorf("what an earlier join left is still there: %v", err)
			}
		})
	}
}

// TestLearnerEmptied verifies that a learner that lost its data cannot join again, because it may have acknowledged
// entries under its ID.
func TestLearnerEmptied(t *testing.T) {
	t.Parallel()
	_, p, req := newClusterWithLearner(t)
	p.start()
	must(t, p.join(req))
	waitFor(t, "etcd", func() bool { return p.report().Etcd != nil })
	must(t, p.stop())
	must(t, os.RemoveAll(p.layout().EtcdDir()))
	p.startTwice()
	if r := p.report(); r.State != memberapi.StateRefused || r.Reason != memberapi.ReasonDataLost || !r.Confirmed {
		t.Fatalf("got %+v", r)
	}
	requireRefusal(t, p.join(req), "its data is gone")
}

// TestLearnerThatKnowsOneMember verifies that a learner does not campaign while it is catching up and its database
// lists only one other member.
func TestLearnerThatKnowsOneMember(t *testing.T) {
	t.Parallel()
	voter, p, req := newClusterWithLearner(t)
	initialCluster, err := volume.InitialCluster(voter.authorization(), zap.NewNop())
	must(t, err)
	confChanges, err := volume.InitialConfChanges(initialCluster)
	must(t, err)
	must(t, voter.stop())
	must(t, p.layout().WriteInitialData(p.writeJoinRecord(req, true), initialCluster, confChanges, zap.NewNop()))
	p.start()
	waitFor(t, "the first entry", func() bool { r := p.report(); return r.Etcd != nil && r.Etcd.AppliedIndex == 1 })
	v := p.member.View()
	if n := len(v.Server.Members()); n != 1 || v.Server.ShouldCampaign(v.Record.Authorization) {
		t.Errorf("it knows %d members and would stand for election", n)
	}
	if r := p.report(); !r.Etcd.IsLearner || r.State != memberapi.StateStarting || p.isReady() {
		t.Errorf("got %+v %+v", r, r.Etcd)
	}
	voter.start()
	promote(t, []*pod{voter}, req.MemberID)
	requireSameKeys(t, []*pod{voter, p})
}

// retryJoin repeats the request whenever the member waits for it, as the operator does.
func (p *pod) retryJoin(ctx context.Context, req memberapi.JoinRequest) {
	c := p.control()
	for ctx.Err() == nil {
		if r, err := c.Report(ctx); err == nil && r.State == memberapi.StateWaiting {
			req.VolumeID = r.Volume.ID
			_, _ = c.Join(ctx, req) // the member is about to be killed
		}
	}
}

// describeProgress describes how far a learner had caught up.
func describeProgress(d volume.Disk) string {
	switch {
	case d.Contents() != memberapi.ContentsData:
		return "nothing written"
	case d.WAL.Last == 0 && len(d.Database.Received) == 0:
		return "nothing received"
	case d.WAL.Last == 0:
		return "database received"
	case d.Database.Applied == 0:
		return "received and not applied"
	case d.Database.Applied < d.WAL.Last:
		return "partly applied"
	default:
		return "applied"
	}
}

// TestJoinKilledAtAnyTime verifies that a learner joins although it is killed repeatedly, from before its
// authorization until it has caught up.
func TestJoinKilledAtAnyTime(t *testing.T) {
	tier.Declare(t, 17*tier.Seconds)
	t.Parallel()
	for name, c := range map[string]struct {
		keys, size int
	}{
		"from the log":    {80, 200_000},
		"from a snapshot": {400, 100_000},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			voter, p, req := newClusterWithLearner(t)
			putKeysParallel(t, voter, c.keys, c.size)
			killsByStage := map[string]int{}
			for range 12 {
				member := p.spawn()
				waitFor(t, "the member", func() bool { _, err := p.control().Report(t.Context()); return err == nil })
				ctx, cancel := context.WithTimeout(t.Context(), time.Duration(rand.IntN(int(600*time.Millisecond))))
				p.retryJoin(ctx, req)
				cancel()
				member.kill(t)
				disk := p.inspect()
				killsByStage[describeProgress(disk)]++
				if disk.Database.Condition == volume.Readable {
					must(t, volume.CheckAllPages(p.layout()))
				}
				must(t, volume.RemoveDurable(p.layout().CrashesFile())) // other tests cover the crash limit
			}
			t.Logf("killed at: %v", killsByStage)
			member := p.spawn()
			waitFor(t, "the member", func() bool { _, err := p.control().Report(t.Context()); return err == nil })
			ctx, cancel := context.WithCancel(t.Context())
			go p.retryJoin(ctx, req)
			promote(t, []*pod{voter}, req.MemberID)
			cancel()
			awaitReady(p)
			requireSameKeys(t, []*pod{voter, p})
			member.terminate(t)
		})
	}
}
