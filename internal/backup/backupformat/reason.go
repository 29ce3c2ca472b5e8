package backupformat

// Reason says why something did not become of a backup. The set is closed:
// conditions are made of it.
type Reason string

// ExitRefused is the exit code of a Job's process where another attempt would end the same.
const ExitRefused = 3

// Refused reports whether another attempt would meet the same, until a person changes something.
func (r Reason) Refused() bool { return r == NotTrusted || r == SeveralClusters }

// What stores say.
const (
	// NotFound: the store has no such object.
	// Next: Check spec.store and the name.
	NotFound Reason = "NotFound"
	// Exists: the store already has an object with this name.
	// Next: Make another EtcdBackup.
	Exists Reason = "Exists"
	// AccessDenied: the store knows the credentials, but they may not do this.
	// Next: Give them the right to read, write, list and delete below the prefix.
	AccessDenied Reason = "AccessDenied"
	// BadCredentials: the store does not accept the credentials, or there are none.
	// Next: Correct the Secret of spec.store.secretName.
	BadCredentials Reason = "BadCredentials"
	// UntrustedCertificate: the certificate of the store is not trusted, or is for another host.
	// Next: Put its authority into the key ca.crt of the Secret.
	UntrustedCertificate Reason = "UntrustedCertificate"
	// WrongBucket: there is no such bucket, container or PVC, or it is in another region.
	// Next: Correct spec.store.url or spec.store.region.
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
	// Interrupted: the store stopped answering, or was too slow.
	// Next: Make another EtcdBackup. If it repeats, check the network.
	Interrupted Reason = "Interrupted"
	// BadLocation: spec.store does not name a store.
	// Next: Correct the field that the message names.
	BadLocation Reason = "BadLocation"
	// Unknown: the store refused for another cause.
	// Next: Fix what the message names.
	Unknown Reason = "Unknown"
)

// What is wrong with a snapshot or its keys.
const (
	// Damaged: the data in the store is not what was written.
	// Next: Make another EtcdBackup, and find out what has changed the data.
	Damaged Reason = "Damaged"
	// WrongKey: none of the keys can decrypt the backup.
	// Next: Put the right key into the Secret, under identities.
	WrongKey Reason = "WrongKey"
	// BadKey: a key in the Secret is invalid.
	// Next: Correct the key that the message names.
	BadKey Reason = "BadKey"
)

// What Jobs say.
const (
	// NoQuorum: the cluster has no quorum.
	// Next: Wait for a quorum, or set spec.withoutQuorum.
	NoQuorum Reason = "NoQuorum"
	// NoMember: no voter answers that could be read.
	// Next: Check the members and the network to them.
	NoMember Reason = "NoMember"
	// KeysDiffer: the members have different data.
	// Next: See the condition Ready of the EtcdCluster.
	KeysDiffer Reason = "KeysDiffer"
	// SnapshotFailed: the member ended the transfer of its database.
	// Next: Make another EtcdBackup. If it repeats, read the member's log.
	SnapshotFailed Reason = "SnapshotFailed"
	// WrongCluster: the members that answer belong to another cluster.
	// Next: If a restore has replaced the data since the backup began, create another EtcdBackup. Otherwise check the volumes of the EtcdCluster.
	WrongCluster Reason = "WrongCluster"
	// NameTaken: the store already has another backup with this name.
	// Next: Use another name.
	NameTaken Reason = "NameTaken"
	// BrokenManifest: the manifest of the backup cannot be read.
	// Next: Use another backup.
	BrokenManifest Reason = "BrokenManifest"
	// NoBackup: the store has no backup with this name, or none that is old enough.
	// Next: Correct the name or the time.
	NoBackup Reason = "NoBackup"
	// SeveralClusters: the store has backups of several clusters with this name.
	// Next: Set clusterUID to one of those that the message lists.
	SeveralClusters Reason = "SeveralClusters"
	// NotTrusted: the backup is not the one that was recorded, or is not signed or encrypted as asked.
	// Next: Use another backup, and find out who wrote this one.
	NotTrusted Reason = "NotTrusted"
	// NotTaken: a member does not accept the snapshot.
	// Next: Fix what the message names.
	NotTaken Reason = "NotTaken"
	// DiskFailed: the Job's own volume cannot store the file.
	// Next: Free space on the node.
	DiskFailed Reason = "DiskFailed"
	// BadRequest: the Job was started with invalid options.
	// Next: Correct the field that the message names.
	BadRequest Reason = "BadRequest"
	// TimedOut: the Job took too long.
	// Next: Raise the deadline, or fix what made it slow.
	TimedOut Reason = "TimedOut"
	// Failed: the Job failed for another cause.
	// Next: Fix what the message names.
	Failed Reason = "Failed"
)
