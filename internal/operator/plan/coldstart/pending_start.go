package coldstart

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// AllowStart answers the members that wait before they start etcd, and so before they can vote. An original starts. A copy starts
// only if the originals can never be a quorum: its data is then checked for a new timeline.
//
// Any other copy is held, because it would otherwise start by itself. RecordFinding releases it once the timeline is recorded.
func AllowStart(c *state.Cluster) *decision.Decision {
	pending := list.Filter(c.Members, state.Member.HasPendingStart)
	mayStart := func(m state.Member) bool { return !m.IsCopy() || c.IsOfTimeline(m) && c.CopiesPrevail() }

	// A late finding is evidence that must stay on the volume.
	if copies := list.Filter(pending, func(m state.Member) bool { return !mayStart(m) && m.Provenance().Finding == nil }); len(copies) > 0 {
		return holdCopies(copies, reason.CheckingColdStart, "Keeping its etcd from running until the other volumes are checked.")
	}

	members := list.Filter(pending, mayStart)
	if len(members) == 0 {
		return nil
	}

	cause := "Each volume is the one that Quorate expects. Starting etcd on %s."
	if slices.ContainsFunc(members, state.Member.IsCopy) {
		cause = "Too few original volumes are left for a quorum. Starting etcd on %s without clients, to check the data."
	}
	requests := list.Map(members, func(m state.Member) memberapi.AllowStartRequest {
		return memberapi.AllowStartRequest{StartID: m.Agent.PendingStart}
	})
	allow := action.AllowStart{Members: state.MemberNames(members), Requests: requests}
	return decision.Act(allow, reason.CheckingColdStart, fmt.Sprintf(cause, joinNames(members)))
}
