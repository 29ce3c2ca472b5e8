package state

import (
	"slices"

	"github.com/quorate/quorate/api/reason"
)

// refusalReasons are the reasons that an agent reports under their own names.
var refusalReasons = []reason.Reason{
	reason.ApplyCrashed, reason.BadConfig, reason.CopiedVolume, reason.CorruptDatabase, reason.CorruptWAL, reason.Crashed, reason.DataLost,
	reason.ForeignData, reason.NewerData, reason.NotAuthorized, reason.OlderData, reason.SuspectedDataLoss, reason.UnknownVolumeFormat,
	reason.VolumeUnusable,
}

// RefusalReason returns why the agent, which must have answered, does not start etcd. A reason that this release does not know
// becomes MemberCannotStart.
func (m Member) RefusalReason() reason.Reason {
	if r := reason.Reason(m.Agent.Reason); slices.Contains(refusalReasons, r) {
		return r
	}
	return reason.MemberCannotStart
}
