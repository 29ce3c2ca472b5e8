package state

import (
	"strings"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// MemberNames returns the names of members, PVCNames those of their claims, in their order.
func MemberNames(ms []Member) []etcd.MemberName {
	return list.Map(ms, func(m Member) etcd.MemberName { return m.Name })
}

func PVCNames(ms []Member) []string {
	return list.Map(ms, func(m Member) string { return m.Claim.Name })
}

// NotReadyMessages explains why these members are not ready, in the format of JoinCauses.
func NotReadyMessages(members []Member) string {
	return JoinCauses(list.Map(members, Member.explainNotReady))
}

// Explanation is a clause for people about one member or PVC.
type Explanation struct{ Subject, Cause string }

// String returns "subject: cause".
func (e Explanation) String() string { return e.Subject + ": " + e.Cause }

// JoinCauses joins explanations for a message. Causes that differ at most in the name of their subject appear once:
// "demo-0 (also demo-1, demo-2): its pod is starting".
func JoinCauses(explanations []Explanation) string {
	var clauses []string
	for len(explanations) > 0 {
		first := explanations[0]
		var sameCause []string
		var remaining []Explanation
		for _, other := range explanations[1:] {
			if other.Cause == first.Cause || other.Cause == strings.ReplaceAll(first.Cause, first.Subject, other.Subject) {
				sameCause = append(sameCause, other.Subject)
			} else {
				remaining = append(remaining, other)
			}
		}
		if len(sameCause) > 0 {
			first.Subject += " (also " + list.Join(sameCause) + ")"
		}
		clauses, explanations = append(clauses, first.String()), remaining
	}
	return strings.Join(clauses, "; ")
}
