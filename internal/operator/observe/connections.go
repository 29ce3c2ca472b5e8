package observe

import (
	"crypto/rand"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/operator/plan/state"
)

// ExtendedTimeout limits a read from a member that may only be slow, or whose caller may be short of CPU.
const ExtendedTimeout = 5 * time.Second

// WithExtendedTimeout returns a copy of the observer that waits longer for agents and etcd.
func (o *Observer) WithExtendedTimeout() *Observer {
	extended := *o
	extended.readTimeout = ExtendedTimeout
	return &extended
}

// WithOwnConnections returns a copy of the observer that shares no connection. The caller must call its Disconnect. The
// shared connections belong to the reconcile of the EtcdCluster, which closes them at any time.
func (o *Observer) WithOwnConnections() *Observer {
	separate := *o
	separate.poolSuffix = "/" + rand.Text()
	return &separate
}

func (o *Observer) poolKey(cluster types.NamespacedName) string {
	return cluster.String() + o.poolSuffix
}

// Disconnect closes the connections to a cluster's members. The next observation opens new ones.
func (o *Observer) Disconnect(cluster types.NamespacedName) {
	o.Agents.Drop(o.poolKey(cluster))
	o.Etcd.Drop(o.poolKey(cluster))
}

// HasOnlyTimeouts reports whether a call to a member timed out, although all pods are Ready and no agent gave another
// sign of a failure.
func (res *Result) HasOnlyTimeouts() bool {
	for i, m := range res.Observation.Members {
		timedOut := i < len(res.agentTimedOut) && res.agentTimedOut[i]
		isExpected := i < res.Desired.Replicas || m.Pod != state.PodAbsent
		if isExpected && (m.Pod != state.PodRunning || !m.Ready || !timedOut && !m.IsHealthy()) {
			return false
		}
	}
	return res.etcdTimedOut || slices.Contains(res.agentTimedOut, true)
}
