package state

import (
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// PodState is the state of a member's pod.
type PodState string

const (
	PodAbsent      PodState = "Absent"
	PodPending     PodState = "Pending"
	PodRunning     PodState = "Running"
	PodTerminating PodState = "Terminating"
)

// Member is all that was seen of one ordinal: pod, claim and agent.
type Member struct {
	Name etcd.MemberName
	// PeerURL is where the member's peers find it.
	PeerURL string
	Pod     PodState
	Ready   bool
	// PodCreated is when the pod was made, in Unix seconds.
	PodCreated int64
	// Clients says whether clients are still sent to the member.
	Clients Clients
	// Outdated: the pod was made from an older template than the present one.
	Outdated bool
	// RestartChanges says what of the spec the pod was not made from, as far as it has to
	// restart for it, as a clause for people; empty when it has not.
	RestartChanges string
	// InPlaceChanges says what of the spec can be changed on the pod as it runs, and
	// Adjusting what its node has not done yet of that; empty when nothing is.
	InPlaceChanges Changes
	Adjusting      string
	// Trust says whether the member has loaded whom it is to trust; empty where its
	// agent does not tell.
	Trust Trust
	// Problem is why the pod or its claim does not come up; nil if nothing is
	// known to hinder it.
	Problem *Problem
	// VolumeLossEvidence is the evidence from Kubernetes that the member's volume is gone for
	// good, as a clause for people; empty when there is none. A claim that is
	// absent shows as Claim being nil.
	VolumeLossEvidence string
	// NodeGone: the pod's node was confirmed absent by a live read.
	NodeGone bool
	// Node is where the pod runs; empty where that is not known.
	Node string
	// Cordoned: the pod's node takes no new pods; a drain may follow.
	Cordoned bool
	Claim    *Claim
	// Agent is what the agent reported; nil when it was not reached, and then
	// AgentFailure says why.
	Agent        *memberapi.Report
	AgentFailure Failure
}

// Trust says how far a change of whom to trust has come to a member.
type Trust string

const (
	TrustLoaded Trust = "Loaded"
	// TrustOnDisk: it lies there, and etcd has not read it: see Stale.
	TrustOnDisk Trust = "OnDisk"
	// TrustAwaited: the node has not brought it yet.
	TrustAwaited Trust = "Awaited"
)

// Clients says whether clients are sent to a member by the client Service.
type Clients string

const (
	// ClientsServed: the pod bears the label that the Service selects.
	ClientsServed Clients = ""
	// ClientsLeaving: the label is gone, and not all that send clients know yet.
	ClientsLeaving Clients = "Leaving"
	// ClientsConnected: no new client is sent to it any more; those that came
	// before were not told yet to go elsewhere.
	ClientsConnected Clients = "Connected"
	// ClientsGone: all clients are told, or there is nobody to tell them.
	ClientsGone Clients = "Gone"
)

// Problem is a cause outside Quorate, with its reason for a condition.
type Problem struct {
	Reason  reason.Reason
	Message string
	// Transient: it may well end by itself, as where a node is being added for the pod.
	Transient bool
	// Causes are the scheduler's causes if Reason is Unschedulable.
	Causes []Cause
}

// Has reports whether the problem has this cause. It is false for nil.
func (t *Problem) Has(cause Cause) bool { return t != nil && slices.Contains(t.Causes, cause) }

// Claim is a member's PersistentVolumeClaim.
type Claim struct {
	Name string
	// Formed is the cluster that the claim is marked to belong to, or zero.
	Formed etcd.ClusterID
	// Member is the member that the claim is marked to hold, or zero.
	Member etcd.MemberID
	// Joining: its volume was given to a learner.
	Joining bool
	// Created is when it was made, in Unix seconds.
	Created int64
	// Marked: annotations and owner are as they shall be for a formed cluster
	// and, where its agent answers, for the member that lives on it.
	Marked   bool
	Deleting bool
	// Foreign: its volume was found to be another pod's when its member was removed. Only a person deletes it.
	Foreign bool
	// UniqueWrites: while quorum was lost, its database held writes that no member could survive with.
	UniqueWrites bool
	// ByHand: it bears neither Quorate's labels nor its marks, as one that a person made for a
	// certain volume.
	ByHand bool
	// Inherited: it has Quorate's labels and a volume, is older than the EtcdCluster, and names no cluster.
	// Somebody may have removed the marks: only an agent can say that it has no data.
	Inherited bool
	// Superseded is the epoch that comes in its place, or zero.
	Superseded int
	// Unused: no old member's data can be on its volume. It has none yet, or bears no
	// mark and was made after the restore under way had begun.
	Unused bool
	// Class is the claim's StorageClass, Size what it asks for in bytes.
	Class string
	Size  int64
	// Growable: its StorageClass allows volumes to grow.
	Growable bool
	// Growing says what of a growth is not done yet; empty when all is.
	Growing string
}
