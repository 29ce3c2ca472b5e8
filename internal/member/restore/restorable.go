package restore

import "github.com/quorate/quorate/internal/member/memberapi"

// CheckRestore validates a requested restore without changing the volume. It returns the revision of the staged
// snapshot (zero if no restore is requested), or a refusal.
func (s *Staging) CheckRestore(requested *memberapi.Restore) (revision int64, refusal *memberapi.Refusal) {
	staged := s.Status()
	switch {
	case staged != nil && staged.State == memberapi.SnapshotReceiving:
		return 0, memberapi.Refuse("", "A snapshot is arriving, %d of %d MiB are there. Ask again when that has ended.", staged.Received>>20, staged.Size>>20)
	case requested == nil:
		return 0, nil
	case staged == nil || staged.SHA256 != requested.SHA256:
		return 0, memberapi.Refuse("", "The snapshot %s is not staged on the volume. Put it there first.", requested.SHA256)
	}
	facts, err := ReadSnapshot(s.Layout.StagedFile(requested.SHA256))
	if err != nil {
		return 0, memberapi.Refuse(memberapi.ReasonCorruptSnapshot, "The snapshot cannot be read: %v. Put it onto the volume again.", err)
	}
	if r := facts.checkVersion(); r != nil {
		return 0, r
	}
	if err := s.Layout.CheckSpace(0); err != nil {
		return 0, memberapi.Refuse(memberapi.ReasonNoRoom, "There is no room for a log beside the snapshot: %v.", err)
	}
	return facts.Revision, nil
}
