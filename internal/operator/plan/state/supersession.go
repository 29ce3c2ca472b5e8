package state

import (
	"slices"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// Supersession returns the mark of the last in-place restore that has left the member's volume and was not rolled
// back, or nil. The volume may still have a void mark on top of it.
func (o *Observation) Supersession(m Member) *memberapi.Supersession {
	mark := m.Provenance().SupersededBy
	for mark != nil && slices.Contains(o.Record.RolledBack, mark.UID) {
		mark = mark.Earlier
	}
	return mark
}

// HasVoidMark reports whether the member's volume has the mark of a restore that was rolled back.
func (o *Observation) HasVoidMark(m Member) bool {
	return o.Supersession(m) != m.Provenance().SupersededBy
}

// hasRunBefore reports whether a volume has the mark of an EtcdRestore with this name that Kubernetes has forgotten.
func (o *Observation) hasRunBefore(request *RestoreRequest) bool {
	for _, m := range o.Members {
		for mark := o.Supersession(m); mark != nil; mark = mark.Earlier {
			isRecorded := o.Record.Restore.InProgress() && o.Record.Restore.UID == mark.UID // It can still be rolled back.
			isResuming := request.UID == mark.UID && request.HasBegun                       // Only the EtcdCluster has lost its record.
			if mark.Name == request.Name && !isRecorded && !isResuming {
				return true
			}
		}
	}
	return false
}

// wasUnneeded reports whether a volume records that an EtcdRestore with this name has found a quorum.
func (o *Observation) wasUnneeded(request *RestoreRequest) bool {
	return slices.ContainsFunc(o.Members, func(m Member) bool { return slices.Contains(m.Provenance().UnneededRestores, request.Name) })
}
