package main

import (
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

// TestBackupResult verifies that each rate divides the database size by the correct duration, and that the phases of a
// backup are contiguous.
func TestBackupResult(t *testing.T) {
	s := backupResult{Manifest: backupformat.Manifest{
		CreatedAt: time.Unix(100, 0), DurationMillis: 10_000, SavedMillis: 4000, ReadBackMillis: 5000,
		Plain: backupformat.Content{Size: 20 * mebibyte},
	}}
	if s.saveRate() != 5 || s.overallRate() != 2 {
		t.Errorf("%v MiB/s, %v MiB/s as a whole; want 5 and 2", s.saveRate(), s.overallRate())
	}
	wantStart, wantDurations := s.CreatedAt, []time.Duration{time.Second, 4 * time.Second, 5 * time.Second}
	for i, p := range s.phases() {
		if !p.from.Equal(wantStart) || p.to.Sub(p.from) != wantDurations[i] {
			t.Errorf("it %s from %v to %v, want %v from %v on", p.description, p.from, p.to, wantDurations[i], wantStart)
		}
		wantStart = p.to
	}
	if !wantStart.Equal(s.window().to) {
		t.Errorf("the parts end at %v, the backup at %v", wantStart, s.window().to)
	}
}
