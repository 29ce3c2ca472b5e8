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
)

// record puts the member's authorization on p's volume, as it stands when the
// member was killed after it had become durable.
func (p *pod) record(req memberapi.JoinRequest, bootstrapped bool) memberapi.Authorization {
	p.t.Helper()
	authorization := memberapi.Authorization{ClusterID: req.ClusterID, MemberID: req.MemberID, Members: req.Members, Formed: true}
	must(p.t, volume.Record{ID: "3b0f1d8e-5f0e-4d53-8d5c-0e5a3f8a7c11", Authorized: &authorization, HadData: bootstrapped}.Write(p.layout()))
	return authorization
}

// Cut short after any of its durable steps, a join is finished: by itself once
// there is data, by the same request before.
func TestJoinCutShort(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		prepare func(t *testing.T, p *pod, req memberapi.JoinRequest)
		waits   bool
	}{
		"authorized": {func(_ *testing.T, p *pod, req memberapi.JoinRequest) { p.record(req, false) }, true},
		"data half made": {func(t *testing.T, p *pod, req memberapi.JoinRequest) {
			p.record(req, false)
			aside := volume.Layout(p.layout().AsideDir())
			must(t, os.MkdirAll(aside.WALDir(), 0o700))
			must(t, os.WriteFile(aside.WALDir()+"/0000000000000000-0000000000000000.wal", []byte("half"), 0o600))
		}, true},
		"data made, not in place": {func(t *testing.T, p *pod, req memberapi.JoinRequest) {
			must(t, p.layout().WriteLearner(p.record(req, false), zap.NewNop()))
			must(t, os.MkdirAll(p.layout().AsideDir(), 0o700))
			must(t, os.Rename(p.layout().EtcdDir(), volume.Layout(p.layout().AsideDir()).EtcdDir()))
		}, true},
		"data in place": {func(t *testing.T, p *pod, req memberapi.JoinRequest) {
			must(t, p.layout().WriteLearner(p.record(req, false), zap.NewNop()))
		}, false},
		"known to have had data": {func(t *testing.T, p *pod, req memberapi.JoinRequest) {
			must(t, p.layout().WriteLearner(p.record(req, true), zap.NewNop()))
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			voter, p, req := learner(t, plain)
			c.prepare(t, p, req)
			p.start()
			if c.waits {
				r := p.report()
				if r.State != memberapi.StateWaiting || r.Volume.Authorization == nil || !strings.Contains(r.Message, "learner "+req.MemberID.String()) {
					t.Fatalf("got %+v", r)
				}
				other := req
				other.MemberID++
				refusedWith(t, p.join(other), "cannot become another")
				refusedWith(t, p.formed(), "no data yet")
				must(t, p.join(req))
			}
			promote(t, []*pod{voter}, req.MemberID)
			awaitReady(p)
			must(t, p.join(req)) // its reply may have been lost
			must(t, p.formed())
			if _, err := os.Stat(p.layout().AsideDir()); !errors.Is(err, fs.ErrNotExist) {
				t.Errorf("what an earlier join left is still there: %v", err)
			}
		})
	}
}

// A learner that lost its data may have acknowledged entries under its ID.
func TestLearnerEmptied(t *testing.T) {
	t.Parallel()
	_, p, req := learner(t, plain)
	p.start()
	must(t, p.join(req))
	waitFor(t, "etcd", func() bool { return p.report().Etcd != nil })
	must(t, p.stop())
	must(t, os.RemoveAll(p.layout().EtcdDir()))
	p.startTwice()
	if r := p.report(); r.State != memberapi.StateRefused || r.Reason != memberapi.ReasonDataLost || !r.Confirmed {
		t.Fatalf("got %+v", r)
	}
	refusedWith(t, p.join(req), "its data is gone")
}

// Catching up goes through a time at which the database lists one member. That
// one is another, and the learner leaves the election to it.
func TestLearnerThatKnowsOneMember(t *testing.T) {
	t.Parallel()
	voter, p, req := learner(t, plain)
	founding, err := volume.FoundingCluster(voter.authorization(), zap.NewNop())
	must(t, err)
	additions, err := volume.FoundingAdditions(founding)
	must(t, err)
	must(t, voter.stop())
	must(t, p.layout().WriteFirstData(p.record(req, true), founding, additions, zap.NewNop()))
	p.start()
	waitFor(t, "the first entry", func() bool { r := p.report(); return r.Etcd != nil && r.Etcd.AppliedIndex == 1 })
	v := p.member.View()
	if n := len(v.Server.Members()); n != 1 || v.Server.MayStand(v.Record.Authorized) {
		t.Errorf("it knows %d members and would stand for election", n)
	}
	if r := p.report(); !r.Etcd.IsLearner || r.State != memberapi.StateStarting || p.ready() {
		t.Errorf("got %+v %+v", r, r.Etcd)
	}
	voter.start()
	promote(t, []*pod{voter}, req.MemberID)
	sameKeys(t, []*pod{voter, p})
}

// insist does what the operator does: it repeats the request for as long as
// the member waits for it.
func (p *pod) insist(ctx context.Context, req memberapi.JoinRequest) {
	c := p.control()
	for ctx.Err() == nil {
		if r, err := c.Report(ctx); err == nil && r.State == memberapi.StateWaiting {
			req.VolumeID = r.Volume.ID
			_, _ = c.Join(ctx, req) // the member is about to be killed
		}
	}
}

// caught says how far a learner had come.
func caught(d volume.Disk) string {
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

// A learner is killed again and again, from before it is authorized until it has
// caught up, and joins all the same.
func TestJoinKilledAtAnyTime(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		keys, size int
	}{
		"the log":            {80, 200_000},
		"the whole database": {400, 100_000},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			voter, p, req := learner(t, plain)
			fillFast(t, voter, c.keys, c.size)
			seen := map[string]int{}
			for range 12 {
				member := p.spawn()
				waitFor(t, "the member", func() bool { _, err := p.control().Report(t.Context()); return err == nil })
				ctx, cancel := context.WithTimeout(t.Context(), time.Duration(rand.IntN(int(600*time.Millisecond))))
				p.insist(ctx, req)
				cancel()
				member.kill(t)
				disk := p.inspect()
				seen[caught(disk)]++
				must(t, volume.RemoveDurable(p.layout().CrashesFile())) // patience has its own tests
			}
			t.Logf("killed at: %v", seen)
			member := p.spawn()
			waitFor(t, "the member", func() bool { _, err := p.control().Report(t.Context()); return err == nil })
			ctx, cancel := context.WithCancel(t.Context())
			go p.insist(ctx, req)
			promote(t, []*pod{voter}, req.MemberID)
			cancel()
			awaitReady(p)
			sameKeys(t, []*pod{voter, p})
			member.terminate(t)
		})
	}
}
