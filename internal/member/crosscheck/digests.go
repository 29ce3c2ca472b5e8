package crosscheck

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/dbscan"
)

const (
	// A difference counts if neededDifferences attempts find it, and none finds agreement. One is not enough: a lease may have come
	// and gone between two readings.
	maxDigestAttempts, neededDifferences = 10, 3
	// digestInterval lets etcd commit its database between two attempts.
	digestInterval = 200 * time.Millisecond
)

// compareDigests returns the sorted names of the digests in which this member differs from a majority.
//
// No request can stop all members at one index. So this member reads before and after its peers do. If its own sum has not
// changed, it is also the sum at each index in between.
func (c *Checker) compareDigests(ctx context.Context, peers []etcd.Member) (differences []string) {
	found, agreed := map[string]int{}, map[string]bool{}
	for range maxDigestAttempts {
		before, beforeErr := c.scanner.ReadDigests()
		answers := c.askAll(ctx, peers, question{withDigests: true})[1:]
		after, afterErr := c.scanner.ReadDigests()
		if beforeErr != nil || afterErr != nil || !etcd.HasQuorum(len(answers), 1+len(peers)) {
			return nil
		}

		for name := range before.Sums {
			agreeing, differing := countOpinions(name, before, after, answers)
			agreed[name] = agreed[name] || etcd.HasQuorum(1+agreeing, 1+len(peers))
			if etcd.HasQuorum(differing, 1+len(peers)) {
				found[name]++
			}
		}

		isOpen := func(name string) bool { return !agreed[name] && found[name] < neededDifferences }
		if !slices.ContainsFunc(slices.Collect(maps.Keys(before.Sums)), isOpen) || !sleep(ctx, digestInterval) {
			break
		}
	}

	for _, name := range slices.Sorted(maps.Keys(found)) {
		if !agreed[name] && found[name] >= neededDifferences {
			c.log.Error("this member has other " + name + " than a majority")
			differences = append(differences, name)
		}
	}
	return differences
}

// countOpinions counts the peers that have this member's sum, and those that have another one at an index for which it knows its own.
func countOpinions(name string, before, after dbscan.Digests, answers []Answer) (agreeing, differing int) {
	for _, a := range answers {
		if a.Digests == nil {
			continue
		}

		isBetween := before.AppliedTo <= a.Digests.AppliedFrom && a.Digests.AppliedTo <= after.AppliedFrom
		switch sum := a.Digests.Sums[name]; {
		case sum == before.Sums[name] || sum == after.Sums[name]:
			agreeing++
		case isBetween && before.Sums[name] == after.Sums[name]:
			differing++
		}
	}
	return agreeing, differing
}
