package stored

import (
	"path/filepath"
	"reflect"
	"testing"

	"github.com/quorate/quorate/internal/member/boot"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
	"github.com/quorate/quorate/test/realmember"
)

// storedProvenance is not part of expected.json, where a renamed field would be lost on both sides of the comparison.
var storedProvenance = memberapi.Provenance{
	Version:  1,
	Identity: memberapi.VolumeIdentity{Name: "pvc-1", Handle: "csi:disk-1"},
	HasStore: true,
	Finding: &memberapi.Finding{
		Kind: "Superseded", Witness: "Store", Revision: 5, NewestRevision: 7, Late: true,
		Successor: memberapi.Successor{Timeline: 0xb2, Cluster: "prod/demo", BeganUnix: 1798772400, ForkRevision: 4},
	},
	SupersededBy:     &memberapi.Supersession{Name: "again", UID: "u2", Earlier: &memberapi.Supersession{Name: "back", UID: "u1"}},
	UnneededRestores: []string{"early"},
}

// recordProvenance writes storedProvenance through the agent. It stops no running etcd.
func recordProvenance(t *testing.T, cluster *realmember.Cluster) {
	agent, err := cluster.Connect("operator", cluster.Hosts[0])
	must(t, err)
	defer agent.Close()

	request := memberapi.ProvenanceRequest{VolumeID: cluster.Members[0].Report().Volume.ID, ClusterID: cluster.Timeline.ID, Provenance: storedProvenance}
	_, err = agent.RecordProvenance(t.Context(), request)
	must(t, err)
}

// assertProvenance checks that only a superseded volume keeps etcd from starting. It then removes the record, so that the data can be read.
func assertProvenance(t *testing.T, dir string, isSuperseded bool) {
	want, wantAction := memberapi.Provenance{}, boot.StartExisting
	if isSuperseded {
		want, wantAction = storedProvenance, boot.StayHeld
	}

	path := filepath.Join(dir, volumeDir)
	disk := volume.Inspect(path)
	disk.Host = "127.216.0.1:2380" // The peer address of realmember.StartFixed.
	if !reflect.DeepEqual(disk.Provenance, want) {
		t.Errorf("the volume has the provenance %+v\nwant %+v", disk.Provenance, want)
	}
	if decision := boot.Decide(disk); decision.Action != wantAction {
		t.Errorf("the member decides %+v, want action %v", decision, wantAction)
	}

	if isSuperseded {
		must(t, volume.Layout(path).WriteProvenance(disk.Record.Authorization.ClusterID, memberapi.Provenance{}))
	}
}
