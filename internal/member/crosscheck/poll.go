package crosscheck

import (
	"slices"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi/hashvote"
)

// cpuFactor is the pause after a round, in multiples of its time. Hashing sleeps for half of that time, so it takes 1% of a core.
const cpuFactor = 50

// poll is the answers of one moment. Its methods are pure.
type poll struct {
	// answers begins with that of this member.
	answers []Answer
	voters  int
	// all has every comparison, and conclusive those that count. Both are oldest first.
	all, conclusive []hashvote.Comparison[Answer]
}

func newPoll(answers []Answer, voters int) poll {
	all := hashvote.Collect(answers)
	return poll{answers: answers, voters: voters, all: all, conclusive: hashvote.Conclusive(all, len(answers), voters)}
}

func (p poll) self() etcd.MemberID { return p.answers[0].ID }

// hasQuorumOfPeers reports whether enough peers answer to outvote this member.
func (p poll) hasQuorumOfPeers() bool { return etcd.HasQuorum(len(p.answers)-1, p.voters) }

// isOutvoted returns whether this member must serve no client. Only a majority that agrees with it ends that.
func (p poll) isOutvoted(wasOutvoted bool) bool {
	if hashvote.Judge(p.conclusive, p.self(), p.voters).AgreedBefore {
		return true
	}

	newest, hasHash := p.findNewestOwn()
	return wasOutvoted && hasHash && !slices.Contains(newest.Majority(p.voters), p.self())
}

func (p poll) findNewestOwn() (_ hashvote.Comparison[Answer], found bool) {
	for _, comparison := range slices.Backward(p.all) {
		if comparison.Includes(p.self()) {
			return comparison, true
		}
	}
	return hashvote.Comparison[Answer]{}, false
}

// isSettled reports whether further answers can change nothing about this member's newest hash.
func (p poll) isSettled() bool {
	newest, hasHash := p.findNewestOwn()
	return !hasHash || newest.Majority(p.voters) != nil || newest.CountHashes() == p.voters
}

// hasResultAfter reports whether a round after this one has a result for this member.
func (p poll) hasResultAfter(round int64) bool {
	return slices.ContainsFunc(p.conclusive, func(c hashvote.Comparison[Answer]) bool { return c.Round > round && c.Includes(p.self()) })
}

// allowsRoutineRound reports whether a round that can wait may begin. None does while hashes differ: each would displace one of those
// that show an earlier agreement, and the operator repeats the comparison itself.
func (p poll) allowsRoutineRound() bool {
	hasDifference := len(p.conclusive) > 0 && len(p.conclusive[len(p.conclusive)-1].MembersByHash) > 1
	needsPause := func(a Answer) bool { return time.Duration(a.Comparing.Seconds+1)*time.Second < cpuFactor*a.HashTime }
	return len(p.answers) == p.voters && !hasDifference && !slices.ContainsFunc(p.answers, needsPause)
}

// planRound returns the next round, at a revision that all have. It returns false while one is hashing, or far behind.
func (p poll) planRound() (q question, ok bool) {
	q.revision = p.answers[0].Revision
	var compacted int64
	for _, a := range p.answers {
		if a.Comparing.Running {
			return q, false
		}
		q.round, q.revision, compacted = max(q.round, a.Comparing.Round+1), min(q.revision, a.Revision), max(compacted, a.Compacted)
	}
	return q, q.revision >= max(compacted, 1)
}
