package job

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/timeline"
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
	name := path.Base(c.Name)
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

// precedes reports whether the backup and its archive end before the timeline of a later backup began. The first revision of a
// fork is derived from its time. A timeline that was replaced in place cannot have outlived its successor's start.
func (c candidate) precedes(later candidate) bool {
	return c.lastSeen().Before(later.CreatedAt) &&
		(timeline.MinRevision(c.lastSeen(), 0) <= later.Timeline.FirstRevision || slices.Contains(later.Timeline.Replaced, c.TimelineID()))
}

// candidates is sorted newest first.
type candidates []candidate

// without returns a copy that lacks the backups with these names or timeline IDs.
func (cs candidates) without(exclude []string) candidates {
	return slices.DeleteFunc(slices.Clone(cs), func(c candidate) bool {
		return slices.Contains(exclude, path.Base(c.Name)) || slices.Contains(exclude, c.TimelineID().String())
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

// heads returns the newest good backup of each timeline that no other one continues. A parent that was still backed up or archived
// after a fork is a head too: both clusters were running, and either may have had the clients.
func (cs candidates) heads() candidates {
	var newest candidates
	for _, c := range cs {
		if c.problem == nil && !slices.ContainsFunc(newest, func(n candidate) bool { return n.TimelineID() == c.TimelineID() }) {
			newest = append(newest, c)
		}
	}
	return slices.DeleteFunc(slices.Clone(newest), func(c candidate) (continued bool) {
		for _, other := range newest {
			if other.Timeline.Supersedes(c.TimelineID()) {
				if continued = c.precedes(other); !continued {
					break
				}
			}
		}
		return continued
	})
}

// selectNewest returns the backup to restore, or one with a problem if that may be the newest. It fails if cs is empty.
func (cs candidates) selectNewest() (candidate, error) {
	heads := cs.heads()
	for _, c := range cs {
		if c.problem != nil && (len(heads) == 0 || c.mayBeNewerThan(heads[0])) {
			return c, nil
		}
	}
	if len(heads) == 1 {
		return heads[0], nil
	}
	var choices []string
	for _, head := range heads[:min(len(heads), maxChoices)] {
		choices = append(choices, describeExclude(cs.rivalsOf(head)...)+" selects "+head.describe())
	}
	err := backupformat.CompetingTimelines.Errorf("%d timelines compete. %s", len(heads), strings.Join(choices, ". "))
	return candidate{}, backupformat.Advise(err, advice.ExcludeFromRestore)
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
