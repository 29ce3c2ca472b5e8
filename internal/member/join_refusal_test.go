package member

import (
	"slices"
	"testing"

	"go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// A second join that is the same changes nothing; any other is refused.
func TestJoinRefusals(t *testing.T) {
	t.Parallel()
	voter, p, good := learner(t, plain)
	p.start()
	good.VolumeID = p.report().Volume.ID
	send := func(change func(*memberapi.JoinRequest)) error {
		req := good
		req.Members = slices.Clone(good.Members)
		change(&req)
		_, err := p.control().Join(t.Context(), req)
		return err
	}
	self := slices.IndexFunc(good.Members, func(m memberapi.Peer) bool { return m.PeerURL == p.config.PeerURL })
	if self < 0 || good.Members[self].Name != "" {
		t.Fatalf("a learner that never started has no name yet: %+v", good.Members)
	}
	for says, change := range map[string]func(*memberapi.JoinRequest){
		"This volume is":           func(r *memberapi.JoinRequest) { r.VolumeID = "another" },
		"needs the cluster's ID":   func(r *memberapi.JoinRequest) { r.ClusterID = 0 },
		"needs the cluster's ID a": func(r *memberapi.JoinRequest) { r.MemberID = 0 },
		"does not name demo-1":     func(r *memberapi.JoinRequest) { r.Members = slices.Delete(r.Members, self, self+1) },
		"does not name demo-1 at":  func(r *memberapi.JoinRequest) { r.Members[self].PeerURL = "http://elsewhere:2380" },
		"does not name demo-1 at ": func(r *memberapi.JoinRequest) { r.Members[self].Name = "demo-7" },
		"does not":                 func(r *memberapi.JoinRequest) { r.Members = nil },
	} {
		refusedWith(t, send(change), says)
	}
	p.wantUntouched()
	must(t, send(func(*memberapi.JoinRequest) {}))
	must(t, send(func(*memberapi.JoinRequest) {}))
	must(t, send(func(r *memberapi.JoinRequest) { r.Members[self].Name = "demo-1"; slices.Reverse(r.Members) }))
	refusedWith(t, send(func(r *memberapi.JoinRequest) { r.MemberID++ }), "cannot become another")
	refusedWith(t, send(func(r *memberapi.JoinRequest) { r.ClusterID++ }), "cannot become another")
	refusedWith(t, p.authorize("token", p), "formed cluster")
	refusedWith(t, p.discard(""), "formed cluster")
	promote(t, []*pod{voter}, good.MemberID)
	must(t, send(func(*memberapi.JoinRequest) {}))

	founder := good
	founder.MemberID = voter.report().Etcd.MemberID
	founder.Members = []memberapi.Peer{voter.peer()}
	refusedWith(t, voter.join(founder), "bootstrap cluster")
}

// A volume with data that nobody authorized is not wiped to make room.
func TestJoinLeavesForeignDataAlone(t *testing.T) {
	t.Parallel()
	_, p, req := learner(t, plain)
	p.record(req, true)
	must(t, p.layout().WriteLearner(memberapi.Authorization{ClusterID: 1, MemberID: 2}, p.log))
	must(t, volume.Record{ID: "3b0f1d8e-5f0e-4d53-8d5c-0e5a3f8a7c11"}.Write(p.layout()))
	p.start()
	refusedWith(t, p.join(req), "never authorized")
	if disk := p.inspect(); disk.WAL.MemberID != 2 {
		t.Errorf("the data is gone: %+v", disk)
	}
}

func TestJoinThatCannotBeRecordedStartsNothing(t *testing.T) {
	t.Parallel()
	voter, p, req := learner(t, plain)
	p.start()
	obstruct(t, p, func() {
		refusedWith(t, p.join(req), "cannot be recorded")
		p.wantUntouched()
	})
	must(t, p.join(req))
	promote(t, []*pod{voter}, req.MemberID)
}

// The members that a CORRUPT alarm names are said; other alarms name nobody.
func TestCorruptMembersAreNamed(t *testing.T) {
	t.Parallel()
	p := formedOne(t, plain)
	raise(t, p, etcdserverpb.AlarmType_NOSPACE, 7)
	if r := p.report(); r.Etcd.Corrupt != nil || !slices.Equal(r.Etcd.Alarms, []string{"NOSPACE"}) {
		t.Errorf("got %+v", r.Etcd)
	}
	raise(t, p, etcdserverpb.AlarmType_CORRUPT, 9)
	raise(t, p, etcdserverpb.AlarmType_CORRUPT, 3)
	if r := p.report(); !slices.Equal(r.Etcd.Corrupt, []etcd.MemberID{3, 9}) || p.ready() {
		t.Errorf("got %+v", r.Etcd)
	}
}
