// Package fleet classifies EtcdClusters by urgency, so that the operator's metrics and the plugin agree.
package fleet

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// State summarizes the status of a cluster in one word.
type State string

const (
	// NoQuorum: the cluster should serve, but cannot.
	NoQuorum State = "NoQuorum"
	// NoMargin: a voter is unhealthy, and one more failure loses the quorum.
	NoMargin State = "NoMargin"
	// Unknown: the operator does not know whether the cluster serves.
	Unknown State = "Unknown"
	// Stalled: the user must act.
	Stalled State = "Stalled"
	// NotReady: the cluster is being created, changed or repaired.
	NotReady State = "NotReady"
	// Ready: the cluster matches its spec.
	Ready State = "Ready"
	// Hibernated: the cluster is stopped on purpose.
	Hibernated State = "Hibernated"
)

// States lists all states, the most urgent first.
var States = []State{NoQuorum, NoMargin, Unknown, Stalled, NotReady, Ready, Hibernated}

// plannedOutages are the reasons for which a cluster is expected to have no quorum.
var plannedOutages = []reason.Reason{reason.Forming, reason.Hibernating, reason.Hibernated, reason.Waking, reason.CheckingColdStart}

// StateOf returns the most urgent state that applies to a cluster.
func StateOf(c *v1alpha1.EtcdCluster) State {
	quorum := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionQuorumAvailable)
	ready := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReady)
	switch {
	case quorum == nil || quorum.Status == metav1.ConditionUnknown:
		return Unknown
	case quorum.Status == metav1.ConditionFalse && !slices.Contains(plannedOutages, reason.Reason(quorum.Reason)):
		return NoQuorum
	case quorum.Status == metav1.ConditionTrue && hasLostMargin(c.Status):
		return NoMargin
	case meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionStalled):
		return Stalled
	case c.Spec.Hibernated && quorum.Reason == string(reason.Hibernated):
		return Hibernated
	case ready != nil && ready.Status == metav1.ConditionTrue && ready.ObservedGeneration == c.Generation:
		return Ready
	}
	return NotReady
}

// hasLostMargin is false for a healthy single member, which never had a margin.
func hasLostMargin(s v1alpha1.EtcdClusterStatus) bool {
	return s.HealthyVoters < s.Voters && int(s.HealthyVoters) <= etcd.Quorum(int(s.Voters))
}
