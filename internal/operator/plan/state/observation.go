package state

import "github.com/quorate/quorate/internal/lib/etcd"

// Observation is the state of one cluster as one reconcile observed it.
type Observation struct {
	// Deleting is true if the EtcdCluster has a deletion timestamp.
	Deleting bool
	// ThisOperator identifies the observing operator, as "namespace/name".
	ThisOperator string
	// OperatorVersion is its release of Quorate.
	OperatorVersion string
	// Record is the state that is persisted in the EtcdCluster's status.
	Record Record
	// Objects are the Kubernetes objects of the cluster, Secrets included.
	Objects []Object
	// OwnerRefsToRemove lists PVCs and Secrets that the EtcdCluster owns, but that must outlive it.
	OwnerRefsToRemove Retention
	// OwnerRefsToAdd lists PVCs from before a restore that must be deleted with the EtcdCluster, but are not owned by it.
	OwnerRefsToAdd []string
	// PVCsToLabel and SecretsToLabel list the objects that have not got the current spec.commonMetadata.
	PVCsToLabel, SecretsToLabel []string
	// Certificates is the assessment of the certificate Secrets.
	Certificates Certificates
	// ExpiringClients has one entry for each user, ordered by expiry.
	ExpiringClients []ExpiringClient
	// Archived is true if a schedule that is not suspended archives the cluster.
	Archived bool
	// Auth is the state of authentication and users.
	Auth Auth
	// Members is indexed by ordinal, without gaps. It covers every ordinal that appears in the StatefulSet, the spec,
	// a pod, a PVC or the member list.
	Members []Member
	// StatefulSetReplicas is spec.replicas of the StatefulSet, or NoStatefulSet if it does not exist.
	StatefulSetReplicas int
	// PVCTemplateDiff describes how the StatefulSet's volume claim template differs from the spec. It is empty if
	// they match.
	PVCTemplateDiff string
	// Etcd is the result of a linearizable read of the member list.
	Etcd EtcdView
	// Template compares the StatefulSet's pod template with the spec.
	Template Template
	// RestartRequests compares the requests to restart all members with their record.
	RestartRequests RestartRequests
	// Image compares the member image of the pod template with the operator's.
	Image MemberImage
	// RolloutLimitReached is true if the operator has no rollout slot for this cluster.
	RolloutLimitReached bool
	// VersionPath lists the etcd versions that the members have yet to reach, and ends with spec.version. It is empty
	// if the version does not change. Template and Member.RestartChanges compare with its first entry.
	VersionPath []string
	// BackupSource is the backup to bootstrap from. It is nil if there is none, or if the cluster is formed.
	// During a move, it has only the state of the Job, also for a formed cluster.
	BackupSource *BackupSource
	// SeenRevision is the highest revision that the operator remembers of the recorded timeline. The controller sets it with History.
	SeenRevision int64
	// StoreCheck is the state of the question that a cold start asks the store.
	StoreCheck StoreCheck
	// RestoreSkipped is true if existing data took precedence over spec.bootstrap.restore.
	RestoreSkipped bool
	// RestoreRequest is the EtcdRestore that is in progress, or else the next one that JudgeRestore allows. It is nil if there is none.
	RestoreRequest *RestoreRequest
	// UnneededRestores names the existing EtcdRestores that have failed because the recorded timeline had a quorum. It
	// omits generated names, which are never used again.
	UnneededRestores []string
	// QuorumLossTimedOut is true if quorum has been lost for at least spec.quorumLoss.after.
	QuorumLossTimedOut bool
	// OutageIsNew is true if a Symptom has only just appeared. It holds back advice. The only action that it delays
	// is the start of a restore while no agent answers.
	OutageIsNew bool
	// Waking is true if the cluster has just left hibernation, and has not had a quorum since.
	Waking bool
	// OtherEpochPVCs are the PVCs of all epochs except Record.Epoch.
	OtherEpochPVCs []EpochPVC
	// UnlabeledPVCs is observed only before the cluster has a StatefulSet for its epoch, and before a restore switches
	// to new volumes.
	UnlabeledPVCs UnlabeledPVCs
	// StatefulSetEpochDiffers is true if the StatefulSet creates PVCs for an epoch other than Record.Epoch.
	StatefulSetEpochDiffers bool
	// RejectedActions maps the name of a deferrable action to the permanent error with which the API server rejected
	// it. See action.Description. It also maps "Kind/name" to the reason why a write to that object has no effect.
	RejectedActions map[string]Failure
}

// NoStatefulSet is the value of Observation.StatefulSetReplicas while there is no StatefulSet.
const NoStatefulSet = -1

// EtcdView is the result of a linearizable read of the member list. A successful read proves that there was a quorum
// at that moment.
type EtcdView struct {
	// QuorumReadOK is false if no member answered the read. Error then has the cause.
	QuorumReadOK bool
	Error        string
	// Unauthorized is true if etcd answers, but its authentication rejects the operator.
	Unauthorized bool
	ClusterID    etcd.ClusterID
	Members      etcd.Members
}
