package reason

// Errors that a Job gets from a store.
const (
	// NotFound: the store has no such object.
	NotFound Reason = "NotFound"
	// ObjectExists: the store already has an object with this name.
	ObjectExists Reason = "ObjectExists"
	// AccessDenied: the credentials are valid, but lack permission for this operation, or a policy of the bucket denies it.
	AccessDenied Reason = "AccessDenied"
	// BadCredentials: the store does not accept the credentials.
	BadCredentials Reason = "BadCredentials"
	// NoIdentity: the Secret has no credentials, and the Job's pod got no cloud identity.
	NoIdentity Reason = "NoIdentity"
	// UntrustedCertificate: the certificate of the store is not trusted, or is for another host.
	UntrustedCertificate Reason = "UntrustedCertificate"
	// WrongBucket: there is no such bucket, container or PVC, or it is in another region.
	WrongBucket Reason = "WrongBucket"
	// StoreFull: the store has no space or quota left.
	StoreFull Reason = "StoreFull"
	// ReadOnly: the store accepts no writes.
	ReadOnly Reason = "ReadOnly"
	// Unreachable: the store does not answer.
	Unreachable Reason = "Unreachable"
	// Interrupted: the store stopped answering, was too slow, or answered with an error that may be temporary.
	Interrupted Reason = "Interrupted"
	// BadLocation: the URL does not name a store, or a setting in its Secret is invalid.
	BadLocation Reason = "BadLocation"
	// StoreRefused: the store considers the request invalid, or does not implement it.
	StoreRefused Reason = "StoreRefused"
	// ProxyDenied: the proxy denies the connection to the store.
	ProxyDenied Reason = "ProxyDenied"
	// DeletionRefused: the store refuses to delete the backup, which is left unchanged.
	DeletionRefused Reason = "DeletionRefused"
	// ColdStorage: a backup or a segment that is needed is in an archival storage class, such as S3 Glacier or Azure Archive.
	ColdStorage Reason = "ColdStorage"
	// Unknown: the request failed for another reason.
	Unknown Reason = "Unknown"
)

// Problems that a Job finds with a snapshot or its keys.
const (
	// Damaged: the data in the store differs from the data that was written.
	Damaged Reason = "Damaged"
	// VerificationFailed: a trial restore of the new backup has failed, or could not show that it has the cluster's data.
	VerificationFailed Reason = "VerificationFailed"
	// TooLarge: a compressed snapshot file unpacks to more than 16 GiB.
	TooLarge Reason = "TooLarge"
	// WrongKey: none of the keys can decrypt the backup.
	WrongKey Reason = "WrongKey"
	// BadKey: a key in the Secret is invalid.
	BadKey Reason = "BadKey"
)

// Other failures of a Job.
const (
	// NoQuorum: the cluster has no quorum.
	NoQuorum Reason = "NoQuorum"
	// NoMember: no voter is available to take a snapshot from.
	NoMember Reason = "NoMember"
	// SnapshotFailed: the member ended the transfer of its database.
	SnapshotFailed Reason = "SnapshotFailed"
	// WrongCluster: the members that answer belong to another cluster.
	WrongCluster Reason = "WrongCluster"
	// DifferentClusters: the endpoints belong to more than one etcd cluster. Nothing was saved.
	DifferentClusters Reason = "DifferentClusters"
	// UnsupportedEtcd: the etcd is older than 3.4, or the release in spec.external.verifyWith cannot read its data. Nothing was saved.
	UnsupportedEtcd Reason = "UnsupportedEtcd"
	// SourceRefused: the Secret of an external etcd is invalid or does not allow the endpoints, or etcd rejects its user.
	SourceRefused Reason = "SourceRefused"
	// BrokenManifest: the manifest of the backup cannot be read.
	BrokenManifest Reason = "BrokenManifest"
	// UnknownFormat: the backup or snapshot file has a format that this release of Quorate cannot read. It is left unchanged in the store.
	UnknownFormat Reason = "UnknownFormat"
	// CompetingTimelines: the store has backups of several histories of the cluster, and none continues all others.
	CompetingTimelines Reason = "CompetingTimelines"
	// NotArchived: the requested time or revision is outside the archive, or the archive has a gap before its end.
	NotArchived Reason = "NotArchived"
	// NotTrusted: the backup is not the one that was recorded, or is not signed or encrypted as asked.
	NotTrusted Reason = "NotTrusted"
	// SnapshotRefused: a member cannot use the snapshot. Its etcd cannot read the data, or its volume is too small or unusable.
	SnapshotRefused Reason = "SnapshotRefused"
	// SnapshotNotDelivered: the snapshot did not reach a member, or the member was not ready for it.
	SnapshotNotDelivered Reason = "SnapshotNotDelivered"
	// DiskFailed: the Job's own volume cannot store the file.
	DiskFailed Reason = "DiskFailed"
	// BadRequest: the Job was started with invalid options.
	BadRequest Reason = "BadRequest"
	// TimedOut: the Job took too long.
	TimedOut Reason = "TimedOut"
)

// Failures of the archiver.
const (
	// ArchiveRefused: the members refuse the archiver's certificate. Their agent is older than the archive, or the certificate is not valid.
	ArchiveRefused Reason = "ArchiveRefused"
	// ArchiveDiverged: the archive has writes that the cluster lacks, so the volumes were reverted or copied. Nothing more is archived.
	ArchiveDiverged Reason = "ArchiveDiverged"
	// ClockSkew: the archiver's clock is more than 5 s from those of the members, or behind the archive. Writes are archived without their times.
	// Only a revision can name a moment of this period.
	ClockSkew Reason = "ClockSkew"
)

// Reasons of the operator's Events on a Job.
const (
	// Stopping: (Event only) Quorate stops a Job that has lost its owner, containers that keep its pod running, or pods that hold a deleted PVC.
	Stopping Reason = "Stopping"
	// FailedStop: (Event only) The remaining containers of a Job cannot be stopped.
	FailedStop Reason = "FailedStop"
)
