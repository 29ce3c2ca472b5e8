package coldstart

import (
	"testing"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// TestNodeIsRecordedOnlyWhereItIsKept verifies that a directory gets its node. An earlier agent would drop the node, so the write
// would repeat forever, and keep the rollout from replacing that agent.
func TestNodeIsRecordedOnlyWhereItIsKept(t *testing.T) {
	directory := memberapi.VolumeIdentity{Name: "pv", Handle: "/d", Node: "a"}
	agent := &memberapi.Report{State: memberapi.StateRunning, Volume: memberapi.Volume{
		Contents:      memberapi.ContentsData,
		Authorization: &memberapi.Authorization{ClusterID: 7, MemberID: 1, Formed: true},
		Provenance:    &memberapi.Provenance{Version: 1, Identity: memberapi.VolumeIdentity{Name: "pv", Handle: "/d"}},
	}}
	member := state.Member{Name: "demo-0", Pod: state.PodRunning, PVC: &state.PVC{Volume: directory}, Agent: agent}
	cluster := state.NewCluster(state.Desired{Replicas: 1}, state.Observation{Record: state.Record{ClusterID: 7}, Members: []state.Member{member}})

	if d := RecordIdentity(cluster); d != nil {
		t.Errorf("with an earlier agent, the decision is %+v", d.Action)
	}

	agent.Volume.KeepsNode = true
	d := RecordIdentity(cluster)
	if d == nil {
		t.Fatal("the node is not recorded")
	}
	written := d.Action.(action.RecordIdentity).Writes[0].Request.Provenance
	if written.Identity != directory {
		t.Errorf("the volume records %+v, want %+v", written.Identity, directory)
	}

	agent.Volume.Provenance = &written
	if d := RecordIdentity(cluster); d != nil {
		t.Errorf("after the write, the decision is %+v", d.Action)
	}
}
