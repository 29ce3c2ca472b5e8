package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// CompareKeys has members hash all their keys up to a revision.
type CompareKeys struct {
	Members  []etcd.MemberName
	Revision int64
	// Round counts the comparisons.
	Round int64
}

func (CompareKeys) action() {}

func (a CompareKeys) about() []etcd.MemberName { return a.Members }

func (a CompareKeys) String() string {
	return fmt.Sprintf("CompareKeys %s at revision %d", join(a.Members), a.Revision)
}

// How long after a comparison that has named a member the next one follows, in seconds: soon, for that
// member still serves clients; later, where a member has given no hash when it was asked.
const recompareSeconds, retrySeconds = 10, 600

// validSeconds is for how many seconds a comparison is good enough to remove a member.
const validSeconds = 600

// secondComparison has all keys hashed again once a majority has named a member for the first time.
func secondComparison(w *world) *Decision {
	all, voters := w.comparisons(), len(w.voters())
	if len(all) == 0 || namedTwice(all, voters) {
		return nil
	}
	c, after := all[len(all)-1], float64(recompareSeconds)
	if c.repeated || slices.ContainsFunc(w.voters(), listedMember.failedToHash) {
		after = retrySeconds
	}
	minority, named := c.minority(voters)
	if !named || len(minority) == 0 || !w.comparesAfter(after) {
		return nil
	}
	return w.compare(ReasonKeysDiffer, differs(minority, c)+" Comparing it again.")
}

// failedToHash reports whether a member has no hash of the last comparison that it was asked for.
func (s listedMember) failedToHash() bool {
	if !s.runs() {
		return false
	}
	e := s.at.Agent.Etcd
	return e.Comparing != nil && e.Comparing.Round > 0 && !slices.ContainsFunc(e.Hashes, func(h memberapi.KeysHash) bool { return h.Round == e.Comparing.Round })
}

// dailyComparison has all keys hashed where no compaction has done it for a day.
func dailyComparison(w *world) *Decision {
	if w.CompareEvery <= 0 || !w.comparesAfter(w.CompareEvery) {
		return nil
	}
	return w.compare(ReasonComparing, "Comparing the data of all members: etcd itself does not notice silent disk corruption.")
}

// compareFirst has all keys compared before a healthy voter leaves: it may be the last one with the right keys.
// It is nil once they were asked for, whatever came of it, and where a voter cannot be asked.
func (w *world) compareFirst(s listedMember, reason Reason, why string) *Decision {
	voters := w.voters()
	unable := func(v listedMember) bool { return !v.runs() || v.at.diskHangs() || v.at.Agent.Etcd.Comparing == nil }
	if w.CompareEvery == 0 || slices.ContainsFunc(voters, unable) {
		return nil
	}
	if busy := keep(voters, func(v listedMember) bool { return v.at.Agent.Etcd.Comparing.Runs }); len(busy) > 0 {
		return wait(reason, fmt.Sprintf("%s must be removed (%s). The data of all members is compared first. %s", s, why, awaitedHashes(busy)))
	}
	round := s.at.Agent.Etcd.Comparing.Round
	asked := round > 0 && !slices.ContainsFunc(voters, func(v listedMember) bool { return v.at.Agent.Etcd.Comparing.Round != round })
	if asked && !w.comparesAfter(validSeconds) {
		return nil
	}
	return w.compare(reason, fmt.Sprintf("%s must be removed (%s). Checking first that all members have the same data, so that no good copy is lost.", s, why))
}

// awaitedHashes says who still reads its keys, and how that ends. The limit is the agent's comparingTime.
func awaitedHashes(busy []listedMember) string {
	message := fmt.Sprintf("Waiting for the hash of %s. A member gives up after two hours, and the removal then continues.", listedNames(busy))
	if m := *busy[0].at; !claimLeaves(m) { // otherwise its data would end with its pod
		message += fmt.Sprintf(" If %s is stuck, check its disk and delete its pod: the removal may then continue without its hash.", m.Name)
	}
	return message
}

// comparesAfter reports whether no voter has hashed its keys for so many seconds.
func (w *world) comparesAfter(seconds float64) bool {
	return !slices.ContainsFunc(w.voters(), func(s listedMember) bool {
		return !s.runs() || s.at.Agent.Etcd.Comparing == nil || float64(s.at.Agent.Etcd.Comparing.Seconds) < seconds
	})
}

// compare has all voters hash their keys at one revision; nil where one of them cannot,
// or does it already.
func (w *world) compare(reason Reason, message string) *Decision {
	voters, next, compacted := w.voters(), CompareKeys{}, int64(0)
	for i, s := range voters {
		if !s.runs() || lineOf(s.at.Agent.Binary) != lineOf(firstBinary(voters)) {
			return nil
		}
		e := s.at.Agent.Etcd
		if e.Comparing == nil || e.Comparing.Runs {
			return nil
		}
		next.Members = append(next.Members, s.at.Name)
		next.Round, compacted = max(next.Round, e.Comparing.Round+1), max(compacted, e.Compacted)
		if i == 0 || e.Revision < next.Revision {
			next.Revision = e.Revision
		}
	}
	if len(voters) < 2 || next.Revision < compacted {
		return nil
	}
	return act(next, reason, message)
}
