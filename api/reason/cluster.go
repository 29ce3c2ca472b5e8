package reason

// Reasons for a decision about an EtcdCluster. The conditions Ready, Progressing and Stalled carry them.
const (
	// Steady: the cluster is what its spec asks for.
	Steady Reason = "Steady"
	// Deleting: the EtcdCluster is being deleted. Quorate changes nothing any more. Volumes are kept, unless
	// spec.storage.whenDeleted is Delete.
	Deleting Reason = "Deleting"
	// Paused: spec.paused is true: Quorate changes nothing.
	// Next: Set spec.paused to false when you are done.
	Paused Reason = "Paused"
	// AcquiringOwnership: the operator records that it manages this cluster.
	AcquiringOwnership Reason = "AcquiringOwnership"
	// OtherOperator: (Event only) Another operator manages this cluster.
	// Next: To change that, annotate the EtcdCluster with etcd.quorate.dev/operator, as the message says.
	OtherOperator Reason = "OtherOperator"
	// VersionUnsupported: this release of Quorate cannot run spec.version.
	// Next: Set spec.version to a release that the message names.
	VersionUnsupported Reason = "VersionUnsupported"
	// NameTaken: an object with a name that the cluster needs belongs to somebody else. Quorate never changes
	// it.
	// Next: Delete that object if nobody needs it. If the cluster has no data yet, you can give the EtcdCluster another name instead.
	NameTaken Reason = "NameTaken"
	// WaitingForGarbageCollection: objects or PVCs of a deleted cluster with this name still exist.
	// Next: Wait. If a pod still uses a PVC, the message names the pod: delete it.
	WaitingForGarbageCollection Reason = "WaitingForGarbageCollection"
	// CertificateAuthorityLost: the key of a certificate authority is missing or was replaced. Existing certificates stay
	// valid, but cannot be renewed.
	// Next: Restore the Secret, or replace the authorities, as the message says: docs/certificates.md.
	CertificateAuthorityLost Reason = "CertificateAuthorityLost"
	// IssuingCertificates: certificates are being issued or renewed, or the kubelet has not updated them in the pods
	// yet.
	// Next: Wait. If it lasts longer than two minutes, read the operator's log.
	IssuingCertificates Reason = "IssuingCertificates"
	// SecretInvalid: a Secret lacks a key, or has content that is unreadable, expired or for other names.
	// Members keep their present certificates.
	// Next: Correct the Secret that the message names.
	SecretInvalid Reason = "SecretInvalid"
	// AuthorityChanged: a Secret has a certificate of another authority than the one that running members
	// trust. It is not used.
	// Next: Put back a certificate of the old authority, or hibernate and wake the cluster: docs/certificates.md.
	AuthorityChanged Reason = "AuthorityChanged"
	// CertificateNotIssued: cert-manager has not issued the certificate that spec.tls.issuerRef asks for. Members that run
	// keep the certificates that they have.
	// Next: Wait. If it lasts, check the issuer, and kubectl describe certificate.
	CertificateNotIssued Reason = "CertificateNotIssued"
	// CertManagerMissing: spec.tls.issuerRef is set, but cert-manager is not installed.
	// Next: Install cert-manager.
	CertManagerMissing Reason = "CertManagerMissing"
	// Creating: the StatefulSet, Services, PodDisruptionBudget and NetworkPolicy are being created.
	Creating Reason = "Creating"
	// UpdatingObjects: the spec or the members have changed, and the cluster's objects follow.
	UpdatingObjects Reason = "UpdatingObjects"
	// Repairing: an object of the cluster was changed or deleted, and is restored.
	// Next: None. If it repeats, somebody else keeps changing it: the message names the field.
	Repairing Reason = "Repairing"
	// RecreatingPods: pods with an outdated spec, in which no voter runs, are being recreated.
	RecreatingPods Reason = "RecreatingPods"
	// CheckingData: a member found its data lost or corrupt. Its pod restarts to check again, before the data
	// counts as lost.
	CheckingData Reason = "CheckingData"
	// PodsStarting: pods are starting.
	// Next: Wait. The message says what each pod waits for.
	PodsStarting Reason = "PodsStarting"
	// Forming: the members of a new cluster are starting and elect a leader.
	// Next: Wait. If the message names the same pod for minutes, look at that pod.
	Forming Reason = "Forming"
	// Formed: the cluster has a quorum for the first time, or again after a restore.
	Formed Reason = "Formed"
	// Restoring: the data of a backup is being copied to the members.
	// Next: Wait. The message has the progress: docs/restore.md.
	Restoring Reason = "Restoring"
	// RestoreFailed: a backup cannot be restored: it is damaged, cannot be decrypted or read, or does not fit
	// on the volumes. The present data was not changed.
	// Next: Fix what the message names, then delete the failed Job that it names: docs/restore.md.
	RestoreFailed Reason = "RestoreFailed"
	// RestoreSkipped: the backup in spec.bootstrap.restore was not restored. The members serve other data, from the
	// PVCs of an earlier cluster with this name.
	// Next: Apply an EtcdRestore, or keep this data as the message says: docs/restore.md.
	RestoreSkipped Reason = "RestoreSkipped"
	// BackupMissing: the EtcdBackup to restore does not exist, or is not complete. On BackupHealthy: the last
	// verified backup is missing in the store.
	// Next: Create the EtcdBackup, or name another one.
	BackupMissing Reason = "BackupMissing"
	// VerifyingBackup: a Job verifies the backup before the cluster is stopped to restore it. The cluster keeps
	// serving.
	VerifyingBackup Reason = "VerifyingBackup"
	// StoppingForRestore: an EtcdRestore replaces the cluster's data. All members stop for it.
	// Next: Wait. To roll back, delete the EtcdRestore.
	StoppingForRestore Reason = "StoppingForRestore"
	// RollingBackRestore: an EtcdRestore was deleted, or is no longer needed. The cluster returns to the data that it
	// had.
	RollingBackRestore Reason = "RollingBackRestore"
	// RecoveringFromSurvivor: quorum is lost for good, and the cluster is being recovered from one member.
	// Next: Wait, unless Stalled is True: docs/lost-quorum.md.
	RecoveringFromSurvivor Reason = "RecoveringFromSurvivor"
	// VolumesSuperseded: a restore has replaced these volumes, and the record of it or the new volumes are gone. Quorate does not
	// start an empty cluster instead.
	// Next: Apply an EtcdRestore, or return to the old volumes, as the message says.
	VolumesSuperseded Reason = "VolumesSuperseded"
	// DeletingOldVolumes: the volumes from before a restore are deleted: the time to keep them is over.
	DeletingOldVolumes Reason = "DeletingOldVolumes"
	// RetryingBootstrap: the bootstrap of a new cluster failed before there was a quorum. Its volumes are wiped, and
	// it starts again. No client was ever served from them.
	RetryingBootstrap Reason = "RetryingBootstrap"
	// VolumeMismatch: volumes of different clusters are attached to this one, or may be. Quorate changes nothing.
	// Next: Correct the PVCs that the message names, as it says. Delete no volume that may have needed data.
	VolumeMismatch Reason = "VolumeMismatch"
	// VolumesCopied: the volumes are copies of those of another cluster, as in a namespace that was restored
	// under another name. They do not start, because they would join that cluster.
	// Next: Make a new cluster of them: docs/restore.md#from-a-copied-volume.
	VolumesCopied Reason = "VolumesCopied"
	// TLSMismatch: the volumes hold a cluster that was made with TLS, and spec.tls.disabled is true, or the
	// reverse. No data is lost.
	// Next: Set spec.storage.whenDeleted to Retain, and wait until the PVCs have no ownerReferences. Then delete the
	// EtcdCluster, and apply it again with the spec.tls that it had before.
	TLSMismatch Reason = "TLSMismatch"
	// MarkingVolumes: the PVCs are being annotated with the cluster's ID, before clients are served. Or their owner is
	// changed, as spec.storage.whenDeleted asks.
	MarkingVolumes Reason = "MarkingVolumes"
	// QuorumLost: too few members run to elect a leader. Reads and writes fail.
	// Next: Bring the members back that the message names. If they cannot come back: docs/lost-quorum.md.
	QuorumLost Reason = "QuorumLost"
	// MembersUnreachable: the operator cannot reach enough members to see a quorum. Clients may still be served.
	// Next: If the pods restart, see why. Otherwise check the network between the operator and the pods (ports 2379 and 2382).
	MembersUnreachable Reason = "MembersUnreachable"
	// EtcdRefusesOperator: etcd's own authentication is enabled and has no user for the operator. Quorate cannot
	// manage the cluster.
	// Next: Create the user, or disable authentication, as the message says.
	EtcdRefusesOperator Reason = "EtcdRefusesOperator"
	// MemberLost: the data of a member is gone, and it cannot be replaced yet: the other members are no safe
	// quorum, or there is no other member.
	// Next: Bring the other members back that the message names. If there is no other member, restore a backup:
	// docs/restore.md. If CORRUPT alarms name most members, disarm them as the message says.
	MemberLost Reason = "MemberLost"
	// MemberNotReady: the cluster has a quorum, but a member is not healthy. However long that lasts, its data
	// does not count as lost.
	// Next: Wait, or fix what the message names. If it never comes back, declare it lost: docs/replace-member.md.
	MemberNotReady Reason = "MemberNotReady"
	// MemberCannotStart: a member does not start etcd on its volume.
	// Next: See the table "Why a member does not start" below.
	MemberCannotStart Reason = "MemberCannotStart"
	// RollingOut: the spec has changed, and the members restart one by one, the leader last.
	// Next: Wait. The message says what the rollout waits for: docs/rollout.md.
	RollingOut Reason = "RollingOut"
	// BadConfig: etcd does not accept the new settings. Members keep running with the old ones.
	// Next: Correct the field that the message names.
	BadConfig Reason = "BadConfig"
	// IncompatibleVersion: etcd cannot go from the running version to spec.version in one step, or cannot read the data
	// of the backup. Nothing restarts.
	// Next: Set spec.version as the message says: docs/upgrade.md.
	IncompatibleVersion Reason = "IncompatibleVersion"
	// UpdatingPods: Labels, annotations or resources of running pods are being updated without a restart.
	// Next: Wait. If a node has too few resources, free some or ask for less. If a memory limit is below what the member uses, raise it.
	UpdatingPods Reason = "UpdatingPods"
	// AwaitingApproval: a member must restart, and spec.update.mode is Supervised.
	// Next: Run kubectl quorate approve, or set the annotation etcd.quorate.dev/approve to status.pendingApproval.value.
	AwaitingApproval Reason = "AwaitingApproval"
	// Hibernating: spec.hibernated is true, and the pods are stopping.
	Hibernating Reason = "Hibernating"
	// Hibernated: spec.hibernated is true, and all pods are stopped. Volumes and certificates are kept.
	// Next: Set spec.hibernated to false to wake the cluster.
	Hibernated Reason = "Hibernated"
	// Waking: the pods start again on their volumes.
	Waking Reason = "Waking"
	// ReplacingMember: a member whose data is gone is replaced: it is removed, and joins again with a new ID on an
	// empty volume. The other members keep serving.
	ReplacingMember Reason = "ReplacingMember"
	// ScalingOut: a member is being added: its pod starts, it joins as a learner, catches up, and becomes a
	// voter.
	ScalingOut Reason = "ScalingOut"
	// ScalingIn: a member is being removed: clients and leadership move to others first, then its pod and
	// volume are deleted.
	ScalingIn Reason = "ScalingIn"
	// MovingVolumes: members move to the StorageClass that the spec names, one by one, with one additional
	// member meanwhile.
	MovingVolumes Reason = "MovingVolumes"
	// ExpandingVolumes: volumes are being expanded to spec.storage.size. The pods keep running.
	// Next: Wait. If a volume does not expand, check the provisioner that the message names.
	ExpandingVolumes Reason = "ExpandingVolumes"
	// VolumeNotExpandable: spec.storage.size was raised, but the StorageClass does not allow volumes to expand.
	// Next: Set the size back, allow expansion on the StorageClass, or name another class, as the message says.
	VolumeNotExpandable Reason = "VolumeNotExpandable"
	// UnknownMember: etcd lists a member that is no pod of this cluster. Until it is gone, no member is added
	// or removed.
	// Next: Remove it: etcdctl member remove ID, with the ID from the message.
	UnknownMember Reason = "UnknownMember"
	// WrongPeerURL: somebody has changed the peer URL of a member to one that is not its pod's. Until it is
	// corrected, no member is added, removed or restarted.
	// Next: Do not remove the member. Correct its URL with the command from the message.
	WrongPeerURL Reason = "WrongPeerURL"
	// DeletingStaleClaim: the PVC of a removed member is being deleted, so that nothing starts on its old data.
	// Next: None. If the PVC stays, a pod or a finalizer holds it: kubectl describe pvc.
	DeletingStaleClaim Reason = "DeletingStaleClaim"
	// RotatingCertificateAuthorities: the certificate authorities are being replaced.
	// Next: Clients must load their Secret again before the time that the condition CertificatesValid names:
	// docs/certificates.md#new-authorities.
	RotatingCertificateAuthorities Reason = "RotatingCertificateAuthorities"
	// NodeCordoned: the leader's node is cordoned. Leadership moves to a member on another node before the node
	// is drained.
	NodeCordoned Reason = "NodeCordoned"
	// NoSpace: the database has reached its quota, and etcd refuses all writes.
	// Next: Free space or raise the quota, as the message says: docs/maintenance.md.
	NoSpace Reason = "NoSpace"
	// KeysDiffer: a member has other data than the rest: its disk has probably changed a byte. Clients may read
	// wrong values from it, so Ready is False. It is replaced if a second comparison, ten seconds later, finds the same.
	// Next: Only if the message asks for it: compare what the members serve, and declare the wrong one lost.
	KeysDiffer Reason = "KeysDiffer"
	// ComparingKeys: the members hash their data to compare it, once a day. Clients are served meanwhile.
	ComparingKeys Reason = "ComparingKeys"
	// Defragmenting: free space in the database is given back, one member at a time.
	// Next: None. If Stalled is True, one member failed or took too long: docs/maintenance.md.
	Defragmenting Reason = "Defragmenting"
	// Unschedulable: no node can run the pod of a member. Stalled is True after five minutes, or at once if a restart waits for it.
	// Next: Add a node that fits, or correct the field that the message names.
	Unschedulable Reason = "Unschedulable"
	// QuotaExceeded: a ResourceQuota forbids a pod, a PVC or another object.
	// Next: Raise the quota, or ask for less.
	QuotaExceeded Reason = "QuotaExceeded"
	// CheckingAdmission: no member is stopped until the API server answers the dry run of its next pod.
	// Next: None. If it lasts, fix or remove the admission webhook for pods that does not answer.
	CheckingAdmission Reason = "CheckingAdmission"
	// Forbidden: the API server does not allow the operator to do something. The message says what else waits for that.
	// Next: Apply the operator's RBAC again (kubectl apply -k config/default), or revert what the message names.
	Forbidden Reason = "Forbidden"
	// ImagePullFailed: the image of a member cannot be pulled.
	// Next: Check spec.version and the access to the registry, or load the image into the nodes.
	ImagePullFailed Reason = "ImagePullFailed"
	// NoStorageClass: there is no default StorageClass, or the named one does not exist.
	// Next: Mark one as default, or create the one that the message names.
	NoStorageClass Reason = "NoStorageClass"
	// VolumePending: a PVC does not bind.
	// Next: Check the provisioner that the message names.
	VolumePending Reason = "VolumePending"
	// PodRejected: the API server or an admission webhook refuses the pod, or has refused the next one in a dry run.
	// Next: Fix what the message names.
	PodRejected Reason = "PodRejected"
	// PodCrashLooping: the container of a member is crash-looping.
	// Next: Do what the message says, or read kubectl logs --previous POD.
	PodCrashLooping Reason = "PodCrashLooping"
	// MountFailed: a volume, a Secret or the network of a pod cannot be set up on its node.
	// Next: Fix what the kubelet says in the message.
	MountFailed Reason = "MountFailed"
	// NodeNotReady: the node of a member is not ready or was deleted. The member's data does not count as lost.
	// Next: Bring the node back. If it will never come back, delete the Node, or taint it
	// node.kubernetes.io/out-of-service.
	NodeNotReady Reason = "NodeNotReady"
	// ActionFailed: a step failed, and is tried again.
	// Next: If it lasts, read the message and the operator's log.
	ActionFailed Reason = "ActionFailed"
)

// Reasons that do not come from a decision.
const (
	// BackupFailed: the last EtcdBackup failed. The message says why, and names the last verified one.
	// Next: Fix the cause, then make another EtcdBackup, or wait for the next run of the schedule.
	BackupFailed Reason = "BackupFailed"
	// BackupOverdue: a schedule has missed two runs, or no schedule makes backups and the last one is a week
	// old.
	// Next: See the conditions of the EtcdBackupSchedule and of its newest EtcdBackup.
	BackupOverdue Reason = "BackupOverdue"
	// BackupRecent: the last backup is verified and recent.
	BackupRecent Reason = "BackupRecent"
	// CertificatesValid: all certificates are valid. The message says when the first one expires.
	CertificatesValid Reason = "CertificatesValid"
	// DrillFailed: there is a recent verified backup, but the last drill failed to restore it.
	// Next: Fix the cause that the message gives, or wait for the schedule's next backup: docs/backup.md#drills.
	DrillFailed Reason = "DrillFailed"
	// KnownVulnerabilities: members run a release of etcd with known vulnerabilities.
	// Next: Set spec.version to the release that the message names: docs/upgrade.md.
	KnownVulnerabilities Reason = "KnownVulnerabilities"
	// MutualTLS: clients and members authenticate each other with certificates.
	MutualTLS Reason = "MutualTLS"
	// NamespaceTooLarge: the objects of the namespace take more than its share of the operator's memory, and Quorate does
	// nothing in it.
	// Next: Delete what nobody needs, or make it smaller: docs/security.md. While the message still names an object, add any
	// annotation to that object, so that Quorate reads it again.
	NamespaceTooLarge Reason = "NamespaceTooLarge"
	// NoBackup: this cluster has no verified backup.
	// Next: Apply an EtcdBackupSchedule, or wait for the run that the message names.
	NoBackup Reason = "NoBackup"
	// QuorumHealthy: a quorum of voters is healthy.
	QuorumHealthy Reason = "QuorumHealthy"
	// TLSDisabled: spec.tls.disabled is true: whoever reaches the ports can read and change all data.
	// Next: Make a new cluster with TLS. This release cannot change it later.
	TLSDisabled Reason = "TLSDisabled"
)
