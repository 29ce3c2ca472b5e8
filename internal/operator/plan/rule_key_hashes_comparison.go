package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// How long after a comparison that has named a member the next one follows, in seconds: soon, for that
// member still serves clients; later, where a member has given no hash when it was asked.
const recompareSeconds, retrySeconds = 10, 600

// validSeconds is for how many seconds a comparison is good enough to remove a member.
const validSeconds = 600

// repeatHashComparison has all keys hashed again once a majority has named a member for the first time.
func repeatHashComparison(w *planner) *Decision {
	all, voters := w.HashComparisons(), len(w.Voters())
	if len(all) == 0 || namedTwice(all, voters) {
		return nil
	}
	c, after := all[len(all)-1], float64(recompareSeconds)
	if c.Repeated || slices.ContainsFunc(w.Voters(), state.ListedMember.FailedToHash) {
		after = retrySeconds
	}
	minority, named := c.Minority(voters)
	if !named || len(minority) == 0 || !w.comparesAfter(after) {
		return nil
	}
	return w.compare(reason.KeysDiffer, differs(minority, c)+" Comparing it again.")
}

// compareHashesDaily has all keys hashed where no compaction has done it for a day.
func compareHashesDaily(w *planner) *Decision {
	if w.CompareEvery <= 0 || !w.comparesAfter(w.CompareEvery) {
		return nil
	}
	return w.compare(reason.ComparingKeys, "Comparing the data of all members: etcd itself does not notice silent disk corruption.")
}

// compareFirst has all keys compared before a healthy voter leaves: it may be the last one with the right keys.
// It is nil once they were asked for, whatever came of it, and where a voter cannot be asked.
func (w *planner) compareFirst(s state.ListedMember, reason reason.Reason, why string) *Decision {
	voters := w.Voters()
	unable := func(v state.ListedMember) bool {
		return !v.IsRunning() || v.Replica.IsDiskStalled() || v.Replica.Agent.Etcd.Comparing == nil
	}
	if w.CompareEvery == 0 || slices.ContainsFunc(voters, unable) {
		return nil
	}
	if busy := list.Filter(voters, func(v state.ListedMember) bool { return v.Replica.Agent.Etcd.Comparing.Runs }); len(busy) > 0 {
		return wait(reason, fmt.Sprintf("%s must be removed (%s). The data of all members is compared first. %s", s, why, awaitedHashes(busy)))
	}
	round := s.Replica.Agent.Etcd.Comparing.Round
	asked := round > 0 && !slices.ContainsFunc(voters, func(v state.ListedMember) bool { return v.Replica.Agent.Etcd.Comparing.Round != round })
	if asked && !w.comparesAfter(validSeconds) {
		return nil
	}
	return w.compare(reason, fmt.Sprintf("%s must be removed (%s). Checking first that all members have the same data, so that no good copy is lost.", s, why))
}

// awaitedHashes says who still reads its keys, and how that ends. The limit is the agent's comparingTime.
func awaitedHashes(busy []state.ListedMember) string {
	message := fmt.Sprintf("Waiting for the hash of %s. A member gives up after two hours, and the removal then continues.", state.JoinListedNames(busy))
	if m := *busy[0].Replica; !state.LosesVolumeWithPod(m) { // otherwise its data would end with its pod
		message += fmt.Sprintf(" If %s is stuck, check its disk and delete its pod: the removal may then continue without its hash.", m.Name)
	}
	return message
}

// comparesAfter reports whether no voter has hashed its keys for so many seconds.
func (w *planner) comparesAfter(seconds float64) bool {
	return !slices.ContainsFunc(w.Voters(), func(s state.ListedMember) bool {
		return !s.IsRunning() || s.Replica.Agent.Etcd.Comparing == nil || float64(s.Replica.Agent.Etcd.Comparing.Seconds) < seconds
	})
}

// compare has all voters hash their keys at one revision; nil where one of them cannot,
// or does it already.
func (w *planner) compare(reason reason.Reason, message string) *Decision {
	voters, next, compacted := w.Voters(), action.CompareKeys{}, int64(0)
	for i, s := range voters {
		if !s.IsRunning() || state.ReleaseLine(s.Replica.Agent.Binary) != state.ReleaseLine(state.FirstRunningVersion(voters)) {
			return nil
		}
		e := s.Replica.Agent.Etcd
		if e.Comparing == nil || e.Comparing.Runs {
			return nil
		}
		next.Members = append(next.Members, s.Replica.Name)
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
