package backupformat

// Reason is the cause of a failed backup operation. The member cannot import api/reason, which documents
// each value under the same name. A new one also needs an entry in backupplan.JobReason.
type Reason string

// ExitRefused is the exit code of a Job's process if a retry would fail in the same way.
const ExitRefused = 3

// IsPermanent reports whether every retry would fail in the same way until the user changes something.
func (r Reason) IsPermanent() bool {
	switch r {
	case AccessDenied, BadCredentials, UntrustedCertificate, WrongBucket, StoreFull, ReadOnly, BadLocation, StoreRefused, ProxyDenied, DeletionRefused,
		NotTrusted, NotArchived, CompetingTimelines, UnknownFormat, TooLarge, SourceRefused, DifferentClusters, UnsupportedEtcd, SnapshotRefused, BadKey:
		return true
	}
	return false
}

// IsPermanentForRestore is IsPermanent for a Job that reads a backup, and so cannot write a missing or damaged one again.
func (r Reason) IsPermanentForRestore() bool {
	return r.IsPermanent() || r.IsUnusableBackup() || r == NotFound
}

// IsOutage reports whether the store, or the service that grants access to it, may only be down for the moment.
func (r Reason) IsOutage() bool {
	return r == Unreachable || r == Interrupted || r == NoIdentity || r == Unknown
}

// IsUnusableBackup reports whether a restore has failed because the backup is missing, damaged or cannot be decrypted.
func (r Reason) IsUnusableBackup() bool {
	return r == NoBackup || r == Damaged || r == BrokenManifest || r == WrongKey
}

// Errors from a store.
const (
	NotFound             Reason = "NotFound"
	ObjectExists         Reason = "ObjectExists"
	AccessDenied         Reason = "AccessDenied"
	BadCredentials       Reason = "BadCredentials"
	NoIdentity           Reason = "NoIdentity"
	UntrustedCertificate Reason = "UntrustedCertificate"
	WrongBucket          Reason = "WrongBucket"
	StoreFull            Reason = "StoreFull"
	ReadOnly             Reason = "ReadOnly"
	Unreachable          Reason = "Unreachable"
	Interrupted          Reason = "Interrupted"
	BadLocation          Reason = "BadLocation"
	StoreRefused         Reason = "StoreRefused"
	ProxyDenied          Reason = "ProxyDenied"
	DeletionRefused      Reason = "DeletionRefused"
	Unknown              Reason = "Unknown"
)

// Problems with a snapshot or its keys.
const (
	Damaged  Reason = "Damaged"
	TooLarge Reason = "TooLarge"
	WrongKey Reason = "WrongKey"
	BadKey   Reason = "BadKey"
)

// Other failures of a Job.
const (
	NoQuorum             Reason = "NoQuorum"
	NoMember             Reason = "NoMember"
	KeysDiffer           Reason = "KeysDiffer"
	SnapshotFailed       Reason = "SnapshotFailed"
	WrongCluster         Reason = "WrongCluster"
	DifferentClusters    Reason = "DifferentClusters"
	UnsupportedEtcd      Reason = "UnsupportedEtcd"
	SourceRefused        Reason = "SourceRefused"
	NameTaken            Reason = "NameTaken"
	BrokenManifest       Reason = "BrokenManifest"
	UnknownFormat        Reason = "UnknownFormat"
	NoBackup             Reason = "NoBackup"
	CompetingTimelines   Reason = "CompetingTimelines"
	NotArchived          Reason = "NotArchived"
	NotTrusted           Reason = "NotTrusted"
	SnapshotRefused      Reason = "SnapshotRefused"
	SnapshotNotDelivered Reason = "SnapshotNotDelivered"
	DiskFailed           Reason = "DiskFailed"
	BadRequest           Reason = "BadRequest"
	TimedOut             Reason = "TimedOut"
	Failed               Reason = "Failed"
)

// Failures of the archiver.
const (
	ArchiveRefused  Reason = "ArchiveRefused"
	ArchiveDiverged Reason = "ArchiveDiverged"
	ClockSkew       Reason = "ClockSkew"
)
