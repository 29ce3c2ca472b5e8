package job

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// maxChoices is the number of competing timelines that a message describes.
const maxChoices = 5

// candidate is a backup that may be the newest of its cluster. If its manifest is unreadable, only Name is set.
type candidate struct {
	backupformat.Manifest
	// storedAt is when the manifest was last written, by the store's clock.
	storedAt time.Time
	// problem is set if the manifest is unreadable or not trusted.
	problem error
	// archivedUntil is the end of its timeline's archive, or zero if that is not after the backup.
	archivedUntil time.Time
	// segments is the whole archive of its timeline.
	segments archive.Index
	// fork is set if this is no stored backup, but the first state of a timeline. Name is then that of the
	// backup from which the state is merged.
	fork *fork
	// divergedFrom is the end of its timeline's archive, if the backup has another history than that.
	divergedFrom *backupformat.Point
}

// lastSeen returns the last time at which the backup's cluster is known to have run, even if it was idle.
func (c candidate) lastSeen() time.Time { return cmp.Or(c.archivedUntil, c.CreatedAt) }

func (c candidate) describe() string {
	archived := ""
	if !c.archivedUntil.IsZero() {
		archived = ", archived until " + c.archivedUntil.Format(time.RFC3339)
	}
	name := c.Name.Base()
	if c.fork != nil {
		name = "the restore from " + name
	}
	return fmt.Sprintf("%s (%s, revision %d, timeline %s%s)", name, c.CreatedAt.UTC().Format(time.RFC3339), c.Revision, c.TimelineID(), archived)
}

// mayBeNewerThan reports whether a backup with a problem may be newer than a good one. Its own time may be forged or
// unreadable, so the store's time counts too.
func (c candidate) mayBeNewerThan(good candidate) bool {
	return c.CreatedAt.After(good.CreatedAt) || !c.storedAt.Before(good.storedAt) || ReasonOf(c.problem) == backupformat.UnknownFormat
}

// span returns the backup's timeline, as if this were its only backup.
func (c candidate) span() span {
	s := span{Record: c.Timeline, dir: c.Name.Dir(), lastSeen: c.lastSeen(), backedUp: c.Revision, segments: c.segments}
	s.ID, s.began = c.TimelineID(), c.Timeline.BeganBy(c.CreatedAt)
	return s
}

// candidates is sorted newest first.
type candidates []candidate

// without returns a copy that lacks the backups with these names or timeline IDs.
func (cs candidates) without(exclude []string) candidates {
	return slices.DeleteFunc(slices.Clone(cs), func(c candidate) bool {
		return slices.Contains(exclude, c.Name.Base()) || slices.Contains(exclude, c.TimelineID().String())
	})
}

// timelines returns the distinct timeline IDs.
func (cs candidates) timelines() (ids []string) {
	for _, c := range cs {
		ids = append(ids, c.TimelineID().String())
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// newestOfEach returns the newest good backup of each timeline.
func (cs candidates) newestOfEach() (newest candidates) {
	for _, c := range cs {
		if c.problem == nil && !slices.ContainsFunc(newest, func(n candidate) bool { return n.TimelineID() == c.TimelineID() }) {
			newest = append(newest, c)
		}
	}
	return newest
}

// spans returns the timelines that have a good backup.
func (cs candidates) spans() (spans []span) {
	for _, c := range cs.newestOfEach() {
		spans = append(spans, c.span())
	}
	return spans
}

// heads returns the newest good backup of each timeline that no other one continues.
func (cs candidates) heads() candidates {
	known := cs.spans()
	return slices.DeleteFunc(cs.newestOfEach(), func(c candidate) bool { return c.span().isContinuedIn(known) })
}

// compareData orders the timeline with more data first. That is the one with more writes since a common ancestor. Unrelated
// timelines have no common revisions, so the size of their databases decides.
func (cs candidates) compareData(a, b span) int {
	known := cs.spans()
	a, b = a.acrossMoves(known), b.acrossMoves(known)

	size := func(s span) (largest int64) {
		for _, c := range cs.newestOfEach() {
			isRelated := s.Lineage != 0 && c.span().acrossMoves(known).Lineage == s.Lineage
			if c.TimelineID() == s.ID || isRelated {
				largest = max(largest, c.Plain.Size)
			}
		}
		return largest
	}
	return cmp.Or(cmp.Compare(size(b), size(a)), cmp.Compare(b.countWrites(known), a.countWrites(known)))
}

// selectNewest returns the backup to restore, or one with a problem if that may be the newest. It fails if cs is empty.
func (cs candidates) selectNewest() (candidate, error) {
	heads := cs.heads()
	for _, c := range cs {
		if c.problem != nil && (len(heads) == 0 || c.mayBeNewerThan(heads[0])) {
			return c, nil
		}
	}
	switch len(heads) {
	case 0:
		return candidate{}, backupformat.NoBackup.Errorf("no backup is the newest")
	case 1:
		return heads[0], nil
	}

	slices.SortStableFunc(heads, func(a, b candidate) int { return cs.compareData(a.span(), b.span()) })
	return candidate{}, (&competitionError{backups: cs, heads: heads}).withAdvice(0)
}

// competitionError means that the user must choose between timelines. heads has the one with the most data first.
type competitionError struct{ backups, heads candidates }

// Error implements error.
func (e *competitionError) Error() string { return fmt.Sprintf("%d timelines compete", len(e.heads)) }

// withAdvice returns the error with its reason, and with the exclusion that selects each timeline. It offers only the timeline of a
// running cluster, if that is among them.
func (e *competitionError) withAdvice(running etcd.ClusterID) error {
	heads := e.heads[:min(len(e.heads), maxChoices)]
	if i := slices.IndexFunc(e.heads, func(c candidate) bool { return c.TimelineID() == running }); i >= 0 && running != 0 {
		heads = e.heads[i : i+1]
	}

	var choices []string
	for _, head := range heads {
		choices = append(choices, describeExclude(e.backups.rivalsOf(head)...)+" selects "+head.describe())
	}
	if heads[0].TimelineID() != e.heads[0].TimelineID() {
		choices = append(choices, "That gives up a timeline with at least as much data: "+e.heads[0].describe())
	}
	err := backupformat.CompetingTimelines.Errorf("%w. %s", e, strings.Join(choices, ". "))
	return adviseExclude(err, e.backups.rivalsOf(heads[0]))
}

// rivalsOf returns the timelines to exclude so that head is selected. Excluding one can uncover its parent.
func (cs candidates) rivalsOf(head candidate) (exclude []string) {
	for {
		rivals := cs.without(exclude).heads().without([]string{head.TimelineID().String()})
		if len(rivals) == 0 {
			return exclude
		}
		exclude = append(exclude, rivals.timelines()...)
	}
}
