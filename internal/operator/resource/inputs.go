package resource

import (
	"github.com/quorate/quorate/api/v1alpha1"
)

// Inputs holds all values that the objects of a cluster are built from.
type Inputs struct {
	Cluster *v1alpha1.EtcdCluster
	// Replicas is the number of pods to run now. It differs from spec.replicas while members are added or removed.
	Replicas int32
	// Voters is the larger of the current and the desired number of voters. The PodDisruptionBudget protects a quorum
	// of this number.
	Voters int
	// RemovedReadyPods is the number of pods that are still ready although their members were removed.
	RemovedReadyPods int
	// SerialEvictions limits the PodDisruptionBudget to one eviction at a time, even if the quorum would allow more.
	SerialEvictions bool
	// StrictSpread requires members to be spread so that the loss of one node never breaks quorum.
	StrictSpread bool
	// TooFewNodes is true if there are known to be too few nodes for StrictSpread.
	TooFewNodes bool
	// Archived is true if a schedule archives the cluster.
	Archived bool
	// Restart is the number of the last requested restart. See NextRestartRecord.
	Restart int64
	// MemberImage is the image of the version to run.
	MemberImage string
	// keptSettings holds the agentSettings of a kept MemberImage as JSON. It is empty for the operator's image.
	keptSettings string
	// OperatorNamespace is the namespace of the operator's pods, which the NetworkPolicy allows to reach the control port.
	OperatorNamespace string
}

// BuildObjects builds all objects of a cluster except the Secrets, in creation order. The objects that protect the
// pods come before the StatefulSet.
func BuildObjects(in Inputs) []Object {
	objects := []Object{PeersServiceObject(in), ClientServiceObject(in), NetworkPolicy(in)}
	if in.Cluster.Spec.NetworkPolicy.Egress == v1alpha1.EgressRestricted {
		objects = append(objects, jobsNetworkPolicy(in.Cluster))
	}
	if pdb := PodDisruptionBudget(in); pdb != nil {
		objects = append(objects, pdb)
	}
	return append(objects, StatefulSet(in))
}
