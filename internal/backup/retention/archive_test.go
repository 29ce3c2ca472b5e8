package retention

import (
	"slices"
	"strconv"
	"testing"
	"time"
)

// TestArchiveKeepsItsBases applies keepLast 1 after each hourly backup of a month, with a gap every 100 hours.
func TestArchiveKeepsItsBases(t *testing.T) {
	const day = 24 * time.Hour
	policy, start := Policy{KeepLast: 1, ArchiveFor: 7 * day}, time.Date(2026, 11, 1, 5, 0, 0, 0, time.UTC)
	var made, kept []Backup
	for hour := range 30 * 24 {
		now := start.Add(time.Duration(hour) * time.Hour)
		made = append(made, Backup{Name: strconv.Itoa(hour), Created: now, State: Complete, Verified: Hash, Period: strconv.Itoa(hour / 100)})
		verdicts := Evaluate(append(kept, made[hour]), policy, now)
		kept = nil
		for _, v := range verdicts {
			if !v.Delete {
				kept = append(kept, v.Backup)
			}
		}
		for _, moment := range made[max(hour-7*24, 0):] {
			if !slices.ContainsFunc(kept, func(b Backup) bool { return b.Period == moment.Period && !b.Created.After(moment.Created) }) {
				t.Fatalf("at hour %d, hour %s has no base", hour, moment.Name)
			}
		}
		if age := now.Sub(kept[len(kept)-1].Created); age > 8*day || len(kept) > 12 {
			t.Fatalf("at hour %d, %d backups are kept, and the oldest is %s old", hour, len(kept), age)
		}
	}
}
