package membership

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// recompareDelaySeconds is the delay before a comparison that outvoted a member is repeated. It is short, because that
// member is out of service, or may serve wrong values.
const recompareDelaySeconds = 10

// hashRetryDelaySeconds replaces recompareDelaySeconds after a member has failed to deliver a requested hash.
const hashRetryDelaySeconds = 600

// maxComparisonAgeSeconds is how long a comparison is recent enough to allow the removal of a member.
const maxComparisonAgeSeconds = 600

// RepeatHashComparison compares the key hashes again after a member was outvoted for the first time.
func RepeatHashComparison(c *state.Cluster) *decision.Decision {
	comparisons, voters := c.HashComparisons(), len(c.Voters())
	if len(comparisons) == 0 || isOutvotedTwice(comparisons, voters) {
		return nil
	}
	latest, delaySeconds := comparisons[len(comparisons)-1], float64(recompareDelaySeconds)
	if latest.Repeated || slices.ContainsFunc(c.Voters(), state.ListedMember.FailedToHash) {
		delaySeconds = hashRetryDelaySeconds
	}
	minority, hasMajority := latest.Minority(voters)
	if !hasMajority || len(minority) == 0 || !areHashesOlderThan(c, delaySeconds) {
		return nil
	}
	return compareKeys(c, reason.KeysDiffer, hashMismatchMessage(minority, latest)+" Comparing it again.")
}

// CompareHashesDaily compares the key hashes if no compaction has done so within the interval, which is normally a day.
func CompareHashesDaily(c *state.Cluster) *decision.Decision {
	if c.CompareIntervalSeconds <= 0 || !areHashesOlderThan(c, c.CompareIntervalSeconds) {
		return nil
	}
	return compareKeys(c, reason.ComparingKeys, "Comparing the data of all members: etcd itself does not notice silent disk corruption.")
}

// compareBeforeRemoval compares the key hashes before a healthy voter is removed, because it may be the last one with
// the correct keys. It returns nil once a recent comparison has ended, with any result, or if a voter cannot take part.
func compareBeforeRemoval(c *state.Cluster, member state.ListedMember, reasonCode reason.Reason, cause string) *decision.Decision {
	voters := c.Voters()
	cannotHash := func(v state.ListedMember) bool {
		return !v.IsRunning() || v.Replica.IsDiskStalled() || v.Replica.MakesNoProgress() || v.Replica.Agent.Etcd.Comparing == nil
	}
	if c.CompareIntervalSeconds == 0 || slices.ContainsFunc(voters, cannotHash) {
		return nil
	}
	if hashing := list.Filter(voters, func(v state.ListedMember) bool { return v.Replica.Agent.Etcd.Comparing.Running }); len(hashing) > 0 {
		// The two hours are the agent's timeout for hashing, in internal/member/dbscan.
		return decision.Wait(reasonCode, fmt.Sprintf("%s must be removed (%s). The data of all members is compared first. Waiting for the hash of %s. "+
			"A member gives up after two hours or when it restarts, and the removal then continues", member, cause, state.JoinListedNames(hashing)))
	}
	round := member.Replica.Agent.Etcd.Comparing.Round
	allRequested := round > 0 && !slices.ContainsFunc(voters, func(v state.ListedMember) bool { return v.Replica.Agent.Etcd.Comparing.Round != round })
	if allRequested && !areHashesOlderThan(c, maxComparisonAgeSeconds) {
		return nil
	}
	return compareKeys(c, reasonCode,
		fmt.Sprintf("%s must be removed (%s). Checking first that all members have the same data, so that no good copy is lost.", member, cause))
}

// areHashesOlderThan reports whether all voters run, and none has hashed its keys within the given time.
func areHashesOlderThan(c *state.Cluster, seconds float64) bool {
	return haveHashesOlderThan(c.Voters(), seconds)
}

func haveHashesOlderThan(voters []state.ListedMember, seconds float64) bool {
	return !slices.ContainsFunc(voters, func(l state.ListedMember) bool {
		return !l.IsRunning() || l.Replica.Agent.Etcd.Comparing == nil || float64(l.Replica.Agent.Etcd.Comparing.Seconds) < seconds
	})
}

// compareKeys asks all voters to hash their keys at the same revision. It returns nil if a voter cannot do so, or is
// already hashing.
func compareKeys(c *state.Cluster, reasonCode reason.Reason, message string) *decision.Decision {
	return compareKeysOf(c.Voters(), reasonCode, message)
}

func compareKeysOf(voters []state.ListedMember, reasonCode reason.Reason, message string) *decision.Decision {
	if !state.CanCompareHashes(voters) {
		return nil
	}
	request, compacted := action.CompareKeys{}, int64(0)
	for i, voter := range voters {
		status := voter.Replica.Agent.Etcd
		if status.Comparing.Running {
			return nil
		}
		request.Members = append(request.Members, voter.Replica.Name)
		request.Round, compacted = max(request.Round, status.Comparing.Round+1), max(compacted, status.Compacted)
		if i == 0 || status.Revision < request.Revision {
			request.Revision = status.Revision
		}
	}
	if len(voters) < 2 || request.Revision < compacted {
		return nil
	}
	return decision.Act(request, reasonCode, message)
}
