package job

import (
	"cmp"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
)

// minSilence is the shortest gap in an archive that shows that its cluster was down. A running archiver stores a segment each minute.
const minSilence = 3 * time.Minute

// span is a timeline, and what the trusted objects of one directory show of it. Its methods judge descent and age.
type span struct {
	timeline.Record
	dir string
	// began and lastSeen are zero if the directory has no object of the timeline.
	began, lastSeen time.Time
	// backedUp is the revision of its newest backup, or zero.
	backedUp int64
	segments archive.Index
}

func (s span) lastRevision() int64 { return max(s.backedUp, s.segments.LastRevision()) }

// stoppedBefore reports whether the timeline has had no clients since a time. That includes one that was down then, and has
// run again without a write, as an old site does when it returns after a failover.
func (s span) stoppedBefore(at time.Time) bool {
	if !s.lastSeen.Truncate(time.Millisecond).After(at) {
		return true
	}

	var before time.Time
	after := s.lastSeen
	for _, n := range s.segments {
		switch {
		case n.Time.After(at) && n.Puts > 0:
			return false
		case n.Time.After(at) && n.Time.Before(after):
			after = n.Time
		case !n.Time.After(at) && n.Time.After(before):
			before = n.Time
		}
	}
	wasDown := !before.IsZero() && after.Sub(before) >= minSilence
	return wasDown && s.backedUp <= s.segments.LastRevision()
}

// isContinuedIn reports whether others has a timeline that continues s, so that s is not the newest. If s ran on after a fork, both
// clusters were running, and either may have had the clients.
func (s span) isContinuedIn(others []span) bool {
	isSuperseded, hasOutlived := false, false
	for _, later := range others {
		switch isEnded := later.Ended() == s.ID; {
		case isEnded && later.IsMove() && !s.hasPutsAfter(later.ForkRevision), isEnded && !later.IsMove() && s.lastSeen.Before(later.lastSeen):
			return true
		case later.Supersedes(s.ID):
			isSuperseded, hasOutlived = true, hasOutlived || !s.stoppedBefore(later.began)
		}
	}
	return isSuperseded && !hasOutlived
}

// withPast returns s, and the known timelines that it supersedes, directly or through one of those.
func (s span) withPast(known []span) []span {
	past := []span{s}
	for i := 0; i < len(past); i++ {
		for _, other := range known {
			if past[i].Supersedes(other.ID) && !hasTimeline(past, other.ID) {
				past = append(past, other)
			}
		}
	}
	return past
}

func hasTimeline(spans []span, id etcd.ClusterID) bool {
	return slices.ContainsFunc(spans, func(s span) bool { return s.ID == id })
}

func findTimeline(spans []span, id etcd.ClusterID) (span, bool) {
	i := slices.IndexFunc(spans, func(s span) bool { return s.ID == id })
	if i < 0 {
		return span{}, false
	}
	return spans[i], true
}

// acrossMoves returns s with the known timelines from which its data was moved as further ancestors, and with their lineage. The
// record of a move has neither.
func (s span) acrossMoves(known []span) span {
	for range known { // Records are untrusted, and may form a cycle.
		root, _ := findTimeline(known, s.Lineage)
		source, isKnown := findTimeline(known, root.Ended())
		if !root.IsMove() || !isKnown {
			break
		}
		s.Lineage, s.Ancestors = source.Lineage, slices.Concat(s.Ancestors, []etcd.ClusterID{source.ID}, source.Ancestors)
	}
	return s
}

// countWrites returns how many revisions the newest state of s has from its own timeline and from its known ancestors.
func (s span) countWrites(known []span) int64 {
	writes, reached := max(0, s.lastRevision()-s.FirstRevision), s.ForkRevision
	for _, id := range s.Ancestors {
		ancestor, isKnown := findTimeline(known, id)
		if isKnown {
			writes += max(0, cmp.Or(reached, ancestor.lastRevision())-ancestor.FirstRevision)
		}
		reached = ancestor.ForkRevision
	}
	return writes
}

// successorsAmong returns the timelines that have taken the place of s, or that of one which has. It does not follow those that
// are given up.
func (s span) successorsAmong(known []span, isGivenUp func(span) bool) []span {
	chain := []span{s}
	for i := 0; i < len(chain); i++ {
		for _, later := range known {
			isNew := !s.Supersedes(later.ID) && !hasTimeline(chain, later.ID)
			if isNew && !isGivenUp(later) && later.succeeds(chain[i], known) {
				chain = append(chain, later)
			}
		}
	}
	return chain[1:]
}

// succeeds reports whether s has taken the place of an earlier timeline. Only a move does that from another directory, so a copy
// never does.
func (s span) succeeds(earlier span, known []span) bool {
	isSameName, beganAfterEnd := s.dir == earlier.dir, earlier.stoppedBefore(s.began)
	switch {
	case earlier.Supersedes(s.ID):
		return false
	case s.Ended() == earlier.ID && s.IsMove():
		return !earlier.hasPutsAfter(s.ForkRevision) // Otherwise the move was canceled.
	case s.Ended() == earlier.ID:
		return isSameName
	case isSameName && beganAfterEnd:
		// Without an archive, the earlier one may have run on unseen, so only descent orders the two.
		return len(earlier.segments) > 0 || s.Supersedes(earlier.ID)
	case !slices.Contains(s.Replaced, earlier.ID):
		return false
	}

	// The list has the ancestors of each replaced timeline too. It decides only if the timelines between the two have left the store.
	isBetween := func(other span) bool { return s.Supersedes(other.ID) && other.Supersedes(earlier.ID) }
	mayBeCopy := !isSameName && (slices.Contains(s.Ancestors, earlier.ID) || !beganAfterEnd)
	return !mayBeCopy && !slices.ContainsFunc(known, isBetween)
}

// hasPutsAfter reports whether clients have written after a revision. Deletions do not show that, because leases expire by themselves.
func (s span) hasPutsAfter(revision int64) bool {
	return slices.ContainsFunc(s.segments, func(n backupformat.SegmentName) bool { return n.After >= revision && n.Puts > 0 })
}

// forkRevisionOf returns the last revision of an earlier timeline that s has, or zero.
func (s span) forkRevisionOf(earlier etcd.ClusterID, known []span) int64 {
	for range known { // Records are untrusted, and may form a cycle.
		var parent etcd.ClusterID
		if len(s.Ancestors) > 0 {
			parent = s.Ancestors[0]
		} else if s.IsMove() {
			parent = s.Ended()
		}
		if parent == earlier {
			return s.ForkRevision
		}

		var isKnown bool
		if s, isKnown = findTimeline(known, parent); !isKnown {
			break
		}
	}
	return 0
}
