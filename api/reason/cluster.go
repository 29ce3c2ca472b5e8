package reason

// Reasons for a decision about an EtcdCluster. The conditions Ready, Progressing and Stalled carry them.
const (
	// Steady: the cluster matches its spec.
	Steady Reason = "Steady"
	// Deleting: the EtcdCluster is being deleted. Quorate makes no further changes. Volumes are kept, unless
	// spec.storage.whenDeleted is Delete.
	Deleting Reason = "Deleting"
	// Paused: spec.paused is true, so Quorate changes nothing.
	// Next: Set spec.paused to false when you are done.
	Paused Reason = "Paused"
	// AcquiringOwnership: the operator records that it manages this cluster.
	AcquiringOwnership Reason = "AcquiringOwnership"
	// OtherOperator: (Event only) Another operator manages this cluster.
	// Next: To change that, annotate the EtcdCluster with etcd.quorate.dev/operator, as the message describes.
	OtherOperator Reason = "OtherOperator"
	// VersionUnsupported: this release of Quorate cannot run spec.version.
	// Next: Set spec.version to a release that the message names.
	VersionUnsupported Reason = "VersionUnsupported"
	// NameTaken: an object with a name that the cluster needs has another owner. Quorate never changes it.
	// Next: Delete that object if it is not needed. If the cluster has no data yet, you can give the EtcdCluster
	// another name instead.
	//
	// For a Job: the store already has another backup with this name.
	// Next: Use another name.
	NameTaken Reason = "NameTaken"
	// WaitingForGarbageCollection: objects or PVCs of a deleted cluster with this name still exist.
	// Next: Wait. If a pod still uses a PVC, the message names the pod: delete it.
	WaitingForGarbageCollection Reason = "WaitingForGarbageCollection"
	// CertificateAuthorityLost: the key of a certificate authority is missing or was replaced. Existing certificates stay
	// valid, but cannot be renewed.
	// Next: Restore the Secret, or replace the CAs, as the message describes: docs/certificates.md.
	CertificateAuthorityLost Reason = "CertificateAuthorityLost"
	// IssuingCertificates: certificates are being issued or renewed, or the kubelet has not updated them in the pods
	// yet.
	// Next: Wait. If this persists longer than two minutes, read the operator's log.
	IssuingCertificates Reason = "IssuingCertificates"
	// SecretInvalid: a Secret lacks a key, or its content is unreadable, expired or issued for other names. Members
	// keep their current certificates.
	// Next: Correct the Secret that the message names.
	//
	// For an EtcdBackup: a Secret or ServiceAccount that the backup needs is missing or invalid.
	// Next: Correct the object that the message names.
	//
	// For an EtcdBackupSchedule: a Secret or ServiceAccount that the store needs is missing or invalid.
	// Next: Correct the object that the message names.
	SecretInvalid Reason = "SecretInvalid"
	// AuthorityChanged: a Secret has a certificate from a CA that the running members do not trust. The certificate is
	// not used.
	// Next: Restore a certificate from the old CA, or hibernate and wake the cluster: docs/certificates.md.
	AuthorityChanged Reason = "AuthorityChanged"
	// CertificateNotIssued: cert-manager has not issued the certificate requested from spec.tls.issuerRef. Running
	// members keep their current certificates.
	// Next: Wait. If this persists, check the issuer, and run kubectl describe certificate.
	CertificateNotIssued Reason = "CertificateNotIssued"
	// CertManagerMissing: spec.tls.issuerRef is set, but cert-manager is not installed.
	// Next: Install cert-manager.
	CertManagerMissing Reason = "CertManagerMissing"
	// Creating: the StatefulSet, Services, PodDisruptionBudget and NetworkPolicy are being created.
	Creating Reason = "Creating"
	// UpdatingObjects: the cluster's Kubernetes objects are being updated, because the spec or the membership has changed.
	UpdatingObjects Reason = "UpdatingObjects"
	// Repairing: an object of the cluster was changed or deleted, and is being restored.
	// Next: None. If this repeats, another controller or a user keeps changing the object. The message names the field.
	Repairing Reason = "Repairing"
	// RecreatingPods: pods that have an outdated spec and run no voter are being recreated.
	RecreatingPods Reason = "RecreatingPods"
	// CheckingData: a member found its data lost or corrupt. Its pod restarts to check again, before the data
	// counts as lost.
	CheckingData Reason = "CheckingData"
	// PodsStarting: pods are starting.
	// Next: Wait. The message shows what each pod waits for.
	PodsStarting Reason = "PodsStarting"
	// Forming: the members of a new cluster are starting and electing a leader.
	// Next: Wait. If the message names the same pod for minutes, inspect that pod.
	Forming Reason = "Forming"
	// Formed: the cluster has a quorum for the first time, or again after a restore.
	Formed Reason = "Formed"
	// Restoring: the data of a backup is being copied to the members.
	// Next: Wait. The message shows the progress: docs/restore.md.
	Restoring Reason = "Restoring"
	// RestoreFailed: a backup cannot be restored: it is damaged, cannot be decrypted or read, competes with
	// another timeline, or does not fit on the volumes. The current data was not changed.
	// Next: Fix the cause that the message names, then delete the failed Job that it names, or correct spec.bootstrap: docs/restore.md.
	RestoreFailed Reason = "RestoreFailed"
	// BackupMissing: the EtcdBackup to restore does not exist, or is not complete. On BackupHealthy: the last
	// verified backup is missing in the store.
	// Next: Create the EtcdBackup, or name another one.
	BackupMissing Reason = "BackupMissing"
	// Moving: the cluster takes over the data of another etcd. It accepts no writes until that etcd has stopped.
	// Next: If `kubectl quorate import` no longer runs, repeat it to continue, or add --undo: docs/move.md.
	Moving Reason = "Moving"
	// MoveFailed: the etcd in spec.bootstrap.from cannot be copied, or its data does not fit this cluster.
	// Next: Fix the cause that the message names, and repeat `kubectl quorate import`: docs/move.md.
	MoveFailed Reason = "MoveFailed"
	// MovedAway: a move to another cluster has stopped the writes of this one. It serves only reads.
	// Next: Use the new cluster, and delete this one. If the move was interrupted, repeat `kubectl quorate import`, or add --undo: docs/move.md.
	MovedAway Reason = "MovedAway"
	// MoveFenced: a restore or a recovery does not begin, because a move has stopped the cluster's writes, and both of its sides would accept them.
	// Next: Finish or undo the move. Without a quorum, stop the other side and confirm that: docs/restore.md#during-a-move.
	MoveFenced Reason = "MoveFenced"
	// VerifyingBackup: a Job verifies the backup before the cluster is stopped to restore it. The cluster keeps
	// serving.
	VerifyingBackup Reason = "VerifyingBackup"
	// StoppingForRestore: an EtcdRestore replaces the cluster's data. All members stop for it.
	// Next: Wait. To roll back, delete the EtcdRestore.
	StoppingForRestore Reason = "StoppingForRestore"
	// RollingBackRestore: an EtcdRestore was deleted, or is no longer needed. The cluster returns to its previous data.
	RollingBackRestore Reason = "RollingBackRestore"
	// RecoveringFromSurvivor: quorum is permanently lost, and the cluster is being recovered from one member.
	// Next: Wait, unless Stalled is True: docs/lost-quorum.md.
	RecoveringFromSurvivor Reason = "RecoveringFromSurvivor"
	// VolumesSuperseded: a restore has replaced these volumes, but its record or the new volumes no longer exist.
	// Quorate does not start an empty cluster instead.
	// Next: Apply an EtcdRestore, or return to the old volumes, as the message describes.
	VolumesSuperseded Reason = "VolumesSuperseded"
	// DeletingOldVolumes: the volumes from before a restore are being deleted, because their retention period has expired.
	DeletingOldVolumes Reason = "DeletingOldVolumes"
	// RetryingBootstrap: the bootstrap of a new cluster failed before there was a quorum. Its volumes are wiped, and
	// it starts again. No client was ever served from them.
	RetryingBootstrap Reason = "RetryingBootstrap"
	// VolumeMismatch: volumes of different clusters are attached to this one, or may be. Quorate changes nothing.
	// Next: Correct the PVCs that the message names, as it describes. Do not delete a volume that may hold data you need.
	VolumeMismatch Reason = "VolumeMismatch"
	// VolumesCopied: the volumes are copies of another cluster's volumes, for example in a namespace that was restored
	// under another name. The members do not start, because they would join that cluster.
	// Next: Create a new cluster from the volumes: docs/restore.md#from-a-copied-volume.
	VolumesCopied Reason = "VolumesCopied"
	// MarkingVolumes: the PVCs are being annotated with the cluster's ID, before clients are served. Or their owner is
	// changed, as spec.storage.whenDeleted asks.
	MarkingVolumes Reason = "MarkingVolumes"
	// QuorumLost: too few members run to elect a leader. Reads and writes fail.
	// Next: Bring back the members that the message names. If they cannot come back: docs/lost-quorum.md.
	//
	// For an EtcdBackup: the cluster has no quorum, so a backup could lack acknowledged writes.
	// Next: Wait for a quorum, or set spec.withoutQuorum to save the data of one member.
	QuorumLost Reason = "QuorumLost"
	// LogCrashesEtcd: the cluster has no quorum, because etcd panics whenever it applies an entry of its log.
	// Next: Restore the database that the message names, or a backup: docs/lost-quorum.md#a-log-entry-crashes-etcd.
	LogCrashesEtcd Reason = "LogCrashesEtcd"
	// MembersUnreachable: the operator cannot reach enough members to see a quorum. Clients may still be served.
	// Next: If the pods restart, find the cause. Otherwise check the network between the operator and the pods (ports 2379 and 2382).
	MembersUnreachable Reason = "MembersUnreachable"
	// EtcdRefusesOperator: etcd's own authentication is enabled and has no user for the operator. Quorate cannot
	// manage the cluster.
	// Next: Create the user root, with the role root.
	EtcdRefusesOperator Reason = "EtcdRefusesOperator"
	// MemberLost: a member has lost its data and cannot be replaced yet, because the other members do not form a safe
	// quorum or there is no other member. Or the PVCs of a new cluster were deleted before it served clients.
	// Next: Bring back the other members that the message names. If there is no other member, restore a backup:
	// docs/restore.md. If CORRUPT alarms name most members, disarm them as the message describes.
	MemberLost Reason = "MemberLost"
	// MemberNotReady: etcd answers, but a member is not healthy. However long that lasts, its data
	// does not count as lost.
	// Next: Wait, or fix the cause that the message names. If it never comes back, declare it lost: docs/replace-member.md.
	MemberNotReady Reason = "MemberNotReady"
	// MemberStuck: a member knows a leader, but has applied nothing for 30 seconds although the cluster is ahead of it.
	// It gets no clients. Its data does not count as lost.
	// Next: Fix the cause that the message names, or delete its pod: docs/troubleshooting.md#a-member-is-stuck.
	MemberStuck Reason = "MemberStuck"
	// MemberCannotStart: a member does not start etcd on its volume.
	// Next: See the table "Why a member does not start" below.
	MemberCannotStart Reason = "MemberCannotStart"
	// RollingOut: the spec has changed or a restart was requested, and the members restart one by one, the leader last.
	// Next: Wait. The message shows what the rollout waits for: docs/rollout.md.
	RollingOut Reason = "RollingOut"
	// RolloutQueued: the members must restart, and the operator already runs as many rollouts as its limit allows.
	// Next: Wait, or raise the operator's flag --max-concurrent-rollouts: docs/fleet.md.
	RolloutQueued Reason = "RolloutQueued"
	// BadConfig: etcd does not accept the new settings, or the defragmentation schedule is invalid. Members keep running with the old settings.
	// Next: Correct the field that the message names.
	//
	// For a member: etcd does not accept its settings.
	// Next: Correct spec.etcd.
	BadConfig Reason = "BadConfig"
	// IncompatibleVersion: a member cannot be prepared for the next etcd version, or etcd cannot read the data of the
	// backup. Nothing restarts.
	// Next: Do what the message says: docs/upgrade.md.
	IncompatibleVersion Reason = "IncompatibleVersion"
	// UpdatingPods: labels, annotations or resources of running pods are being updated without a restart.
	// Next: Wait. If a node has too few resources, free some or request less. If a memory limit is below the member's
	// usage, raise it.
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
	// ReplacingMember: a member that has lost its data or its node is being replaced. It is removed, and joins again with a
	// new ID on an empty volume. The other members keep serving.
	ReplacingMember Reason = "ReplacingMember"
	// ScalingOut: a member is being added: its pod starts, it joins as a learner, catches up, and becomes a
	// voter.
	ScalingOut Reason = "ScalingOut"
	// ScalingIn: a member is being removed: clients and leadership move to other members first, then its pod and
	// volume are deleted.
	ScalingIn Reason = "ScalingIn"
	// MovingVolumes: members are moving to the StorageClass in the spec, one at a time. During the move, the cluster
	// has one additional member.
	MovingVolumes Reason = "MovingVolumes"
	// ExpandingVolumes: volumes are being expanded to spec.storage.size. The pods keep running.
	// Next: Wait. If a volume does not expand, check the provisioner that the message names.
	ExpandingVolumes Reason = "ExpandingVolumes"
	// VolumeNotExpandable: spec.storage.size was raised, but the StorageClass does not allow volumes to expand.
	// Next: Set the size back, allow expansion on the StorageClass, or name another class, as the message describes.
	VolumeNotExpandable Reason = "VolumeNotExpandable"
	// UnknownMember: etcd lists a member that is not a pod of this cluster. While it is listed, no member is added or
	// removed.
	// Next: Remove it: etcdctl member remove ID, with the ID from the message.
	UnknownMember Reason = "UnknownMember"
	// WrongPeerURL: the peer URL of a member was changed and no longer matches its pod. Until it is corrected, no
	// member is added, removed or restarted.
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
	// VolumeOnCordonedNode: a member cannot start, because its local volume is on a cordoned node. The message says when
	// it is replaced on another node. Stalled is True if that does not happen automatically.
	// Next: Uncordon the node, or move the member as the message describes: docs/upgrade-nodes.md.
	VolumeOnCordonedNode Reason = "VolumeOnCordonedNode"
	// DiskSlow: the leader's disk stays much slower than those of other members. Leadership moves to one of them.
	// Next: Check the volume and the node of the former leader: docs/troubleshooting.md#quoratediskslow.
	DiskSlow Reason = "DiskSlow"
	// ReconnectingClients: the clients of a member are asked to reconnect, so that they present their renewed certificates.
	ReconnectingClients Reason = "ReconnectingClients"
	// Compacting: the older part of the history of keys is being deleted, before it fills the database.
	Compacting Reason = "Compacting"
	// DatabaseNearlyFull: data that Quorate cannot compact takes more than 70 percent of the quota. etcd still accepts writes.
	// Next: Delete keys, or set the sizes that the message names: docs/maintenance.md#when-live-keys-fill-the-database.
	DatabaseNearlyFull Reason = "DatabaseNearlyFull"
	// NoSpace: the database has reached its quota, and etcd rejects all writes.
	// Next: Free space or raise the quota, as the message describes: docs/maintenance.md.
	NoSpace Reason = "NoSpace"
	// VolumeNearlyFull: the volume of a member is nearly full, and all members reject large writes.
	// Next: Raise spec.storage.size, or free space on the node's disk: docs/volumes.md#nearly-full-volumes.
	VolumeNearlyFull Reason = "VolumeNearlyFull"
	// KeysDiffer: the data of one member differs from that of the other members, probably because of disk corruption.
	// Clients may read wrong values from it, so Ready is False. The member is replaced if a second comparison, ten
	// seconds later, has the same result.
	// Next: Act only if the message asks you to: compare the data of the members, and declare the corrupt one lost.
	//
	// For a Job: the members have different data.
	// Next: See the condition Ready of the EtcdCluster.
	KeysDiffer Reason = "KeysDiffer"
	// WentBackInTime: the cluster continued from older data than it had, probably because volumes were reverted to older
	// copies. It still serves, and uses revisions a second time.
	// Next: Start a new timeline with an in-place restore: docs/restore.md#after-a-volume-was-reverted.
	WentBackInTime Reason = "WentBackInTime"
	// MemberDiverged: one member reports committed writes that the others have overwritten. Either the cluster went back
	// in time while the operator was not watching, or the report is false.
	// Next: Save the member's data, and restore in place: docs/restore.md#after-a-volume-was-reverted.
	MemberDiverged Reason = "MemberDiverged"
	// ComparingKeys: the members hash their data to compare it, once a day. Clients are served meanwhile.
	ComparingKeys Reason = "ComparingKeys"
	// Defragmenting: free space in the database is being reclaimed, one member at a time.
	// Next: None. If Stalled is True, one member failed or took too long: docs/maintenance.md.
	Defragmenting Reason = "Defragmenting"
	// MaintenanceRequested: Quorate carries out or answers a request to defragment or to move leadership. The result
	// is in status.request.
	MaintenanceRequested Reason = "MaintenanceRequested"
	// Unschedulable: no node can run the pod of a member. Stalled is True after five minutes, or at once if a restart waits for it.
	// Next: Add a node that fits, or correct the field that the message names.
	Unschedulable Reason = "Unschedulable"
	// QuotaExceeded: a ResourceQuota forbids a pod, a PVC or another object.
	// Next: Raise the quota, or request fewer resources.
	QuotaExceeded Reason = "QuotaExceeded"
	// CheckingAdmission: no member is stopped until the API server answers the dry run of its next pod.
	// Next: None. If this persists, fix or remove the admission webhook for pods that does not answer.
	CheckingAdmission Reason = "CheckingAdmission"
	// Forbidden: the API server denies a request of the operator. The message lists the work that this blocks.
	// Next: Apply the operator's RBAC again (kubectl apply -k config/default), or revert the change that the message names.
	Forbidden Reason = "Forbidden"
	// ImagePullFailed: the image of a member cannot be pulled.
	// Next: Check spec.version and the access to the registry, or load the image into the nodes.
	ImagePullFailed Reason = "ImagePullFailed"
	// NoStorageClass: there is no default StorageClass, or the named one does not exist.
	// Next: Set spec.storage.storageClassName to an existing one, mark one as default, or create the one that the message names.
	NoStorageClass Reason = "NoStorageClass"
	// VolumePending: a PVC does not bind.
	// Next: Check the provisioner that the message names.
	VolumePending Reason = "VolumePending"
	// PodRejected: the API server or an admission webhook rejects the pod, or has rejected the next one in a dry run.
	// Next: Fix the cause that the message names.
	PodRejected Reason = "PodRejected"
	// PodCrashLooping: the container of a member is crash-looping.
	// Next: Follow the advice in the message, or read kubectl logs --previous POD.
	PodCrashLooping Reason = "PodCrashLooping"
	// SidecarFailed: a container that was injected into a member's pod does not run, or keeps the member from starting.
	// Next: Fix the container that the message names. Or exclude the pods from the injection, and delete this pod.
	SidecarFailed Reason = "SidecarFailed"
	// MountFailed: a volume, a Secret or the network of a pod cannot be set up on its node.
	// Next: Fix the kubelet's error that is quoted in the message.
	MountFailed Reason = "MountFailed"
	// NodeNotReady: the node of a member is not ready or was deleted. The member's data does not count as lost.
	// Next: Bring the node back. Only if its machine is off, delete the Node or taint it
	// node.kubernetes.io/out-of-service=nodeshutdown:NoExecute.
	NodeNotReady Reason = "NodeNotReady"
	// Overridden: an admission policy or another controller overrides a value that Quorate depends on. Running members keep serving.
	// Next: Exempt the object that the message names from the policy: docs/platforms.md#admission-policies.
	Overridden Reason = "Overridden"
	// NoProgress: Quorate has waited for five minutes without any progress, or longer for a large database. It keeps waiting.
	// Next: Fix the cause that the message names. The Events and logs of the pods may say more.
	NoProgress Reason = "NoProgress"
	// ActionFailed: a step failed, and is being retried.
	// Next: If this persists, read the message and the operator's log.
	ActionFailed Reason = "ActionFailed"
)

// Reasons that do not come from a decision.
const (
	// SelectorMatchesNoMember: a spread constraint or an anti-affinity term in spec.podTemplate does not select the members. It replaces no default.
	// Next: Set its labelSelector to the labels that the message names: docs/install.md#your-own-spread-constraints.
	SelectorMatchesNoMember Reason = "SelectorMatchesNoMember"
	// OldNamesBroken: the StatefulSet that this cluster has replaced runs again, or one of its Services no longer leads to this cluster.
	// Next: Run the command in the message: docs/troubleshooting.md#quorateoldnamesbroken.
	OldNamesBroken Reason = "OldNamesBroken"
	// BackupBlocked: a schedule cannot make backups, or an EtcdBackup cannot start.
	// Next: Fix the cause that the message names: docs/backup.md#when-it-does-not-work.
	BackupBlocked Reason = "BackupBlocked"
	// BackupFailed: the last EtcdBackup failed. The message shows why, and names the last verified one.
	// Next: Fix the cause, then create another EtcdBackup, or wait for the next run of the schedule.
	BackupFailed Reason = "BackupFailed"
	// BackupOverdue: a schedule has missed two runs, or no schedule creates backups and the last one is a week
	// old.
	// Next: See the conditions of the EtcdBackupSchedule and of its newest EtcdBackup.
	BackupOverdue Reason = "BackupOverdue"
	// FormerBackupsFound: the store has backups of another cluster with this name, whose data this cluster does not have.
	// Next: Restore one of them, or list their lineage in spec.acknowledgedLineages of the EtcdBackupSchedule.
	FormerBackupsFound Reason = "FormerBackupsFound"
	// RecoveryBroken: after a disaster, spec.bootstrap would not restore the newest backup of this cluster.
	// Next: Follow the advice in the message: docs/disaster-recovery.md.
	RecoveryBroken Reason = "RecoveryBroken"
	// CheckingRecovery: there is a verified backup, and it is not known yet whether spec.bootstrap would restore it.
	// Next: Wait for the Job that checks the store. If this persists, see the conditions of the EtcdBackupSchedule.
	CheckingRecovery Reason = "CheckingRecovery"
	// DescendantFound: another cluster was restored from this one, and writes backups to the same store under the same name.
	// Next: Give the copy its own store, and list its timeline in spec.bootstrap.restore.exclude.
	DescendantFound Reason = "DescendantFound"
	// BackupRecent: the last backup is verified and recent.
	BackupRecent Reason = "BackupRecent"
	// CertificatesValid: all certificates are valid. The message shows when the first one expires.
	CertificatesValid Reason = "CertificatesValid"
	// ClientCertificateNotRenewed: a client still presents a certificate that is past its renewal. After the expiry, it fails
	// at its next reconnect, such as in a rollout.
	// Next: Restart the client that the message names, so that it reads its Secret again: docs/troubleshooting.md#quorateclientcertificateexpires.
	ClientCertificateNotRenewed Reason = "ClientCertificateNotRenewed"
	// ClientCertificatesOptional: all connections use TLS. Clients authenticate with a certificate, or with a password alone.
	ClientCertificatesOptional Reason = "ClientCertificatesOptional"
	// ArchiveStarting: there is a verified backup, and the archive is starting or waits for its base.
	// Next: Wait. The condition Archiving of the EtcdBackupSchedule has the details.
	ArchiveStarting Reason = "ArchiveStarting"
	// ArchiveBroken: the writes since the last backup are not archived, or cannot be restored.
	// Next: Fix the cause that the message gives: docs/troubleshooting.md#quoratearchivebehind.
	ArchiveBroken Reason = "ArchiveBroken"
	// DrillFailed: there is a recent verified backup, but the last drill failed to restore it.
	// Next: Fix the cause that the message gives, or wait for the schedule's next backup: docs/backup.md#drills.
	//
	// For an EtcdBackupSchedule: the last drill could not restore a cluster.
	// Next: Fix the cause that the message gives, or wait for the schedule's next backup.
	DrillFailed Reason = "DrillFailed"
	// KnownVulnerabilities: members run a release of etcd with known vulnerabilities.
	// Next: Set spec.version to the patch that the message names or, for a cluster on a line, restart the members: docs/upgrade.md.
	KnownVulnerabilities Reason = "KnownVulnerabilities"
	// AgentsCurrent: the members run the operator's member image, or will start with it.
	AgentsCurrent Reason = "AgentsCurrent"
	// AgentOutdated: members still run an earlier member image, and lack the fixes of the operator's.
	// Next: Run kubectl quorate restart: docs/upgrade-operator.md#update-the-members.
	AgentOutdated Reason = "AgentOutdated"
	// AgentTooOld: an agent is older than the operator's previous minor release, so operations may fail.
	// Next: Run kubectl quorate restart now.
	AgentTooOld Reason = "AgentTooOld"
	// AgentNewer: an agent is newer than the operator, as after a rollback.
	// Next: Run kubectl quorate restart, or upgrade the operator again.
	AgentNewer Reason = "AgentNewer"
	// MemberImagePending: the operator has another member image, which is not validated for this cluster yet.
	MemberImagePending Reason = "MemberImagePending"
	// MemberImageUnusable: the operator's member image cannot be pulled, does not run, or rejects the settings or the
	// volumes. The cluster keeps its image, and all operations continue.
	// Next: Provide the image, or set spec.version to a release that the message names: docs/upgrade-operator.md#update-the-members.
	MemberImageUnusable Reason = "MemberImageUnusable"
	// MemberImageMismatch: the operator's member image contains the agent of another release.
	// Next: Set the operator's flag --member-image to the image of its own release, and restart the members.
	MemberImageMismatch Reason = "MemberImageMismatch"
	// MutualTLS: clients and members authenticate each other with certificates.
	MutualTLS Reason = "MutualTLS"
	// NamespaceTooLarge: the objects in the namespace use more than its share of the operator's memory, so Quorate
	// reconciles nothing in it.
	// Next: Raise the operator's memory limit, or delete unneeded objects: docs/fleet.md. While the message still names
	// an object, add any annotation to that object, so that Quorate reads it again.
	NamespaceTooLarge Reason = "NamespaceTooLarge"
	// NoBackup: this cluster has no verified backup.
	// Next: Apply an EtcdBackupSchedule, or wait for the run that the message names.
	//
	// For a Job: the store has no backup with this name, or none that is old enough.
	// Next: Correct the name or the time.
	NoBackup Reason = "NoBackup"
	// PlaintextAllowed: port 2379 also serves clients without TLS. `status.plaintextClients` lists who uses that.
	// Next: Move those clients to TLS, and set spec.tls.plaintext to Never: docs/tls-settings.md#plaintext.
	PlaintextAllowed Reason = "PlaintextAllowed"
	// QuorumHealthy: a quorum of voters is healthy.
	QuorumHealthy Reason = "QuorumHealthy"
)
