package peerstatus

import (
	"context"
	"net/http"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/peeraddress"
	"github.com/quorate/quorate/internal/member/peercall"
)

// Agents without Path ask and answer by the HTTP status of three paths, without a signature. A cluster has both kinds of agents
// until all its members have restarted after an upgrade of the operator.

// The paths of those agents. ReadinessPath is also that of the kubelet's probe.
const (
	ReadinessPath = "/readyz"
	ShortagePath  = "/volumez"
	CurrentPath   = "/currentz"
)

const (
	statusAwaitsCheck = http.StatusTooEarly
	statusHasFinding  = http.StatusLocked
)

var shortageByStatus = map[int]Shortage{http.StatusInsufficientStorage: VolumeNearlyFull, http.StatusTooManyRequests: LeaderLogFull}

// NotReadyCode returns the HTTP status of ReadinessPath for a member that does not serve.
func (s Status) NotReadyCode() int {
	switch {
	case s.HasFinding:
		return statusHasFinding
	case s.AwaitsCheck:
		return statusAwaitsCheck
	default:
		return http.StatusServiceUnavailable
	}
}

// ShortageCode returns the HTTP status of ShortagePath.
func (s Status) ShortageCode() int {
	for code, shortage := range shortageByStatus {
		if shortage == s.Shortage {
			return code
		}
	}
	return http.StatusOK
}

// askEarlierAgent believes unsigned answers only from an agent that is proven to have no others, and only those that keep clients
// or large writes out.
func (p Peers) askEarlierAgent(ctx context.Context, m etcd.Member) Status {
	if !peeraddress.IsEarlierAgent(ctx, p.Sign, p.Host, hostOf(m), p.Port) {
		return Status{}
	}

	readiness := peercall.ReadUnsignedStatus(ctx, p.Address(m), ReadinessPath)
	return Status{
		AwaitsCheck: readiness == statusAwaitsCheck,
		HasFinding:  readiness == statusHasFinding,
		Shortage:    shortageByStatus[peercall.ReadUnsignedStatus(ctx, p.Address(m), ShortagePath)],
	}
}
