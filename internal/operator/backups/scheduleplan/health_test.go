package scheduleplan

import (
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/retention"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
)

// TestHealthOfManySchedules verifies that the cost of HealthOf does not grow with the product of schedules and
// backups, at the limits in docs/security.md. HealthOf runs in every reconcile of a cluster, on CPUs that all tenants
// share. The test counts allocations, because time depends on the machine.
func TestHealthOfManySchedules(t *testing.T) {
	now := mustParseTime(t, "2026-11-28T03:00")
	var sources []Source
	var backups []Backup
	for i := range 40 {
		s := Source{Name: fmt.Sprint("hourly-", i), Slots: mustParseCron(t, "0 * * * *", "")}
		sources = append(sources, s)
		for hours := range 50 {
			created := now.Add(-time.Duration(hours) * time.Hour)
			backups = append(backups, Backup{Backup: retention.Backup{
				Name: timetable.Name(s.Name, created), Created: created, State: retention.Complete, Verified: retention.Hash,
			}})
		}
	}
	if n := testing.AllocsPerRun(1, func() { HealthOf(backups, sources, Cluster{Formed: true}, now) }); n > 20*float64(len(backups)) {
		t.Errorf("%d backups of %d schedules cost %.0f allocations", len(backups), len(sources), n)
	}
}
