package backupplan

import (
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// jobReasons are the reasons that a Job reports under their own names.
var jobReasons = []reason.Reason{
	reason.AccessDenied, reason.ArchiveDiverged, reason.ArchiveRefused, reason.BadCredentials, reason.BadKey, reason.BadLocation,
	reason.BadRequest, reason.BrokenManifest, reason.ClockSkew, reason.CompetingTimelines, reason.Damaged, reason.DeletionRefused,
	reason.DifferentClusters, reason.DiskFailed, reason.Failed, reason.Interrupted, reason.KeysDiffer, reason.NameTaken, reason.NoBackup,
	reason.NoIdentity, reason.NoMember, reason.NoQuorum, reason.NotArchived, reason.NotFound, reason.NotTrusted, reason.ObjectExists,
	reason.ProxyDenied, reason.ReadOnly, reason.SnapshotFailed, reason.SnapshotNotDelivered, reason.SnapshotRefused, reason.SourceRefused,
	reason.StoreFull, reason.StoreRefused, reason.TimedOut, reason.TooLarge, reason.Unknown, reason.UnknownFormat, reason.Unreachable,
	reason.UnsupportedEtcd, reason.UntrustedCertificate, reason.WrongBucket, reason.WrongCluster, reason.WrongKey,
}

// JobReason returns the reason of a condition for the failure that a Job has reported, or "" if this release does not know it.
// A Job must not choose freely, because the operator acts on reasons such as TooLate when it reads the condition again.
func JobReason(reported backupformat.Reason) reason.Reason {
	if r := reason.Reason(reported); slices.Contains(jobReasons, r) {
		return r
	}
	switch memberapi.Reason(reported) { // The container that verifies a backup runs the member's image.
	case memberapi.ReasonCorruptSnapshot, memberapi.ReasonDifferent, memberapi.ReasonDoesNotStart, memberapi.ReasonNotComparable:
		return reason.VerificationFailed
	case memberapi.ReasonNewerData, memberapi.ReasonOlderData, memberapi.ReasonNoRoom, memberapi.ReasonVolumeUnusable:
		return reason.SnapshotRefused
	}
	return ""
}
