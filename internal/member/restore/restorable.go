package restore

import (
	"math"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// maxBump keeps revisions away from where their numbers end.
const maxBump = math.MaxInt64 / 2

// Restorable returns what a bootstrap shall begin with, nil for nothing, or why it
// cannot. Nothing is touched yet. The authorization is the volume's present one.
func (s *Staging) Restorable(wanted *memberapi.Restore, authorized *memberapi.Authorization) (*memberapi.Restored, *memberapi.Refusal) {
	have := s.Look()
	switch {
	case have != nil && have.State == memberapi.SnapshotReceiving:
		return nil, memberapi.Refuse("", "A snapshot is arriving, %d of %d MiB are there. Ask again when that has ended.", have.Received>>20, have.Size>>20)
	case wanted == nil:
		return nil, nil
	case wanted.BumpRevisions < 0 || wanted.BumpRevisions > maxBump || (wanted.BumpRevisions > 0) != wanted.MarkCompacted:
		return nil, memberapi.Refuse("", "Revisions cannot be bumped by %d with markCompacted %t: etcd knows one only with the other.",
			wanted.BumpRevisions, wanted.MarkCompacted)
	case have == nil || have.SHA256 != wanted.SHA256:
		return nil, memberapi.Refuse("", "The snapshot %s is not staged on the volume. Put it there first.", wanted.SHA256)
	}
	facts, err := ReadSnapshot(s.Layout.StagedFile(wanted.SHA256))
	if err != nil {
		return nil, memberapi.Refuse(memberapi.ReasonCorruptSnapshot, "The snapshot cannot be read: %v. Put it onto the volume again.", err)
	}
	if r := facts.refuse(); r != nil {
		return nil, r
	}
	if err := s.Layout.RoomFor(0); err != nil {
		return nil, memberapi.Refuse(memberapi.ReasonNoRoom, "There is no room for a log beside the snapshot: %v.", err)
	}
	if authorized != nil && SameRestore(authorized.Restored, wanted) {
		return authorized.Restored, nil // the snapshot may have that revision already
	}
	return &memberapi.Restored{Restore: *wanted, Revision: facts.first(wanted.BumpRevisions)}, nil
}

// first is the revision that a database has once it is restored.
func (f snapshotFacts) first(bump int64) int64 {
	if bump > 0 {
		return f.Last + bump
	}
	return f.Revision
}

// SameRestore reports whether a request repeats what was granted.
func SameRestore(granted *memberapi.Restored, wanted *memberapi.Restore) bool {
	if granted == nil || wanted == nil {
		return granted == nil && wanted == nil
	}
	return granted.Restore == *wanted
}
