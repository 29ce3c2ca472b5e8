package control

import (
	"fmt"
	"net/http"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
)

// NotReadyStatus returns the HTTP status of a member that is not ready. It tells its peers whether they may serve.
func (v View) NotReadyStatus() int {
	switch {
	case v.Provenance.ConcernsCluster():
		return server.StatusHasFinding
	case v.Server != nil && v.Server.AwaitsCheck():
		return server.StatusAwaitsCheck
	default:
		return http.StatusServiceUnavailable
	}
}

// NotReadyMessage explains why this member should get no clients. It returns "" if the member is ready.
func (v View) NotReadyMessage() string {
	switch {
	case v.Stopping:
		return "the pod is stopping"
	case v.State == memberapi.StateRefused:
		return fmt.Sprintf("%s: %s", v.Reason, v.Message)
	case v.Server == nil:
		return v.Message
	case v.Record.Authorization == nil || !v.Record.Authorization.Formed:
		return "the cluster is not confirmed as formed yet"
	case v.State == memberapi.StateStarting:
		return v.Message // etcd may already be serving, but a member is never reported as both ready and starting
	default:
		return v.Server.NotReadyMessage()
	}
}
