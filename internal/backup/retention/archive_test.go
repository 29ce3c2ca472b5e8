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

func listDeleted(backups []Backup, policy Policy, now time.Time) (names []string) {
	for _, v := range Evaluate(backups, policy, now) {
		if v.Delete {
			names = append(names, v.Backup.Name)
		}
	}
	return names
}

// TestArchiveKeepsItsBaseBesideAnotherTimeline verifies that the backup of a competing timeline does not stand in for the oldest base.
func TestArchiveKeepsItsBaseBesideAnotherTimeline(t *testing.T) {
	now := time.Date(2026, 11, 28, 3, 0, 0, 0, time.UTC)
	backup := func(name, timeline string, days int) Backup {
		return Backup{Name: name, Cluster: timeline, Created: now.AddDate(0, 0, -days), State: Complete, Verified: Hash, Period: timeline}
	}
	backups := []Backup{backup("newest", "own", 0), backup("competing", "other", 8), backup("base", "own", 9), backup("older", "own", 10)}

	if got := listDeleted(backups, Policy{KeepLast: 1, ArchiveFor: 7 * 24 * time.Hour}, now); !slices.Equal(got, []string{"older"}) {
		t.Errorf("retention deletes %v", got)
	}
}

// TestLineagesKeepTheirOwnRetention verifies that the backups of an empty replacement do not displace those of the former etcd.
func TestLineagesKeepTheirOwnRetention(t *testing.T) {
	now := time.Date(2026, 11, 28, 3, 0, 0, 0, time.UTC)
	var backups []Backup
	for days, id := range []string{"new", "new", "new", "former", "former", "former"} {
		backups = append(backups, Backup{Name: strconv.Itoa(days), Cluster: id, Lineage: id, Created: now.AddDate(0, 0, -days), State: Complete, Verified: Hash})
	}

	for _, policy := range []Policy{{KeepLast: 2}, {KeepDaily: 2}, {KeepWithin: 24 * time.Hour}} {
		if got := listDeleted(backups, policy, now); !slices.Equal(got, []string{"2", "5"}) {
			t.Errorf("%+v deletes %v", policy, got)
		}
	}
}
