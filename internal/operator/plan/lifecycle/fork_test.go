package lifecycle

import (
	"reflect"
	"slices"
	"testing"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// TestRestoreReplacesClusterIDs verifies the origin of an in-place restore, with the status and after its loss.
func TestRestoreReplacesClusterIDs(t *testing.T) {
	backup := &timeline.Record{ID: 9}
	for _, c := range []struct {
		recorded timeline.Record
		replaces []etcd.ClusterID
		known    int64
	}{
		{timeline.Record{ID: 3, Replaced: []etcd.ClusterID{2}, Ancestors: []etcd.ClusterID{1}, FirstRevision: 500}, []etcd.ClusterID{3, 2, 1}, 500},
		{timeline.Record{}, []etcd.ClusterID{3}, 70},
	} {
		record := state.Record{Timeline: c.recorded, Restore: &state.RestoreRecord{UID: "u", FormerClusterID: 3, LastRevision: 70}}
		got := decision.ForkTimeline(state.NewCluster(state.Desired{}, state.Observation{Record: record}), backup)
		if o := got.Origin; o.Parent != backup || o.Request.UID != "u" || !slices.Equal(o.Replaces, c.replaces) || got.KnownRevision != c.known {
			t.Errorf("with %+v in the status: %+v", c.recorded, got)
		}
	}
}

// TestOnlySurvivorsAreFollowed verifies that a volume with a later timeline makes the other volumes obsolete only if a
// recovery has ended theirs.
func TestOnlySurvivorsAreFollowed(t *testing.T) {
	parent := timeline.Origin{}.Begin(1, 0)
	newMember := func(record timeline.Record, leader etcd.MemberID) state.Member {
		return state.Member{Agent: &memberapi.Report{
			State: memberapi.StateRunning, Etcd: &memberapi.Etcd{ClusterID: record.ID, Leader: leader},
			Volume: memberapi.Volume{Authorization: &memberapi.Authorization{ClusterID: record.ID, Formed: true, Timeline: record}},
		}}
	}
	for name, c := range map[string]struct {
		fromSurvivor bool
		oldLeader    etcd.MemberID
		want         reason.Reason
	}{
		"survivor":               {true, 0, reason.Formed},
		"restored from a backup": {false, 0, reason.VolumeMismatch},
		"the old cluster serves": {true, 7, reason.VolumeMismatch},
	} {
		child := timeline.Origin{Parent: &parent, FromSurvivor: c.fromSurvivor}.Begin(2, 5)
		for _, record := range []state.Record{{}, {ClusterID: 1, Timeline: parent}, {ClusterID: 2}} {
			o := state.Observation{Record: record, StatefulSetReplicas: 2, Members: []state.Member{newMember(parent, c.oldLeader), newMember(child, 8)}}
			d := AdoptExistingData(state.NewCluster(state.Desired{}, o))
			if d == nil || d.Reason != c.want || d.Action != nil && !reflect.DeepEqual(d.Action, action.RecordFormed{ClusterID: 2, Timeline: child}) {
				t.Errorf("%s, with cluster %s in the status: %+v", name, record.ClusterID, d)
			}
		}
	}
}
