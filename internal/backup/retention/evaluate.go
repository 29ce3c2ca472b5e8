package retention

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Verdict states whether one backup is deleted. Reason is a clause that explains this to the user.
type Verdict struct {
	Backup Backup
	Delete bool
	Reason string
}

// Evaluate returns one verdict for each backup, newest first. It is idempotent: evaluating the kept backups again at
// the same time deletes nothing more.
func Evaluate(backups []Backup, policy Policy, now time.Time) []Verdict {
	sorted := sortNewestFirst(backups)
	past := filter(sorted, func(b Backup) bool { return !b.Created.After(now) })
	complete := filter(past, func(b Backup) bool { return b.State == Complete })
	verified := filter(past, Backup.IsVerified)

	keep := keepReasons{}
	keep.addProtected(verified)
	for _, ofTimeline := range groupBy(verified, func(b Backup) string { return b.Cluster }) { // A backup is a base only for its own timeline.
		keep.addBases(ofTimeline, verified[0].Created, policy.ArchiveFor)
	}
	for _, ofLineage := range groupBy(complete, func(b Backup) string { return b.Lineage }) {
		// Apply the rules to the verified backups alone first, so that unverified backups cannot displace them.
		onlyVerified := filter(ofLineage, Backup.IsVerified)
		keep.applyRules(policy, onlyVerified, onlyVerified)
		keep.applyRules(policy, ofLineage, onlyVerified)
	}
	keep.applyFailedRules(policy, filter(past, func(b Backup) bool { return b.State == Failed }), now)

	verdicts := make([]Verdict, 0, len(sorted))
	for _, b := range sorted {
		verdicts = append(verdicts, keep.verdictFor(b, policy, now))
	}
	return verdicts
}

// keepReasons maps the name of a backup to the reasons for keeping it.
type keepReasons map[string][]string

func (r keepReasons) add(b Backup, reason string) {
	if !slices.Contains(r[b.Name], reason) {
		r[b.Name] = append(r[b.Name], reason)
	}
}

// addProtected keeps the backups that no policy may delete. verified must be sorted newest first.
func (r keepReasons) addProtected(verified []Backup) {
	if len(verified) > 0 {
		r.add(verified[0], "it is the newest verified backup, which is never deleted")
	}
	if restored := filter(verified, func(b Backup) bool { return b.Verified == Restore }); len(restored) > 0 {
		r.add(restored[0], "it is the newest backup that was verified by a restore, which is never deleted")
	}
	// The backups of a recreated cluster must not displace the last backup of its predecessor.
	seen := map[string]bool{}
	for _, b := range verified {
		if !seen[b.Cluster] && len(seen) > 0 {
			r.add(b, fmt.Sprintf("it is the newest verified backup of the earlier cluster %s, which retention never deletes", b.Cluster))
		}
		seen[b.Cluster] = true
	}
}

// addBases keeps the newest backup that is older than keepFor, and after it the first one of each period and of each day. The daily
// ones take over from the oldest in turn: without them, no segment would ever expire. verified must be sorted newest first.
func (r keepReasons) addBases(verified []Backup, newest time.Time, keepFor time.Duration) {
	if keepFor <= 0 {
		return
	}
	step := min(keepFor, 24*time.Hour)
	for i, b := range verified {
		if i == len(verified)-1 || b.Created.Before(newest.Add(-keepFor)) {
			r.add(b, fmt.Sprintf("the archive begins with it (archive.keepFor %s)", FormatDuration(keepFor)))
			return
		}
		if older := verified[i+1]; b.Period == "" || b.Period != older.Period || older.Created.Before(b.Created.Truncate(step)) {
			r.add(b, fmt.Sprintf("it is a base of the archive (archive.keepFor %s)", FormatDuration(keepFor)))
		}
	}
}

// applyRules keeps the backups that a rule for complete backups selects. Both slices must be sorted newest first.
func (r keepReasons) applyRules(policy Policy, backups, verified []Backup) {
	for i, b := range backups {
		if i < policy.KeepLast {
			r.add(b, fmt.Sprintf("it is one of the newest (keepLast %d)", policy.KeepLast))
		}
		if policy.KeepWithin > 0 && (len(verified) == 0 || !b.Created.Before(verified[0].Created.Add(-policy.KeepWithin))) {
			r.add(b, fmt.Sprintf("it is recent (keepWithin %s)", FormatDuration(policy.KeepWithin)))
		}
	}
	for _, rule := range policy.periodRules() {
		seen := map[string]bool{}
		for _, b := range backups {
			if len(seen) >= rule.keep {
				break
			}
			name := rule.periodOf(b.Created.In(cmp.Or(policy.Zone, time.UTC)))
			if seen[name] {
				continue
			}
			seen[name] = true
			r.add(b, fmt.Sprintf("it is the last of the %s %s (%s %d)", rule.unit, name, rule.field, rule.keep))
		}
	}
}

func (r keepReasons) applyFailedRules(policy Policy, failed []Backup, now time.Time) {
	for i, b := range failed {
		if i < policy.KeepFailed {
			r.add(b, fmt.Sprintf("it failed, and is one of the newest that did (keepFailed %d)", policy.KeepFailed))
		}
		if policy.KeepFailedWithin > 0 && !b.Created.Before(now.Add(-policy.KeepFailedWithin)) {
			r.add(b, fmt.Sprintf("it failed, but recently (keepFailedWithin %s)", FormatDuration(policy.KeepFailedWithin)))
		}
	}
}

func (r keepReasons) verdictFor(b Backup, policy Policy, now time.Time) Verdict {
	keepReason := strings.Join(r[b.Name], "; ")
	switch {
	case b.State == Missing:
		return Verdict{b, false, "it is missing in the store: no rule counts or deletes it, in case it comes back"}
	case b.State != Complete && b.State != Failed:
		return Verdict{b, false, "it is still running"}
	case b.Created.After(now):
		return Verdict{b, false, "it is from the future: the clock was set back, and its age is unknown"}
	case keepReason != "":
		return Verdict{b, false, keepReason}
	case b.State == Failed && policy.describeFailedRules() == "":
		return Verdict{b, false, "it failed, and no rule says how long failed backups are kept"}
	case b.State == Failed:
		return Verdict{b, true, fmt.Sprintf("it failed, and is past what is kept of these (%s)", policy.describeFailedRules())}
	case policy.describeRules() == "":
		return Verdict{b, false, "no rule deletes backups"}
	default:
		return Verdict{b, true, fmt.Sprintf("no rule keeps it (%s)", policy.describeRules())}
	}
}
