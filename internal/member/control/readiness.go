package control

import (
	"cmp"
	"fmt"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/peerstatus"
)

// PeerStatus returns what the member tells its peers.
func (v View) PeerStatus() peerstatus.Status {
	status := peerstatus.Status{Serves: v.NotReadyMessage() == ""}
	status.HasFinding = !status.Serves && v.Provenance.ConcernsCluster()
	if v.Server != nil {
		status.AwaitsCheck, status.Shortage = v.Server.AwaitsCheck(), v.Server.Shortage()
		status.HasOpenGate = !status.AwaitsCheck
	}
	return status
}

// NotReadyMessage explains why this member should get no clients. It returns "" if the member is ready.
func (v View) NotReadyMessage() string {
	switch {
	case v.Stopping:
		return "the pod is stopping"
	case v.State == memberapi.StateRefused:
		return fmt.Sprintf("%s: %s", v.Reason, v.Message)
	case v.Server == nil:
		return cmp.Or(v.Message, "etcd does not run") // While etcd stops, the state has no message yet.
	case v.Record.Authorization == nil || !v.Record.Authorization.Formed:
		return "the cluster is not confirmed as formed yet"
	case v.State == memberapi.StateStarting:
		return cmp.Or(v.Message, "etcd is starting") // etcd may already be serving, but a member is never reported as both ready and starting
	default:
		return v.Server.NotReadyMessage()
	}
}
