package archive

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/retention"
	"github.com/quorate/quorate/internal/operator/backups/prune"
	"github.com/quorate/quorate/internal/operator/backups/summary"
)

// TestDivergedArchiveKeepsItsBase verifies that backups of a reverted cluster do not let the base expire, even across a restart of the archiver.
func TestDivergedArchiveKeepsItsBase(t *testing.T) {
	const day = 24 * time.Hour
	for input, wantDeleted := range map[string]string{"": "3d", "fails ArchiveDiverged": "", "new-pod": "", "new-image": "", "rewound": ""} {
		s := newStory(t)
		for _, input := range []string{"", "stores 5", "verified 5", input} {
			s.step(input)
		}
		o := prune.Observation{Schedule: s.Schedule, KeepBases: s.needs.KeepBases}
		o.Policy = retention.Policy{KeepLast: 1, ArchiveFor: day}
		for _, age := range []int{2, 3} {
			o.Backups = append(o.Backups, summary.Backup{Backup: retention.Backup{
				Name: fmt.Sprint(age, "d"), Created: s.now.Add(-time.Duration(age) * day), State: retention.Complete, Verified: retention.Hash,
			}})
		}
		if d := prune.Next(o, s.now); strings.Join(d.Backups, " ") != wantDeleted {
			t.Errorf("after %q, the schedule decides %s %q, want the deletion of %q", input, d.Action, d.Backups, wantDeleted)
		}
	}
}
