package observe

import (
	"testing"
	"time"

	"github.com/quorate/quorate/internal/operator/backups/health"
)

// TestNextDeadline verifies each cause for which an idle cluster is reconciled at a certain time.
func TestNextDeadline(t *testing.T) {
	c, want := newCluster(), time.Date(2030, 1, 1, 3, 0, 0, 0, time.UTC)
	o := &Observer{Secrets: NewSecretCache(largeSecretReader{}, time.Minute), Now: func() time.Time { return want.Add(-time.Minute) }}
	for i, res := range []*Result{{NextCheck: want}, {NextCheck: want.Add(time.Hour), NextPVCExpiry: want}, {Backups: health.Health{OverdueAt: want}}} {
		if got := o.NextDeadline(c, res); !got.Equal(want) {
			t.Errorf("case %d: got %s", i, got)
		}
	}
	c.Spec.Maintenance.Defragmentation.Schedule, c.Spec.Maintenance.Defragmentation.TimeZone = "0 12 * * *", "Asia/Tokyo"
	if got := o.NextDeadline(c, &Result{}); !got.Equal(want) {
		t.Errorf("before a defragmentation window: got %s", got)
	}
	_, err := o.Secrets.Get(t.Context(), SecretsOf(c)[0])
	must(t, err)
	if got := time.Until(o.NextDeadline(newCluster(), &Result{})); got <= 0 || got > time.Minute {
		t.Errorf("with a Secret that is cached for a minute: got %s", got)
	}
}
