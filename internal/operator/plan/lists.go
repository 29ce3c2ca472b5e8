package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// keep returns those that pass.
func keep[T any](all []T, pass func(T) bool) (kept []T) {
	for _, one := range all {
		if pass(one) {
			kept = append(kept, one)
		}
	}
	return kept
}

// first returns the first that passes.
func first[T any](all []T, pass func(T) bool) (one T, found bool) {
	if i := slices.IndexFunc(all, pass); i >= 0 {
		return all[i], true
	}
	return one, false
}

// collect returns what is wanted of each.
func collect[T, U any](all []T, of func(T) U) []U {
	found := make([]U, len(all))
	for i, one := range all {
		found[i] = of(one)
	}
	return found
}

// Quoted joins the names of objects for people.
func Quoted(names []string) string {
	return strings.Join(collect(names, func(n string) string { return fmt.Sprintf("%q", n) }), ", ")
}

// join joins the names of members, which need no quotes.
func join(names []etcd.MemberName) string {
	return strings.Join(collect(names, func(n etcd.MemberName) string { return string(n) }), ", ")
}

// memberNames returns the names of members, claimNames those of their claims, in their order.
func memberNames(ms []Member) []etcd.MemberName {
	return collect(ms, func(m Member) etcd.MemberName { return m.Name })
}

func claimNames(ms []Member) []string {
	return collect(ms, func(m Member) string { return m.Claim.Name })
}

// ids joins the IDs of members.
func ids(of []etcd.MemberID) string { return strings.Join(collect(of, etcd.MemberID.String), ", ") }

// whys joins what is known of members that are not as they should be.
func whys(ms []Member) string { return joinCauses(collect(ms, Member.Why)) }

// joinCauses joins clauses of the form "name: cause". Causes that differ at most in the name are told once:
// "demo-0 (also demo-1, demo-2): its pod is starting".
func joinCauses(clauses []string) string {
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

func claims(volumes []Volume) []string {
	return collect(volumes, func(v Volume) string { return v.Claim })
}
