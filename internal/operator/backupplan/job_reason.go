package backupplan

import (
	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// JobReason returns the reason of a condition for the failure that a Job has reported, or "" if this release does not know it.
// A Job must not choose freely, because the operator acts on reasons such as TooLate when it reads the condition again.
func JobReason(reported backupformat.Reason) reason.Reason {
	if reported.IsKnown() {
		return reason.Reason(reported)
	}
	switch memberapi.Reason(reported) { // The container that verifies a backup runs the member's image.
	case memberapi.ReasonCorruptSnapshot, memberapi.ReasonDifferent, memberapi.ReasonDoesNotStart, memberapi.ReasonNotComparable:
		return reason.VerificationFailed
	case memberapi.ReasonNewerData, memberapi.ReasonOlderData, memberapi.ReasonNoRoom, memberapi.ReasonVolumeUnusable:
		return reason.SnapshotRefused
	}
	return ""
}
