package restore

import (
	"math"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// maxBump keeps revisions far from overflowing.
const maxBump = math.MaxInt64 / 2

// CheckRestore validates a requested restore without changing the volume. It returns the restore to record in the new
// authorization (nil if none is requested), or a refusal. authorization is the volume's current one and may be nil.
func (s *Staging) CheckRestore(requested *memberapi.Restore, authorization *memberapi.Authorization) (*memberapi.Restored, *memberapi.Refusal) {
	staged := s.Status()
	switch {
	case staged != nil && staged.State == memberapi.SnapshotReceiving:
		return nil, memberapi.Refuse("", "A snapshot is arriving, %d of %d MiB are there. Ask again when that has ended.", staged.Received>>20, staged.Size>>20)
	case requested == nil:
		return nil, nil
	case requested.BumpRevisions < 0 || requested.BumpRevisions > maxBump || (requested.BumpRevisions > 0) != requested.MarkCompacted:
		return nil, memberapi.Refuse("", "Revisions cannot be bumped by %d with markCompacted %t: etcd knows one only with the other.",
			requested.BumpRevisions, requested.MarkCompacted)
	case staged == nil || staged.SHA256 != requested.SHA256:
		return nil, memberapi.Refuse("", "The snapshot %s is not staged on the volume. Put it there first.", requested.SHA256)
	}
	facts, err := ReadSnapshot(s.Layout.StagedFile(requested.SHA256))
	if err != nil {
		return nil, memberapi.Refuse(memberapi.ReasonCorruptSnapshot, "The snapshot cannot be read: %v. Put it onto the volume again.", err)
	}
	if r := facts.checkVersion(); r != nil {
		return nil, r
	}
	if err := s.Layout.CheckSpace(0); err != nil {
		return nil, memberapi.Refuse(memberapi.ReasonNoRoom, "There is no room for a log beside the snapshot: %v.", err)
	}
	if authorization != nil && IsSameRestore(authorization.Restored, requested) {
		return authorization.Restored, nil // an interrupted restore may already have bumped the snapshot's revision
	}
	return &memberapi.Restored{Restore: *requested, Revision: facts.restoredRevision(requested.BumpRevisions)}, nil
}

// restoredRevision returns the revision of the database after a restore.
func (f snapshotFacts) restoredRevision(bump int64) int64 {
	if bump > 0 {
		return f.LastKeyRevision + bump
	}
	return f.Revision
}

// IsSameRestore reports whether a request repeats the accepted restore.
func IsSameRestore(accepted *memberapi.Restored, requested *memberapi.Restore) bool {
	if accepted == nil || requested == nil {
		return accepted == nil && requested == nil
	}
	return accepted.Restore == *requested
}
