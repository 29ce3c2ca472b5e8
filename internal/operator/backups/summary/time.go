package summary

import "time"

// FormatTime returns a time as messages show it.
func FormatTime(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// Later returns the later of two times.
func Later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
