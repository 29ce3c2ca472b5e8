package health

import (
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/retention"
	"github.com/quorate/quorate/internal/operator/backups/summary"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
)

// TestHealthOfManySchedules verifies that the cost of Of does not grow with the product of schedules and
// backups, at the limits in docs/security.md. Of runs in every reconcile of a cluster, on CPUs that all tenants
// share. The test counts allocations, because time depends on the machine.
func TestHealthOfManySchedules(t *testing.T) {
	now := time.Date(2026, 11, 28, 3, 0, 0, 0, time.UTC)
	hourly, err := timetable.Parse("0 * * * *", "")
	if err != nil {
		t.Fatal(err)
	}
	var sources []Source
	var backups []summary.Backup
	for i := range 40 {
		s := Source{Name: fmt.Sprint("hourly-", i), Slots: hourly}
		sources = append(sources, s)
		for hours := range 50 {
			created := now.Add(-time.Duration(hours) * time.Hour)
			backups = append(backups, summary.Backup{Backup: retention.Backup{
				Name: timetable.Name(s.Name, created), Created: created, State: retention.Complete, Verified: retention.Hash,
			}})
		}
	}
	if n := testing.AllocsPerRun(1, func() { Of(backups, sources, summary.Cluster{Formed: true}, now) }); n > 20*float64(len(backups)) {
		t.Errorf("%d backups of %d schedules cost %.0f allocations", len(backups), len(sources), n)
	}
}
