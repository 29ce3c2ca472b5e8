package retention

import (
	"fmt"
	"strings"
	"time"
)

// Policy specifies which backups are kept. A backup is kept if any rule keeps it. A rule whose value is zero or
// negative is not set. A Policy without rules keeps everything.
type Policy struct {
	// KeepLast keeps this many of the newest backups.
	KeepLast int
	// KeepWithin keeps backups that are at most this much older than the newest verified backup.
	KeepWithin time.Duration
	// KeepHourly to KeepYearly keep the last backup of each hour, day, ISO week, month and year in Zone, for this many of the
	// most recent periods. Periods without a backup do not count.
	KeepHourly, KeepDaily, KeepWeekly, KeepMonthly, KeepYearly int
	// ArchiveFor keeps the backups that the archive needs to restore every moment of this time. It is no rule: alone, it deletes nothing.
	ArchiveFor time.Duration
	// Zone defines the boundaries of the periods. Nil means UTC.
	Zone *time.Location
	// KeepFailed keeps this many of the newest failed backups, and KeepFailedWithin keeps those that are at most this
	// old. If neither is set, all failed backups are kept. The other rules ignore failed backups.
	KeepFailed       int
	KeepFailedWithin time.Duration
}

// periodRule is one rule of a grandfather-father-son rotation.
type periodRule struct {
	unit, field string
	keep        int
	// periodOf names the period that contains a local time. The name of an hour includes the UTC offset, because a
	// local hour can occur twice.
	periodOf func(time.Time) string
}

func (p Policy) periodRules() []periodRule {
	formatWith := func(l string) func(time.Time) string {
		return func(t time.Time) string { return t.Format(l) }
	}
	week := func(t time.Time) string {
		year, week := t.ISOWeek()
		return fmt.Sprintf("%d-W%02d", year, week)
	}
	return []periodRule{
		{"hour", "keepHourly", p.KeepHourly, formatWith("2006-01-02 15h -07:00")},
		{"day", "keepDaily", p.KeepDaily, formatWith("2006-01-02")},
		{"week", "keepWeekly", p.KeepWeekly, week},
		{"month", "keepMonthly", p.KeepMonthly, formatWith("2006-01")},
		{"year", "keepYearly", p.KeepYearly, formatWith("2006")},
	}
}

// HasOnlyKeepWithin reports whether KeepWithin is the only rule for complete backups.
func (p Policy) HasOnlyKeepWithin() bool {
	others := p
	others.KeepWithin = 0
	return p.KeepWithin > 0 && others.describeRules() == ""
}

// HasRules reports whether the policy deletes any complete backup.
func (p Policy) HasRules() bool { return p.describeRules() != "" }

// describeRules lists the rules for complete backups, for use in a verdict. It returns "" if none is set.
func (p Policy) describeRules() string {
	var rules []string
	if p.KeepLast > 0 {
		rules = append(rules, fmt.Sprintf("keepLast %d", p.KeepLast))
	}
	if p.KeepWithin > 0 {
		rules = append(rules, "keepWithin "+FormatDuration(p.KeepWithin))
	}
	for _, r := range p.periodRules() {
		if r.keep > 0 {
			rules = append(rules, fmt.Sprintf("%s %d", r.field, r.keep))
		}
	}
	return strings.Join(rules, ", ")
}

// describeFailedRules lists the rules for failed backups. It returns "" if none is set.
func (p Policy) describeFailedRules() string {
	var rules []string
	if p.KeepFailed > 0 {
		rules = append(rules, fmt.Sprintf("keepFailed %d", p.KeepFailed))
	}
	if p.KeepFailedWithin > 0 {
		rules = append(rules, "keepFailedWithin "+FormatDuration(p.KeepFailedWithin))
	}
	return strings.Join(rules, ", ")
}

// zeroUnitTrimmer shortens a formatted duration, such as 72h0m0s to 72h.
var zeroUnitTrimmer = strings.NewReplacer("h0m0s", "h", "m0s", "m")

// FormatDuration returns a duration as verdicts show it.
func FormatDuration(d time.Duration) string { return zeroUnitTrimmer.Replace(d.String()) }
