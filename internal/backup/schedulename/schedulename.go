// Package schedulename derives the names of a schedule's backups, for the operator and the plugin.
package schedulename

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"
)

const (
	// MaxLength limits the name of an EtcdBackup, after which Jobs and pods are named.
	MaxLength = 52
	// SlotLayout is the format of the time in UTC that ends the name.
	SlotLayout = "200601021504"
)

// Prefix returns the part of a schedule's backup names that precedes the slot.
func Prefix(schedule string) string { return Shorten(schedule, MaxLength-1-len(SlotLayout)) + "-" }

// Shorten returns a DNS label for a schedule. A name that is too long or has dots is cut, and gets a hash of the full name.
func Shorten(schedule string, maxLength int) string {
	if len(schedule) <= maxLength && !strings.Contains(schedule, ".") {
		return schedule
	}
	const hashDigits = 8
	hash := sha256.Sum256([]byte(schedule))
	shortened := strings.ReplaceAll(schedule, ".", "-")
	shortened = strings.TrimRight(shortened[:min(len(shortened), maxLength-1-hashDigits)], "-")
	return shortened + "-" + hex.EncodeToString(hash[:])[:hashDigits]
}
