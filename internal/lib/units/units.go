// Package units formats sizes and progress for people, in the plugin and the explorer.
package units

import (
	"fmt"
	"strings"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

// FormatBytes formats a number of bytes with a binary unit, such as "7.5 MiB".
func FormatBytes(n int64) string {
	const units = "KMGT"
	if n < 1024 {
		return fmt.Sprintf("%d B", n)
	}
	value, unit := float64(n)/1024, 0
	for ; value >= 1024 && unit < len(units)-1; unit++ {
		value /= 1024
	}
	if value >= 10 {
		return fmt.Sprintf("%.0f %ciB", value, units[unit])
	}
	return fmt.Sprintf("%.1f %ciB", value, units[unit])
}

// WithProgress appends sentences such as "Copied 819 MiB of 2.0 GiB (40%), about 35s left." to a message. p may be nil.
func WithProgress(message string, p *v1alpha1.Progress) string {
	if p == nil {
		return message
	}

	if p.TotalBytes > 0 {
		message += fmt.Sprintf(" Copied %s of %s (%d%%)", FormatBytes(p.CopiedBytes), FormatBytes(p.TotalBytes), p.Percent)
		if p.RemainingSeconds > 0 {
			message += fmt.Sprintf(", about %s left", time.Duration(p.RemainingSeconds)*time.Second)
		}
		message += "."
	}
	if p.Activity != "" {
		message += " " + p.Activity
	}
	return strings.TrimPrefix(message, " ")
}
