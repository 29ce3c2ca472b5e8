package reason

// Reasons for a decision about an EtcdCluster. The conditions Ready, Progressing and Stalled carry them.
const (
	// Steady: the cluster matches its spec.
	Steady Reason = "Steady"
	// Deleting: the EtcdCluster is being deleted. Quorate makes no further changes. Volumes are kept, unless
	// spec.storage.whenDeleted is Delete.
	Deleting Reason = "Deleting"
	// Paused: spec.paused is true, so Quorate changes nothing.
	Paused Reason = "Paused"
	// AcquiringOwnership: the operator records that it manages this cluster.
	AcquiringOwnership Reason = "AcquiringOwnership"
	// OtherOperator: (Event only) Another operator manages this cluster. The annotation etcd.quorate.dev/operator hands it over.
	OtherOperator Reason = "OtherOperator"
	// VersionUnsupported: this release of Quorate cannot run spec.version.
	VersionUnsupported Reason = "VersionUnsupported"
	// NameTaken: an object with a name that the cluster needs has another owner. Quorate never changes it.
	//
	// For a Job: the store already has another backup with this name.
	NameTaken Reason = "NameTaken"
	// WaitingForGarbageCollection: objects or PVCs of a deleted cluster with this name still exist.
	WaitingForGarbageCollection Reason = "WaitingForGarbageCollection"
	// CertificateAuthorityLost: the key of a certificate authority is missing or was replaced. Existing certificates stay
	// valid, but cannot be renewed.
	CertificateAuthorityLost Reason = "CertificateAuthorityLost"
	// CertificateAuthorityUnusable: the cluster has not formed, and the Secret of a certificate authority exists but cannot
	// sign. Quorate does not change it.
	CertificateAuthorityUnusable Reason = "CertificateAuthorityUnusable"
	// IssuingCertificates: certificates are being issued or renewed, or the kubelet has not updated them in the pods
	// yet.
	IssuingCertificates Reason = "IssuingCertificates"
	// SecretInvalid: a Secret lacks a key, or its content is unreadable, expired or issued for other names. Members
	// keep their current certificates.
	//
	// For an EtcdBackup: a Secret or ServiceAccount that the backup needs is missing or invalid.
	//
	// For an EtcdBackupSchedule: a Secret or ServiceAccount that the store needs is missing or invalid.
	//
	// For an EtcdUser: its Secret has a password that etcd cannot use. Quorate does not replace it.
	SecretInvalid Reason = "SecretInvalid"
	// AuthorityChanged: a Secret has a certificate from a CA that the running members do not trust. The certificate is
	// not used.
	AuthorityChanged Reason = "AuthorityChanged"
	// CertificateNotIssued: cert-manager has not issued the certificate requested from spec.tls.issuerRef. Running
	// members keep their current certificates.
	CertificateNotIssued Reason = "CertificateNotIssued"
	// CertManagerMissing: spec.tls.issuerRef is set, but cert-manager is not installed.
	CertManagerMissing Reason = "CertManagerMissing"
	// Creating: the StatefulSet, Services, PodDisruptionBudget and NetworkPolicy are being created.
	Creating Reason = "Creating"
	// UpdatingObjects: the cluster's Kubernetes objects are being updated, because the spec or the membership has changed.
	UpdatingObjects Reason = "UpdatingObjects"
	// Repairing: an object of the cluster was changed or deleted, and is being restored.
	// If this repeats, another controller or a user keeps changing the object.
	Repairing Reason = "Repairing"
	// RecreatingPods: pods that have an outdated spec and run no voter are being recreated.
	RecreatingPods Reason = "RecreatingPods"
	// CheckingData: a member found its data lost or corrupt. Its pod restarts to check again, before the data
	// counts as lost.
	CheckingData Reason = "CheckingData"
	// PodsStarting: pods are starting.
	PodsStarting Reason = "PodsStarting"
	// Forming: the members of a new cluster are starting and electing a leader.
	Forming Reason = "Forming"
	// Formed: the cluster has a quorum for the first time, or again after a restore.
	Formed Reason = "Formed"
	// Restoring: the data of a backup is being copied to the members.
	Restoring Reason = "Restoring"
	// RestoreFailed: a backup cannot be restored: it is damaged, cannot be decrypted or read, competes with
	// another timeline, or does not fit on the volumes. The current data was not changed.
	RestoreFailed Reason = "RestoreFailed"
	// NoBackupFound: a new cluster does not start, because its store has no backup of it. That is expected on the first day.
	// After a disaster, it means that the store's URL or the cluster's name is wrong.
	NoBackupFound Reason = "NoBackupFound"
	// OrphanedBackupsFound: a new cluster does not start empty, because its store has backups with its name in a namespace
	// that has no such cluster. They may be its data from before a disaster.
	OrphanedBackupsFound Reason = "OrphanedBackupsFound"
	// BackupMissing: the EtcdBackup to restore does not exist, or is not complete. On BackupHealthy: the last
	// verified backup is missing in the store, or damaged.
	BackupMissing Reason = "BackupMissing"
	// Moving: the cluster takes over the data of another etcd. It accepts no writes until that etcd has stopped.
	Moving Reason = "Moving"
	// MoveFailed: the etcd in spec.bootstrap.from cannot be copied, or its data does not fit this cluster.
	MoveFailed Reason = "MoveFailed"
	// MovedAway: a move to another cluster has stopped the writes of this one. It serves only reads.
	MovedAway Reason = "MovedAway"
	// MoveFenced: a restore or a recovery does not begin, because a move has stopped the cluster's writes, and both of its sides would accept them.
	MoveFenced Reason = "MoveFenced"
	// AskingStore: after a cold start, a Job asks the store whether it has newer data than the members.
	AskingStore Reason = "AskingStore"
	// VerifyingBackup: a Job verifies the backup before the cluster is stopped to restore it. The cluster keeps
	// serving.
	VerifyingBackup Reason = "VerifyingBackup"
	// StoppingForRestore: an EtcdRestore replaces the cluster's data. All members stop for it. Deleting the EtcdRestore rolls it back.
	StoppingForRestore Reason = "StoppingForRestore"
	// RollingBackRestore: an EtcdRestore was deleted, or is no longer needed. The cluster returns to its previous data.
	RollingBackRestore Reason = "RollingBackRestore"
	// RecoveringFromSurvivor: quorum is permanently lost, and the cluster is being recovered from one member.
	RecoveringFromSurvivor Reason = "RecoveringFromSurvivor"
	// VolumesSuperseded: a restore has replaced these volumes, but its record or the new volumes no longer exist.
	// Quorate does not start an empty cluster instead.
	VolumesSuperseded Reason = "VolumesSuperseded"
	// DeletingOldVolumes: the volumes from before a restore are being deleted, because their retention period has expired.
	DeletingOldVolumes Reason = "DeletingOldVolumes"
	// RetryingBootstrap: the bootstrap of a new cluster failed before there was a quorum. Its volumes are wiped, and
	// it starts again. No client was ever served from them.
	RetryingBootstrap Reason = "RetryingBootstrap"
	// VolumeMismatch: volumes of different clusters are attached to this one, or may be. Quorate changes nothing.
	VolumeMismatch Reason = "VolumeMismatch"
	// VolumesCopied: the volumes are copies. Copies of the cluster's own volumes start a new timeline, unless there is newer data,
	// or they may be the migration of a hibernated cluster.
	// On copies of another cluster's volumes, as in a namespace that was restored under another name, the members do not start:
	// they would join that cluster.
	VolumesCopied Reason = "VolumesCopied"
	// CheckingColdStart: members have started again without a quorum. They neither vote nor serve until Quorate has checked their volumes.
	CheckingColdStart Reason = "CheckingColdStart"
	// Superseded: a later timeline has taken the place of the one on the volumes, after a failover, a move or a restore.
	// The cluster serves no client, unless it was already serving when Quorate found that.
	Superseded Reason = "Superseded"
	// VolumesRetained: a new EtcdCluster has found the data of an earlier one on its PVCs, and spec.bootstrap.restore names a
	// backup or a moment. The cluster serves no client until you choose between the two, unless its pods were already serving.
	VolumesRetained Reason = "VolumesRetained"
	// MarkingVolumes: the PVCs are being annotated with the cluster's ID, before clients are served. Or their owner is
	// changed, as spec.storage.whenDeleted asks.
	MarkingVolumes Reason = "MarkingVolumes"
	// QuorumLost: too few members run to elect a leader. Reads and writes fail.
	//
	// For an EtcdBackup: the cluster has no quorum, so a backup could lack acknowledged writes.
	QuorumLost Reason = "QuorumLost"
	// LogCrashesEtcd: the cluster has no quorum, because etcd panics whenever it applies an entry of its log.
	LogCrashesEtcd Reason = "LogCrashesEtcd"
	// MembersUnreachable: the operator cannot reach enough members to see a quorum. Clients may still be served.
	MembersUnreachable Reason = "MembersUnreachable"
	// EtcdRefusesOperator: etcd's own authentication is enabled and has no user for the operator. Quorate cannot
	// manage the cluster.
	EtcdRefusesOperator Reason = "EtcdRefusesOperator"
	// MemberLost: a member has lost its data and cannot be replaced yet, because the other members do not form a safe
	// quorum or there is no other member. Or the PVCs of a new cluster were deleted before it served clients.
	MemberLost Reason = "MemberLost"
	// MemberNotReady: etcd answers, but a member is not healthy. However long that lasts, its data
	// does not count as lost.
	MemberNotReady Reason = "MemberNotReady"
	// MemberStuck: a member knows a leader, but has applied nothing for 30 seconds although the cluster is ahead of it.
	// It gets no clients. Its data does not count as lost.
	MemberStuck Reason = "MemberStuck"
	// MemberCannotStart: a member does not start etcd on its volume. The table "Why a member does not start" lists the causes.
	MemberCannotStart Reason = "MemberCannotStart"
	// RollingOut: the spec has changed or a restart was requested, and the members restart one by one, the leader last.
	RollingOut Reason = "RollingOut"
	// RolloutQueued: the members must restart, and the operator already runs as many rollouts as --max-concurrent-rollouts allows.
	RolloutQueued Reason = "RolloutQueued"
	// BadConfig: etcd does not accept the new settings, or the defragmentation schedule is invalid. Members keep running with the old settings.
	//
	// For a member: etcd does not accept its settings.
	BadConfig Reason = "BadConfig"
	// IncompatibleVersion: a member cannot be prepared for the next etcd version, or etcd cannot read the data of the
	// backup. Nothing restarts.
	IncompatibleVersion Reason = "IncompatibleVersion"
	// UpdatingPods: labels, annotations or resources of running pods are being updated without a restart.
	UpdatingPods Reason = "UpdatingPods"
	// AwaitingApproval: a member must restart, and spec.update.mode is Supervised.
	AwaitingApproval Reason = "AwaitingApproval"
	// Hibernating: spec.hibernated is true. Writes are stopped, the last ones are archived, and the pods stop.
	Hibernating Reason = "Hibernating"
	// Hibernated: spec.hibernated is true, and all pods are stopped. Volumes and certificates are kept.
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
	ExpandingVolumes Reason = "ExpandingVolumes"
	// VolumeNotExpandable: spec.storage.size was raised, but the StorageClass does not allow volumes to expand.
	VolumeNotExpandable Reason = "VolumeNotExpandable"
	// UnknownMember: etcd lists a member that is not a pod of this cluster. While it is listed, no member is added or
	// removed.
	UnknownMember Reason = "UnknownMember"
	// WrongPeerURL: the peer URL of a member was changed and no longer matches its pod. Until it is corrected, no
	// member is added, removed or restarted.
	WrongPeerURL Reason = "WrongPeerURL"
	// DeletingStaleClaim: the PVC of a removed member is being deleted, so that nothing starts on its old data.
	// If the PVC stays, a pod or a finalizer holds it.
	DeletingStaleClaim Reason = "DeletingStaleClaim"
	// RotatingCertificateAuthorities: the certificate authorities are being replaced.
	// Clients must load their Secret again before the time that the condition CertificatesValid names.
	RotatingCertificateAuthorities Reason = "RotatingCertificateAuthorities"
	// NodeCordoned: the leader's node is cordoned. Leadership moves to a member on another node before the node
	// is drained.
	NodeCordoned Reason = "NodeCordoned"
	// VolumeOnCordonedNode: a member cannot start, because its local volume is on a cordoned node. The message says when
	// it is replaced on another node. Stalled is True if that does not happen automatically.
	VolumeOnCordonedNode Reason = "VolumeOnCordonedNode"
	// DiskSlow: the leader's disk stays much slower than those of other members. Leadership moves to one of them.
	DiskSlow Reason = "DiskSlow"
	// ReconnectingClients: the clients of a member are asked to reconnect, so that they present their renewed certificates.
	ReconnectingClients Reason = "ReconnectingClients"
	// Compacting: the older part of the history of keys is being deleted, before it fills the database.
	Compacting Reason = "Compacting"
	// DatabaseNearlyFull: data that Quorate cannot compact takes more than 70 percent of the quota. etcd still accepts writes.
	DatabaseNearlyFull Reason = "DatabaseNearlyFull"
	// NoSpace: the database has reached its quota, and etcd rejects all writes.
	NoSpace Reason = "NoSpace"
	// VolumeNearlyFull: the volume of a member is nearly full, and all members reject large writes.
	VolumeNearlyFull Reason = "VolumeNearlyFull"
	// KeysDiffer: the data of one member differs from that of the other members, probably because of disk corruption.
	// Clients may read wrong values from it, so Ready is False. The member is replaced if a second comparison, ten
	// seconds later, has the same result.
	//
	// For a Job: the members have different data.
	KeysDiffer Reason = "KeysDiffer"
	// WentBackInTime: the cluster has older data than it had, probably because volumes were reverted to older
	// copies. It serves no client, unless it was already serving when Quorate found that. It then uses revisions a second time.
	WentBackInTime Reason = "WentBackInTime"
	// MemberDiverged: one member reports committed writes that the others have overwritten. Either the cluster went back
	// in time while the operator was not watching, or the report is false.
	MemberDiverged Reason = "MemberDiverged"
	// ComparingKeys: the members hash their data to compare it, once a day. Clients are served meanwhile.
	ComparingKeys Reason = "ComparingKeys"
	// Defragmenting: free space in the database is being reclaimed, one member at a time.
	// If Stalled is True, one member failed or took too long.
	Defragmenting Reason = "Defragmenting"
	// MaintenanceRequested: Quorate carries out or answers a request to defragment or to move leadership. The result
	// is in status.request.
	MaintenanceRequested Reason = "MaintenanceRequested"
	// Unschedulable: no node can run the pod of a member. Stalled is True after five minutes, or at once if a restart waits for it.
	Unschedulable Reason = "Unschedulable"
	// QuotaExceeded: a ResourceQuota forbids a pod, a PVC or another object.
	QuotaExceeded Reason = "QuotaExceeded"
	// CheckingAdmission: no member is stopped until the API server answers the dry run of its next pod.
	CheckingAdmission Reason = "CheckingAdmission"
	// Forbidden: the API server denies a request of the operator. The message lists the work that this blocks.
	Forbidden Reason = "Forbidden"
	// ImagePullFailed: the image of a member cannot be pulled.
	ImagePullFailed Reason = "ImagePullFailed"
	// NoStorageClass: there is no default StorageClass, or the named one does not exist.
	NoStorageClass Reason = "NoStorageClass"
	// VolumePending: a PVC does not bind.
	VolumePending Reason = "VolumePending"
	// PodRejected: the API server or an admission webhook rejects the pod, or has rejected the next one in a dry run.
	PodRejected Reason = "PodRejected"
	// PodCrashLooping: the container of a member is crash-looping.
	PodCrashLooping Reason = "PodCrashLooping"
	// SidecarFailed: a container that was injected into a member's pod does not run, or keeps the member from starting.
	SidecarFailed Reason = "SidecarFailed"
	// MountFailed: a volume, a Secret or the network of a pod cannot be set up on its node.
	MountFailed Reason = "MountFailed"
	// NodeNotReady: the node of a member is not ready or was deleted. The member's data does not count as lost.
	NodeNotReady Reason = "NodeNotReady"
	// Overridden: an admission policy or another controller overrides a value that Quorate depends on. Running members keep serving.
	Overridden Reason = "Overridden"
	// NoProgress: Quorate has waited for five minutes without any progress, or longer for a large database. It keeps waiting.
	NoProgress Reason = "NoProgress"
	// ActionFailed: a step failed, and is being retried.
	ActionFailed Reason = "ActionFailed"
)

// Reasons that do not come from a decision.
const (
	// SelectorMatchesNoMember: a spread constraint or an anti-affinity term in spec.podTemplate does not select the members. It replaces no default.
	SelectorMatchesNoMember Reason = "SelectorMatchesNoMember"
	// OldNamesBroken: the StatefulSet that this cluster has replaced runs again, or one of its Services no longer leads to this cluster.
	OldNamesBroken Reason = "OldNamesBroken"
	// BackupBlocked: a schedule cannot make backups, or an EtcdBackup cannot start.
	BackupBlocked Reason = "BackupBlocked"
	// BackupFailed: the last EtcdBackup failed. The message shows why, and names the last verified one.
	BackupFailed Reason = "BackupFailed"
	// BackupOverdue: a schedule has missed two runs, or no schedule creates backups and the last one is a week
	// old.
	BackupOverdue Reason = "BackupOverdue"
	// FormerBackupsFound: the store has backups of another cluster with this name, whose data this cluster does not have.
	FormerBackupsFound Reason = "FormerBackupsFound"
	// RecoveryBroken: after a disaster, spec.bootstrap would not restore the newest backup of this cluster.
	RecoveryBroken Reason = "RecoveryBroken"
	// CheckingRecovery: there is a verified backup, and it is not known yet whether a recovery would restore it, as after
	// a change of spec.bootstrap, the store or its keys.
	CheckingRecovery Reason = "CheckingRecovery"
	// DescendantFound: another cluster was restored from this one, and writes backups to the same store under the same name.
	DescendantFound Reason = "DescendantFound"
	// BackupRecent: the last backup is verified and recent.
	BackupRecent Reason = "BackupRecent"
	// CertificatesValid: all certificates are valid. The message shows when the first one expires.
	CertificatesValid Reason = "CertificatesValid"
	// ClientCertificateNotRenewed: a client still presents a certificate that is past its renewal. After the expiry, it fails
	// at its next reconnect, such as in a rollout.
	ClientCertificateNotRenewed Reason = "ClientCertificateNotRenewed"
	// ClientCertificatesOptional: all connections use TLS. Clients authenticate with a certificate, or with a password alone.
	ClientCertificatesOptional Reason = "ClientCertificatesOptional"
	// ArchiveStarting: there is a verified backup, and the archive is starting or waits for its base.
	// The condition Archiving of the EtcdBackupSchedule has the details.
	ArchiveStarting Reason = "ArchiveStarting"
	// ArchiveBroken: the writes since the last backup are not archived, or cannot be restored.
	ArchiveBroken Reason = "ArchiveBroken"
	// DrillFailed: there is a recent verified backup, but the last drill failed to restore it.
	//
	// For an EtcdBackupSchedule: the last drill could not restore a cluster.
	DrillFailed Reason = "DrillFailed"
	// KnownVulnerabilities: members run a release of etcd with known vulnerabilities.
	KnownVulnerabilities Reason = "KnownVulnerabilities"
	// EncryptionNotChosen: a bucket for this cluster's backups has neither spec.encryption nor spec.unencrypted.
	//
	// For a Job: the store has neither spec.encryption nor spec.unencrypted, and has no backup yet, or its newest one is encrypted.
	EncryptionNotChosen Reason = "EncryptionNotChosen"
	// AgentsCurrent: the members run the operator's member image, or will start with it.
	AgentsCurrent Reason = "AgentsCurrent"
	// AgentOutdated: members still run an earlier member image, and lack the fixes of the operator's.
	AgentOutdated Reason = "AgentOutdated"
	// AgentTooOld: an agent is older than the operator's previous minor release, so operations may fail.
	AgentTooOld Reason = "AgentTooOld"
	// AgentNewer: an agent is newer than the operator, as after a rollback.
	AgentNewer Reason = "AgentNewer"
	// MemberImagePending: the operator has another member image, which is not validated for this cluster yet.
	MemberImagePending Reason = "MemberImagePending"
	// MemberImageUnusable: the operator's member image cannot be pulled, does not run, or rejects the settings or the
	// volumes. The cluster keeps its image, and all operations continue.
	MemberImageUnusable Reason = "MemberImageUnusable"
	// MemberImageMismatch: the operator's member image contains the agent of another release.
	MemberImageMismatch Reason = "MemberImageMismatch"
	// MutualTLS: clients and members authenticate each other with certificates.
	MutualTLS Reason = "MutualTLS"
	// NamespaceTooLarge: the objects in the namespace use more than its share of the operator's memory, so Quorate
	// reconciles nothing in it.
	NamespaceTooLarge Reason = "NamespaceTooLarge"
	// NoBackup: this cluster has no verified backup.
	//
	// For a Job: the store has no backup with this name, or none that is old enough.
	NoBackup Reason = "NoBackup"
	// PlaintextAllowed: port 2379 also serves clients without TLS. `status.plaintextClients` lists who uses that.
	PlaintextAllowed Reason = "PlaintextAllowed"
	// QuorumHealthy: a quorum of voters is healthy.
	QuorumHealthy Reason = "QuorumHealthy"
)
