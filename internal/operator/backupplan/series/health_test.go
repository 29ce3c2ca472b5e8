package series

import (
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/operator/backupplan/retention"
	"github.com/quorate/quorate/internal/operator/backupplan/schedule"
)

// Health is judged in every pass of a cluster, on processors that all tenants share. With as many schedules and backups as
// docs/security.md allows, its cost must not grow with their product. Allocations are counted: time depends on the machine.
func TestHealthOfManySchedules(t *testing.T) {
	now := clock(t, "2026-11-28T03:00")
	var sources []Source
	var backups []Backup
	for i := range 40 {
		s := Source{Name: fmt.Sprint("hourly-", i), Slots: parse(t, "0 * * * *", "")}
		sources = append(sources, s)
		for hours := range 50 {
			at := now.Add(-time.Duration(hours) * time.Hour)
			backups = append(backups, Backup{Backup: retention.Backup{Name: schedule.Name(s.Name, at), Created: at, State: retention.Complete, Verified: retention.Hash}})
		}
	}
	if n := testing.AllocsPerRun(1, func() { HealthOf(backups, sources, Cluster{Formed: true}, now) }); n > 20*float64(len(backups)) {
		t.Errorf("%d backups of %d schedules cost %.0f allocations", len(backups), len(sources), n)
	}
}
