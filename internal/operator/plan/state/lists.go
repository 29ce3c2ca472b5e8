package state

import (
	"fmt"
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

// NotReadyMessages joins what is known of members that are not as they should be.
func NotReadyMessages(ms []Member) string { return JoinCauses(list.Map(ms, Member.NotReadyMessage)) }

// JoinCauses joins clauses of the form "name: cause". Causes that differ at most in the name are told once:
// "demo-0 (also demo-1, demo-2): its pod is starting".
func JoinCauses(clauses []string) string {
	var told []string
	for len(clauses) > 0 {
		clause, also, others := clauses[0], []string{}, []string{}
		name, cause, _ := strings.Cut(clause, ": ")
		for _, other := range clauses[1:] {
			otherName, otherCause, ok := strings.Cut(other, ": ")
			if ok && (otherCause == cause || otherCause == strings.ReplaceAll(cause, name, otherName)) {
				also = append(also, otherName)
			} else {
				others = append(others, other)
			}
		}
		if len(also) > 0 {
			clause = fmt.Sprintf("%s (also %s): %s", name, strings.Join(also, ", "), cause)
		}
		told, clauses = append(told, clause), others
	}
	return strings.Join(told, "; ")
}
