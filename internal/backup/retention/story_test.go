package retention

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"
	_ "time/tzdata" // The stories must not depend on the time zone database of the host.

	"github.com/cockroachdb/datadriven"
)

const timeLayout = "2006-01-02T15:04"

// TestStories verifies the verdicts in testdata/*.txt. Run it with -rewrite to update the
// expected output. There are two commands:
//
//	judge now=2026-11-28T12:00 [keepLast=3] [keepWithin=72h] [keepHourly=..] [keepDaily=..]
//	      [keepWeekly=..] [keepMonthly=..] [keepYearly=..] [zone=Europe/Berlin]
//	      [keepFailed=..] [keepFailedWithin=..]
//	                     print a verdict for each backup in the input
//	count (the same)     print only the kept backups, and the number of deleted ones
//
// An input line is a backup, or a series of backups at an interval. Times are in UTC, sizes
// in MiB:
//
//	2026-11-28T10:00 Complete Hash [size=7] [name=by-hand]
//	2026-11-01T10:00..2026-11-28T10:00 every=1h Complete Hash
//
// A backup without a name is named after its timestamp. Every command also calls
// checkInvariants.
func TestStories(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			policy, now := parsePolicy(t, d)
			var backups []Backup
			for line := range strings.SplitSeq(strings.TrimSpace(d.Input), "\n") {
				if line == "" {
					continue
				}
				parsed, err := parseBackups(line)
				if err != nil {
					d.Fatalf(t, "%q: %v", line, err)
				}
				backups = append(backups, parsed...)
			}
			checkInvariants(t, backups, policy, now)
			return formatVerdicts(Evaluate(backups, policy, now), d.Cmd == "count")
		})
	})
}

func formatVerdicts(verdicts []Verdict, onlyKept bool) string {
	var out strings.Builder
	deleted, freedBytes := 0, int64(0)
	for _, v := range verdicts {
		label := "keep  "
		if v.Delete {
			label, deleted, freedBytes = "delete", deleted+1, freedBytes+v.Backup.Size
		}
		if !v.Delete || !onlyKept {
			fmt.Fprintf(&out, "%s %s %s: %s\n", label, v.Backup.Name, formatState(v.Backup), v.Reason)
		}
	}
	if onlyKept || freedBytes > 0 {
		fmt.Fprintf(&out, "%d deleted, %d MiB freed\n", deleted, freedBytes>>20)
	}
	return out.String()
}

func formatState(b Backup) string {
	if b.State == Complete {
		return string(b.Verified)
	}
	return string(b.State)
}

func parsePolicy(t *testing.T, d *datadriven.TestData) (policy Policy, now time.Time) {
	counts := map[string]*int{
		"keepLast": &policy.KeepLast, "keepHourly": &policy.KeepHourly, "keepDaily": &policy.KeepDaily, "keepWeekly": &policy.KeepWeekly,
		"keepMonthly": &policy.KeepMonthly, "keepYearly": &policy.KeepYearly, "keepFailed": &policy.KeepFailed,
	}
	for _, arg := range d.CmdArgs {
		var err error
		switch value := strings.Join(arg.Vals, ""); arg.Key {
		case "now":
			now, err = time.Parse(timeLayout, value)
		case "zone":
			policy.Zone, err = time.LoadLocation(value)
		case "keepWithin":
			policy.KeepWithin, err = time.ParseDuration(value)
		case "keepFailedWithin":
			policy.KeepFailedWithin, err = time.ParseDuration(value)
		default:
			if counts[arg.Key] == nil {
				d.Fatalf(t, "unknown %q", arg.Key)
			}
			*counts[arg.Key], err = strconv.Atoi(value)
		}
		if err != nil {
			d.Fatalf(t, "%s: %v", arg.Key, err)
		}
	}
	return policy, now
}

func parseBackups(line string) (backups []Backup, err error) {
	words := strings.Fields(line)
	from, to, isRange := strings.Cut(words[0], "..")
	if !isRange {
		to = from
	}
	first, err := time.Parse(timeLayout, from)
	if err != nil {
		return nil, err
	}
	last, err := time.Parse(timeLayout, to)
	if err != nil {
		return nil, err
	}
	b, interval := Backup{Size: 1 << 20}, time.Hour
	for _, word := range words[1:] {
		key, value, _ := strings.Cut(word, "=")
		switch key {
		case "Running", "Complete", "Failed", "Missing":
			b.State = State(key)
		case "None", "Hash", "Restore":
			b.Verified = Verification(key)
		case "cluster":
			b.Cluster = value
		case "name":
			b.Name = value
		case "every":
			interval, err = time.ParseDuration(value)
		case "size":
			b.Size, err = strconv.ParseInt(value, 10, 64)
			b.Size <<= 20
		default:
			err = fmt.Errorf("unknown %q", word)
		}
		if err != nil {
			return nil, err
		}
	}
	hasName := b.Name != ""
	for b.Created = first; !b.Created.After(last); b.Created = b.Created.Add(interval) {
		if !hasName {
			b.Name = b.Created.Format(timeLayout)
		}
		backups = append(backups, b)
	}
	return backups, nil
}
