package backupformat

import "slices"

// Reason is the cause of a failed backup operation. api/reason documents each value under the same name.
// This package cannot import it, because the member is built without the api module (docs/decisions/0007-build-and-tests.md#the-api-module).
type Reason string

// ExitRefused is the exit code of a Job's process if a retry would fail in the same way.
const ExitRefused = 3

// isPermanent has an entry for each reason that is declared below.
var isPermanent = map[Reason]bool{}

func declarePermanent(r Reason) Reason { isPermanent[r] = true; return r }
func declareRetryable(r Reason) Reason { isPermanent[r] = false; return r }

// IsKnown reports whether r is declared here. The operator accepts no other reason from a Job.
func (r Reason) IsKnown() bool {
	_, isKnown := isPermanent[r]
	return isKnown
}

// IsPermanent reports whether every retry would fail in the same way until the user changes something.
func (r Reason) IsPermanent() bool { return isPermanent[r] }

// IsPermanentForRestore is IsPermanent for a Job that reads a backup, and so cannot write a missing or damaged one again.
func (r Reason) IsPermanentForRestore() bool {
	return r.IsPermanent() || r.IsUnusableBackup() || r == NotFound
}

// IsOutage reports whether the store, or the service that grants access to it, may only be down for the moment.
func (r Reason) IsOutage() bool {
	return r == Unreachable || r == Interrupted || r == NoIdentity || r == Unknown
}

// IsStoreFailure reports whether the store refuses requests, cannot be reached, or may not be written with its settings.
func (r Reason) IsStoreFailure() bool {
	return slices.Contains([]Reason{
		AccessDenied, BadCredentials, NoIdentity, UntrustedCertificate, WrongBucket, StoreFull, ReadOnly,
		Unreachable, Interrupted, BadLocation, StoreRefused, ProxyDenied, EncryptionNotChosen,
	}, r)
}

// IsUnusableBackup reports whether a restore has failed because the backup is missing, damaged, in cold storage or cannot be decrypted.
func (r Reason) IsUnusableBackup() bool {
	return r == NoBackup || r == Damaged || r == BrokenManifest || r == WrongKey || r == ColdStorage
}

// Errors from a store.
var (
	NotFound             = declareRetryable("NotFound")
	ObjectExists         = declareRetryable("ObjectExists")
	AccessDenied         = declarePermanent("AccessDenied")
	BadCredentials       = declarePermanent("BadCredentials")
	NoIdentity           = declareRetryable("NoIdentity")
	UntrustedCertificate = declarePermanent("UntrustedCertificate")
	WrongBucket          = declarePermanent("WrongBucket")
	StoreFull            = declarePermanent("StoreFull")
	ReadOnly             = declarePermanent("ReadOnly")
	Unreachable          = declareRetryable("Unreachable")
	Interrupted          = declareRetryable("Interrupted")
	BadLocation          = declarePermanent("BadLocation")
	StoreRefused         = declarePermanent("StoreRefused")
	ProxyDenied          = declarePermanent("ProxyDenied")
	DeletionRefused      = declarePermanent("DeletionRefused")
	ColdStorage          = declarePermanent("ColdStorage")
	Unknown              = declareRetryable("Unknown")
)

// Problems with a snapshot or its keys.
var (
	Damaged  = declareRetryable("Damaged")
	TooLarge = declarePermanent("TooLarge")
	WrongKey = declareRetryable("WrongKey")
	BadKey   = declarePermanent("BadKey")

	EncryptionNotChosen = declarePermanent("EncryptionNotChosen")
)

// Other failures of a Job.
var (
	NoQuorum             = declareRetryable("NoQuorum")
	NoMember             = declareRetryable("NoMember")
	KeysDiffer           = declareRetryable("KeysDiffer")
	SnapshotFailed       = declareRetryable("SnapshotFailed")
	WrongCluster         = declareRetryable("WrongCluster")
	DifferentClusters    = declarePermanent("DifferentClusters")
	UnsupportedEtcd      = declarePermanent("UnsupportedEtcd")
	SourceRefused        = declarePermanent("SourceRefused")
	NameTaken            = declareRetryable("NameTaken")
	BrokenManifest       = declareRetryable("BrokenManifest")
	UnknownFormat        = declarePermanent("UnknownFormat")
	NoBackup             = declareRetryable("NoBackup")
	CompetingTimelines   = declarePermanent("CompetingTimelines")
	NotArchived          = declarePermanent("NotArchived")
	NotTrusted           = declarePermanent("NotTrusted")
	SnapshotRefused      = declarePermanent("SnapshotRefused")
	SnapshotNotDelivered = declareRetryable("SnapshotNotDelivered")
	DiskFailed           = declareRetryable("DiskFailed")
	BadRequest           = declareRetryable("BadRequest")
	TimedOut             = declareRetryable("TimedOut")
	Failed               = declareRetryable("Failed")
)

// Failures of the archiver.
var (
	ArchiveRefused  = declareRetryable("ArchiveRefused")
	ArchiveDiverged = declareRetryable("ArchiveDiverged")
	ClockSkew       = declareRetryable("ClockSkew")
)
