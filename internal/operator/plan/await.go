package plan

import (
	"fmt"
	"slices"
)

// await waits for members. A trouble that only a person can fix is Blocked, so that it shows as
// Stalled: Kubernetes says what is missing, or the agent refuses to run.
func await(absent []Member, reason Reason, message string) *Decision {
	switch trouble := reasonOf(absent); {
	case trouble != "" && slices.ContainsFunc(absent, Member.stuck):
		return blocked(trouble, message)
	case trouble != "":
		return wait(trouble, message)
	case slices.ContainsFunc(absent, func(m Member) bool { return m.refuses() && m.Pod != PodTerminating }): // its next pod may start
		return blocked(ReasonMemberCannotStart, message)
	default:
		return wait(reason, message)
	}
}

// awaitListed waits for members of the list. One that is no pod is a person's matter.
func awaitListed(entries []listedMember, reason Reason, message string) *Decision {
	if slices.ContainsFunc(entries, func(s listedMember) bool { return s.at == nil }) {
		return blocked(reason, message)
	}
	return await(collect(entries, func(s listedMember) Member { return *s.at }), reason, message)
}

// awaitStop waits for pods to end, or says what keeps them.
func awaitStop(running []Member, reason Reason, message string) *Decision {
	if lost := keep(running, func(m Member) bool { return m.Trouble != nil }); len(lost) > 0 {
		return blocked(lost[0].Trouble.Reason, message+fmt.Sprintf(" %s.", whys(lost)))
	}
	return wait(reason, message)
}

// await waits for a trouble that may end by itself, and is blocked by any other.
func (t *Trouble) await(message string) *Decision {
	if t.Passing {
		return wait(t.Reason, message)
	}
	return blocked(t.Reason, message)
}

// stuck reports whether a member has a trouble that does not end by itself.
func (m Member) stuck() bool { return m.Trouble != nil && !m.Trouble.Passing }

// reasonOf returns the first trouble's reason; empty where there is none.
func reasonOf(ms []Member) Reason {
	for _, m := range ms {
		if m.Trouble != nil {
			return m.Trouble.Reason
		}
	}
	return ""
}
