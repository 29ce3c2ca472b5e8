package control

import (
	"fmt"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// Unready says why this member should get no clients; empty when it should.
func (v View) Unready() string {
	switch {
	case v.Stopping:
		return "the pod is stopping"
	case v.State == memberapi.StateRefused:
		return fmt.Sprintf("%s: %s", v.Reason, v.Message)
	case v.Server == nil:
		return v.Message
	case v.Record.Authorized == nil || !v.Record.Authorized.Formed:
		return "the cluster is not confirmed as formed yet"
	case v.State == memberapi.StateStarting:
		return v.Message // etcd may serve already; but who is ready is never reported as starting
	default:
		return v.Server.Unready()
	}
}
