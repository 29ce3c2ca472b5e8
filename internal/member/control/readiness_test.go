package control

import (
	"testing"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// TestMemberWithoutEtcdNeverServes includes the moment in which a finding stops etcd, when the state is still Running and has no
// message. A follower that asks its leader then must not open its gate.
func TestMemberWithoutEtcdNeverServes(t *testing.T) {
	for _, state := range []memberapi.State{memberapi.StateRunning, memberapi.StateStarting, memberapi.StateHeld} {
		v := View{State: state, Provenance: memberapi.Provenance{Finding: &memberapi.Finding{Kind: memberapi.FindingCopied}}}
		if status := v.PeerStatus(); status.Serves || !status.HasFinding || v.NotReadyMessage() == "" {
			t.Errorf("in the state %s, a member without etcd tells its peers %+v", state, status)
		}
	}
}
