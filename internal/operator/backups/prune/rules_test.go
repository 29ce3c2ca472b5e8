package prune

import (
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups/scope"
	"github.com/quorate/quorate/internal/operator/backups/summary"
)

// TestSegmentsOutlastAChange verifies how far back segments stay while keepFor is lowered in two steps.
func TestSegmentsOutlastAChange(t *testing.T) {
	const day = 24 * time.Hour
	start := time.Date(2026, 11, 28, 3, 0, 0, 0, time.UTC)
	var record v1alpha1.RetentionRecord
	for _, step := range []struct {
		after, keepFor time.Duration
		deleteUntil    string
		want           time.Duration
	}{
		{after: 0, keepFor: 30 * day, want: 31 * day},
		{after: time.Hour, keepFor: 7 * day, want: 31 * day},
		{after: 2 * time.Hour, keepFor: day, want: 31 * day},
		{after: 2 * time.Hour, keepFor: day, deleteUntil: "2026-11-29T05:00:00Z", want: day},
		{after: day + time.Hour, keepFor: day, want: 31 * day},
		{after: day + 2*time.Hour, keepFor: day, want: 2 * day},
	} {
		now, rules := start.Add(step.after), v1alpha1.RetentionRules{ArchiveSeconds: int64(step.keepFor.Seconds())}
		s := &v1alpha1.EtcdBackupSchedule{}
		s.Status.Record.Retention = record
		p := &Part{Scope: &scope.Scope{Schedule: s}, Observation: Observation{DeleteUntil: step.deleteUntil}}
		p.Observation.Cluster = summary.Cluster{Found: true, Formed: true}

		p.observeRules(rules, now)
		if record = p.record; p.Observation.KeepArchiveFor(now) != step.want {
			t.Errorf("%+v: segments stay for %s", step, p.Observation.KeepArchiveFor(now))
		}
	}
}
