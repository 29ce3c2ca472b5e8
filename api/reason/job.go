package reason

// Errors that a Job gets from a store.
const (
	// NotFound: the store has no such object.
	// Next: Check the EtcdBackupStore and the name.
	NotFound Reason = "NotFound"
	// ObjectExists: the store already has an object with this name.
	// Next: Create another EtcdBackup.
	ObjectExists Reason = "ObjectExists"
	// AccessDenied: the credentials are valid, but lack permission for this operation, or a policy of the bucket denies it.
	// Next: Grant them permission to read, write, list and delete below the prefix. If the bucket requires encryption, set server-side-encryption in the Secret.
	AccessDenied Reason = "AccessDenied"
	// BadCredentials: the store does not accept the credentials.
	// Next: Correct the Secret of the EtcdBackupStore.
	BadCredentials Reason = "BadCredentials"
	// NoIdentity: the Secret has no credentials, and the Job's pod got no cloud identity.
	// Next: Add credentials to the Secret, or give the Job's ServiceAccount a cloud identity.
	NoIdentity Reason = "NoIdentity"
	// UntrustedCertificate: the certificate of the store is not trusted, or is for another host.
	// Next: Put its CA certificate into the key ca.crt of the Secret.
	UntrustedCertificate Reason = "UntrustedCertificate"
	// WrongBucket: there is no such bucket, container or PVC, or it is in another region.
	// Next: Create it, or correct spec.region of the EtcdBackupStore. For another URL, create a new EtcdBackupStore.
	WrongBucket Reason = "WrongBucket"
	// StoreFull: the store has no space or quota left.
	// Next: Free space, or raise the quota.
	StoreFull Reason = "StoreFull"
	// ReadOnly: the store accepts no writes.
	// Next: Make it writable, or use another one.
	ReadOnly Reason = "ReadOnly"
	// Unreachable: the store does not answer.
	// Next: Check the key endpoint of the Secret, and the network from the pods to the store.
	Unreachable Reason = "Unreachable"
	// Interrupted: the store stopped answering, was too slow, or answered with an error that may be temporary.
	// Next: Create another EtcdBackup. If it repeats, check the network and the log of the store.
	Interrupted Reason = "Interrupted"
	// BadLocation: the URL does not name a store, or a setting in its Secret is invalid.
	// Next: Correct the field or key that the message names.
	BadLocation Reason = "BadLocation"
	// StoreRefused: the store considers the request invalid, or does not implement it.
	// Next: Read the store's explanation in the message, and correct the bucket's settings or the Secret.
	StoreRefused Reason = "StoreRefused"
	// ProxyDenied: the proxy denies the connection to the store.
	// Next: Allow the store in the proxy. Or, in the Secret, set the proxy's URL with user and password, or list the store's host under no-proxy.
	ProxyDenied Reason = "ProxyDenied"
	// DeletionRefused: the store refuses to delete the backup, which is left unchanged.
	// Next: Wait until its object lock ends, or grant permission to delete.
	DeletionRefused Reason = "DeletionRefused"
	// ColdStorage: a backup or a segment that is needed is in an archival storage class, such as S3 Glacier or Azure Archive.
	// Next: Restore or rehydrate the object in the store. Limit the lifecycle rule to backups that no recovery needs.
	ColdStorage Reason = "ColdStorage"
	// Unknown: the request failed for another reason.
	// Next: Fix the cause that the message names.
	Unknown Reason = "Unknown"
)

// Problems that a Job finds with a snapshot or its keys.
const (
	// Damaged: the data in the store differs from the data that was written.
	// Next: Create another EtcdBackup, and find out what has changed the data.
	Damaged Reason = "Damaged"
	// VerificationFailed: a trial restore of the new backup has failed, or could not show that it has the cluster's data.
	// Next: Create another EtcdBackup. If it repeats, fix the cause that the message names.
	VerificationFailed Reason = "VerificationFailed"
	// TooLarge: a compressed snapshot file unpacks to more than 16 GiB.
	// Next: Unpack it yourself, and use the plain snapshot.
	TooLarge Reason = "TooLarge"
	// WrongKey: none of the keys can decrypt the backup.
	// Next: Put the right key into the Secret, under identities.
	WrongKey Reason = "WrongKey"
	// BadKey: a key in the Secret is invalid.
	// Next: Correct the key that the message names.
	BadKey Reason = "BadKey"
)

// Other failures of a Job.
const (
	// NoQuorum: the cluster has no quorum.
	// Next: Wait for a quorum, or set spec.withoutQuorum in a new EtcdBackup.
	NoQuorum Reason = "NoQuorum"
	// NoMember: no voter is available to take a snapshot from.
	// Next: Check the members and the network to them.
	NoMember Reason = "NoMember"
	// SnapshotFailed: the member ended the transfer of its database.
	// Next: Create another EtcdBackup. If it repeats, read the member's log.
	SnapshotFailed Reason = "SnapshotFailed"
	// WrongCluster: the members that answer belong to another cluster.
	// Next: If a restore has replaced the data since the backup began, create another EtcdBackup. Otherwise check the volumes of the EtcdCluster.
	WrongCluster Reason = "WrongCluster"
	// DifferentClusters: the endpoints belong to more than one etcd cluster. Nothing was saved.
	// Next: List only the members of one cluster in spec.external.endpoints.
	DifferentClusters Reason = "DifferentClusters"
	// UnsupportedEtcd: the etcd is older than 3.4, or the release in spec.external.verifyWith cannot read its data. Nothing was saved.
	// Next: Upgrade that etcd, or correct spec.external.verifyWith in the schedule or a new EtcdBackup.
	UnsupportedEtcd Reason = "UnsupportedEtcd"
	// SourceRefused: the Secret of an external etcd is invalid or does not allow the endpoints, or etcd rejects its user.
	// Next: Correct the Secret of spec.external.secretName. With etcd's authentication, its user needs the role root.
	SourceRefused Reason = "SourceRefused"
	// BrokenManifest: the manifest of the backup cannot be read.
	// Next: Use another backup.
	BrokenManifest Reason = "BrokenManifest"
	// UnknownFormat: the backup or snapshot file has a format that this release of Quorate cannot read. It is left unchanged in the store.
	// Next: Upgrade Quorate to the release that wrote the backup, or a later one. Unpack a file that is not plain, gzip, zstd or a zip of one file.
	UnknownFormat Reason = "UnknownFormat"
	// CompetingTimelines: the store has backups of several histories of the cluster, and none continues all others.
	// Next: Choose one, and set exclude as the message shows: docs/disaster-recovery.md.
	CompetingTimelines Reason = "CompetingTimelines"
	// NotArchived: the requested time or revision is outside the archive, or the archive has a gap before its end.
	// Next: Choose one of the moments that the message names, or set exclude as it shows.
	NotArchived Reason = "NotArchived"
	// NotTrusted: the backup is not the one that was recorded, or is not signed or encrypted as asked.
	// Next: Use another backup, and find out who wrote this one.
	NotTrusted Reason = "NotTrusted"
	// SnapshotRefused: a member cannot use the snapshot. Its etcd cannot read the data, or its volume is too small or unusable.
	// Next: Follow the message, which names the version or the size that is needed.
	SnapshotRefused Reason = "SnapshotRefused"
	// SnapshotNotDelivered: the snapshot did not reach a member, or the member was not ready for it.
	// Next: Fix the cause that the message names.
	SnapshotNotDelivered Reason = "SnapshotNotDelivered"
	// DiskFailed: the Job's own volume cannot store the file.
	// Next: Free space on the node.
	DiskFailed Reason = "DiskFailed"
	// BadRequest: the Job was started with invalid options.
	// Next: Correct the field that the message names.
	BadRequest Reason = "BadRequest"
	// TimedOut: the Job took too long.
	// Next: Raise the timeout, or fix the cause of the delay.
	TimedOut Reason = "TimedOut"
)

// Failures of the archiver.
const (
	// ArchiveRefused: the members refuse the archiver's certificate. Their agent is older than the archive, or the certificate is not valid.
	// Next: Update the members to the image of this release of Quorate. If they have it, check the certificates of the EtcdCluster.
	ArchiveRefused Reason = "ArchiveRefused"
	// ArchiveDiverged: the archive has writes that the cluster lacks, so the volumes were reverted or copied. Nothing more is archived.
	// Next: Begin a new timeline with an EtcdRestore: from the store to get those writes back, or from a new backup to keep the current data.
	ArchiveDiverged Reason = "ArchiveDiverged"
	// ClockSkew: the archiver's clock is more than 5 s from those of the members, or behind the archive. Writes are archived without their times.
	// Next: Synchronize the clocks of the nodes. To restore a moment of this period, name its revision.
	ClockSkew Reason = "ClockSkew"
)

// Reasons of the operator's Events on a Job.
const (
	// Stopping: (Event only) Quorate stops a Job that has lost its owner, containers that keep its pod running, or pods that hold a deleted PVC.
	Stopping Reason = "Stopping"
	// FailedStop: (Event only) The remaining containers of a Job cannot be stopped.
	// Next: Fix the cause that the message names.
	FailedStop Reason = "FailedStop"
)
