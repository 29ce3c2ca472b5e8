package state

import (
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// Member is the observed state of one ordinal of the StatefulSet: its pod, its PVC and its agent. It need not be in
// etcd's member list; see ListedMember.
type Member struct {
	Name etcd.MemberName
	// PeerURL is the URL at which peers reach this pod.
	PeerURL string
	Pod     PodState
	// Ready is the pod's Ready condition.
	Ready bool
	// PodCreated is the creation time of the pod, in Unix seconds.
	PodCreated int64
	// PodIsNew is true for the first 30 seconds of a pod, during which it is normal that its agent does not answer.
	PodIsNew bool
	// ClientState is the progress of draining the member's clients.
	ClientState ClientState
	// RenewalDrainID is not empty if the member's clients should reconnect, because some connected with a certificate that has been
	// renewed since. It identifies that renewal.
	RenewalDrainID string
	// PodOutdated is true if the pod was created from an earlier pod template.
	PodOutdated bool
	// ImageOutdated is true if the pod was created for another image than MemberImage.Desired.
	ImageOutdated bool
	// RewrittenImage is the pod's image if admission has changed it, and empty otherwise.
	RewrittenImage string
	// RestartChanges is a message clause that lists the changes for which the pod must restart. It is empty if there
	// are none.
	RestartChanges string
	// PodVersion is the etcd version that the pod was created for, or "". It is known even if the agent does not answer.
	PodVersion string
	// InPlaceChanges lists the changes that can be applied to the running pod.
	InPlaceChanges Changes
	// PendingResize describes an in-place change that the node has not completed yet. It is empty if there is none.
	PendingResize string
	// ResizeAdvice is set if the node defers that change, or fails to apply it.
	ResizeAdvice []advice.Advice
	// Trust shows whether the member has loaded the current CA bundles. It is empty if the agent does not report that.
	Trust TrustState
	// Problem explains why the pod or its PVC does not come up. It is nil if no cause is known.
	Problem *Problem
	// LastCrash is nil unless the member's container has crashed in the last hour, in this pod or in an earlier one.
	LastCrash *Crash
	// RecentCrash explains LastCrash. It is nil if Problem is set, or while the member has no pod.
	RecentCrash *Problem
	// VolumeLossEvidence is a message clause with the evidence from Kubernetes that the volume is permanently lost, or
	// empty if there is none. A missing PVC is represented by a nil PVC instead.
	VolumeLossEvidence string
	// NodeDeleted is true if a live read has confirmed that the pod's Node no longer exists.
	NodeDeleted bool
	// Node is the name of the pod's node, or empty if it is unknown.
	Node string
	// Cordoned is true if the pod's node is unschedulable, so that a drain may follow.
	Cordoned bool
	// Eviction is nil unless the member was evicted from the cordoned node that has its local volume.
	Eviction *Eviction
	// PVC is nil if the member has no PVC.
	PVC *PVC
	// Agent is the agent's report. It is nil if the agent was not reached, and AgentFailure then has the cause.
	Agent        *memberapi.Report
	AgentFailure Failure
}

// PodState is the state of a member's pod.
type PodState string

// The states of a pod.
const (
	PodAbsent      PodState = "Absent"
	PodPending     PodState = "Pending"
	PodRunning     PodState = "Running"
	PodTerminating PodState = "Terminating"
)

// ClientState shows whether the client Service routes clients to a member. A drain passes through the states in order.
type ClientState string

const (
	// ClientsServed means that the pod has the label that the Service selects.
	ClientsServed ClientState = ""
	// ClientsLeaving means that the label is removed, but the change has not reached all proxies yet.
	ClientsLeaving ClientState = "Leaving"
	// ClientsConnected means that the member gets no new clients, but its existing clients have not been asked to
	// reconnect yet.
	ClientsConnected ClientState = "Connected"
	// ClientsDrained means that all clients were asked to reconnect, or that no agent can ask them.
	ClientsDrained ClientState = "Gone"
)

// PVC is the observed state of a member's PersistentVolumeClaim.
type PVC struct {
	Name string
	// Volume identifies the PersistentVolume. It is zero while the PVC is not bound.
	Volume memberapi.VolumeIdentity
	// IsProvisioned is true if the PersistentVolume was made for this PVC.
	IsProvisioned bool
	// Migrated is the volume that the status has accepted for the member on this PVC, or zero. It overrides the provenance.
	Migrated memberapi.VolumeIdentity
	// ClusterID is the formed cluster that the PVC's annotation names, or zero.
	ClusterID etcd.ClusterID
	// MemberID is the member that the PVC's annotation names, or zero.
	MemberID etcd.MemberID
	// AssignedToLearner is true if the volume was given to a learner.
	AssignedToLearner bool
	// Created is the creation time, in Unix seconds.
	Created int64
	// Marked is true if the annotations and the owner reference are correct for the formed cluster and, if the agent
	// answers, for the member on the volume.
	Marked   bool
	Deleting bool
	// ForeignVolume is true if the volume was found to belong to another pod when its member was removed. Only the
	// user deletes such a PVC.
	ForeignVolume bool
	// UniqueWrites is true if, while quorum was lost, the database on the volume had writes that every possible
	// survivor lacked.
	UniqueWrites bool
	// UserCreated is true if the PVC has neither Quorate's labels nor its annotations, like one that a user created to
	// bind a specific volume.
	UserCreated bool
	// Inherited is true if the PVC has Quorate's labels, is bound, is older than the EtcdCluster, and names no
	// cluster. Its annotations may have been removed, so only an agent can confirm that it has no data.
	Inherited bool
	// NeverBound is true if the StatefulSet created the PVC, and it neither has nor refers to a volume or other data.
	NeverBound bool
	// PredatesStatefulSet is true if the PVC is older than the StatefulSet, and so may come from another claim template.
	PredatesStatefulSet bool
	// SupersededByEpoch is the epoch whose PVCs replace this one, or zero.
	SupersededByEpoch int
	// Unused is true if the volume cannot contain the data of an old member. Either the PVC is not bound yet, or it
	// has no annotations and was created after the current restore started.
	Unused       bool
	StorageClass string
	// LocalNode is the node on whose disk the volume is. It is observed only in a cluster of one member, and is empty
	// for network storage.
	LocalNode string
	// SizeBytes is the storage request.
	SizeBytes int64
	// Expandable is true if the StorageClass allows volume expansion. It is observed only for a PVC below spec.storage.size,
	// or if Cluster.MayAdviseExpansion is true.
	Expandable bool
	// PendingExpansion describes the incomplete part of a volume expansion. It is empty if there is none.
	PendingExpansion string
	// Version is the copy of Record.Version in an annotation.
	Version string
	// BootstrapState is what NamedState.Text was when the cluster formed on this set of volumes. It is empty if that is not recorded.
	BootstrapState string
}

// Crash is an unplanned end of a member's container. The status keeps it, because a new pod knows nothing of it.
type Crash struct {
	// Time is in Unix seconds.
	Time        int64
	ExitCode    int32
	OutOfMemory bool
	// MemoryLimit is the container's limit in bytes when the operator first saw the crash, or 0 if it had none.
	MemoryLimit int64
}
