package storejob

import (
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/plugin/exit"
)

// Moment names a past state of a cluster by time or by revision. All commands take it as --at and --revision.
type Moment struct {
	At       time.Time
	Revision int64
}

// AddFlags registers --at and --revision. An age becomes a time at once, so that it does not move while the user reads a prompt.
func (m *Moment) AddFlags(cmd *cobra.Command) {
	cmd.Flags().Func("at", "past `TIME` with a zone, such as 2026-01-31T12:00:00Z, or an age, such as 10m or 2d", func(text string) (err error) {
		m.At, err = ParseTime(text, time.Now())
		return err
	})
	cmd.Flags().Func("revision", "past `REVISION`, as the history command lists it", func(text string) (err error) {
		if m.Revision, err = strconv.ParseInt(text, 10, 64); err != nil || m.Revision < 1 {
			return errors.New("a revision is a number of at least 1")
		}
		return nil
	})
}

// ParseTime returns the time in UTC that text stands for: RFC 3339, or a duration before now.
func ParseTime(text string, now time.Time) (time.Time, error) {
	if age, err := v1alpha1.ParseDuration(text); err == nil && age > 0 {
		return now.Add(-age).UTC().Truncate(time.Millisecond), nil
	}
	if at, err := time.Parse(time.RFC3339, text); err == nil && at.Unix() > 0 { // The zero time would mean the newest state.
		return at.UTC(), nil
	}
	for _, layout := range []string{"2006-01-02T15:04:05", "2006-01-02T15:04", time.DateTime, "2006-01-02 15:04", time.DateOnly} {
		if local, err := time.ParseInLocation(layout, text, now.Location()); err == nil {
			return time.Time{}, fmt.Errorf("the time has no zone. Write %sZ for UTC, or %[1]s%s for the zone of this computer",
				local.Format("2006-01-02T15:04:05.999"), local.Format("-07:00"))
		}
	}
	return time.Time{}, fmt.Errorf("write a time with a zone, such as %s, or an age, such as 10m or 2d", now.UTC().Format(time.RFC3339))
}

// IsZero reports whether no moment is named.
func (m Moment) IsZero() bool { return m.At.IsZero() && m.Revision == 0 }

// Validate returns a usage error if the moment is ambiguous or in the future.
func (m Moment) Validate() error {
	switch now := time.Now(); {
	case !m.At.IsZero() && m.Revision != 0:
		return exit.UsageErrorf("--at and --revision both name a moment. Use one of them")
	case m.At.After(now):
		return exit.UsageErrorf("--at %s is in the future: it is now %s. Check the zone, or write an age, such as --at 10m", m, now.UTC().Format(time.RFC3339))
	}
	return nil
}

// String returns the time, or "revision N". It is empty for the zero Moment.
func (m Moment) String() string {
	if m.Revision != 0 {
		return fmt.Sprintf("revision %d", m.Revision)
	}
	return m.formatAt()
}

func (m Moment) formatAt() string {
	if m.At.IsZero() {
		return ""
	}
	return backupformat.FormatMoment(m.At)
}
