package member

import (
	"slices"
	"testing"

	"go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// TestJoinRefusals verifies that repeating a join has no effect, and that an invalid or different join is rejected.
func TestJoinRefusals(t *testing.T) {
	t.Parallel()
	voter, p, valid := newClusterWithLearner(t)
	p.start()
	valid.VolumeID = p.report().Volume.ID
	send := func(change func(*memberapi.JoinRequest)) error {
		req := valid
		req.Members = slices.Clone(valid.Members)
		change(&req)
		_, err := p.control().Join(t.Context(), req)
		return err
	}
	self := slices.IndexFunc(valid.Members, func(m memberapi.Peer) bool { return m.PeerURL == p.config.PeerURL })
	if self < 0 || valid.Members[self].Name != "" {
		t.Fatalf("a learner that never started has no name yet: %+v", valid.Members)
	}
	for wantMessage, change := range map[string]func(*memberapi.JoinRequest){
		"This volume is":           func(r *memberapi.JoinRequest) { r.VolumeID = "another" },
		"needs the cluster's ID":   func(r *memberapi.JoinRequest) { r.ClusterID = 0 },
		"needs the cluster's ID a": func(r *memberapi.JoinRequest) { r.MemberID = 0 },
		"does not name demo-1":     func(r *memberapi.JoinRequest) { r.Members = slices.Delete(r.Members, self, self+1) },
		"does not name demo-1 at":  func(r *memberapi.JoinRequest) { r.Members[self].PeerURL = "http://elsewhere:2380" },
		"does not name demo-1 at ": func(r *memberapi.JoinRequest) { r.Members[self].Name = "demo-7" },
		"is not that of cluster":   func(r *memberapi.JoinRequest) { r.Timeline.ID++ },
		"lineage is missing":       func(r *memberapi.JoinRequest) { r.Timeline.Lineage = 0 },
		"does not":                 func(r *memberapi.JoinRequest) { r.Members = nil },
	} {
		requireRefusal(t, send(change), wantMessage)
	}
	p.requireUntouched()
	must(t, send(func(*memberapi.JoinRequest) {}))
	must(t, send(func(*memberapi.JoinRequest) {}))
	must(t, send(func(r *memberapi.JoinRequest) { r.Members[self].Name = "demo-1"; slices.Reverse(r.Members) }))
	requireRefusal(t, send(func(r *memberapi.JoinRequest) { r.MemberID++ }), "cannot become another")
	requireRefusal(t, send(func(r *memberapi.JoinRequest) { r.ClusterID++ }), "cannot become another")
	requireRefusal(t, p.authorize("token", p), "formed cluster")
	requireRefusal(t, p.discard(""), "formed cluster")
	promote(t, []*pod{voter}, valid.MemberID)
	must(t, send(func(*memberapi.JoinRequest) {}))

	voterRequest := valid
	voterRequest.MemberID = voter.report().Etcd.MemberID
	voterRequest.Members = []memberapi.Peer{voter.peer()}
	requireRefusal(t, voter.join(voterRequest), "bootstrap cluster")
}

// TestJoinLeavesForeignDataAlone verifies that a join does not wipe a volume with unauthorized data.
func TestJoinLeavesForeignDataAlone(t *testing.T) {
	t.Parallel()
	_, p, req := newClusterWithLearner(t)
	p.writeJoinRecord(req, true)
	must(t, p.layout().WriteLearnerData(memberapi.Authorization{ClusterID: 1, MemberID: 2}, p.log))
	must(t, volume.Record{ID: testVolumeID, Owner: volume.HostOf(p.config.PeerURL)}.Write(p.layout()))
	p.start()
	requireRefusal(t, p.join(req), "never authorized")
	if disk := p.inspect(); disk.WAL.MemberID != 2 {
		t.Errorf("the data is gone: %+v", disk)
	}
}

func TestJoinThatCannotBeRecordedStartsNothing(t *testing.T) {
	t.Parallel()
	voter, p, req := newClusterWithLearner(t)
	p.start()
	withUnwritableRecord(t, p, func() {
		requireRefusal(t, p.join(req), "cannot be recorded")
		p.requireUntouched()
	})
	must(t, p.join(req))
	promote(t, []*pod{voter}, req.MemberID)
}

// TestCorruptMembersAreNamed verifies that Etcd.Corrupt lists the members of CORRUPT alarms and of no other alarm.
func TestCorruptMembersAreNamed(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t)
	raiseAlarm(t, p, etcdserverpb.AlarmType_NOSPACE, 7)
	if r := p.report(); r.Etcd.Corrupt != nil || !slices.Equal(r.Etcd.Alarms, []string{"NOSPACE"}) {
		t.Errorf("got %+v", r.Etcd)
	}
	raiseAlarm(t, p, etcdserverpb.AlarmType_CORRUPT, 9)
	raiseAlarm(t, p, etcdserverpb.AlarmType_CORRUPT, 3)
	if r := p.report(); !slices.Equal(r.Etcd.Corrupt, []etcd.MemberID{3, 9}) || p.isReady() {
		t.Errorf("got %+v", r.Etcd)
	}
}
