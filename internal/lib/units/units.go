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

// WithProgress appends a sentence such as "Copied 819 MiB of 2.0 GiB (40%), about 35s left." to a message, unless p is nil or has no size.
func WithProgress(message string, p *v1alpha1.Progress) string {
	if p == nil || p.TotalBytes <= 0 {
		return message
	}
	text := fmt.Sprintf("%s Copied %s of %s (%d%%)", message, FormatBytes(p.CopiedBytes), FormatBytes(p.TotalBytes), p.Percent)
	if p.RemainingSeconds > 0 {
		text += fmt.Sprintf(", about %s left", time.Duration(p.RemainingSeconds)*time.Second)
	}
	return strings.TrimPrefix(text, " ") + "."
}
