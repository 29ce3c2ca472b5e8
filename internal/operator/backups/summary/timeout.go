package summary

import (
	"time"

	"github.com/quorate/quorate/internal/backup/retention"
)

// maxTimeout is the API server's limit for the timeout of a backup and of a drill.
const maxTimeout = 240 * time.Hour

// LongerTimeout returns the value to advise for a timeout that was too short, or "" if it cannot be raised.
func LongerTimeout(timeout time.Duration) string {
	if timeout >= maxTimeout {
		return ""
	}
	return retention.FormatDuration(min(2*timeout, maxTimeout))
}
