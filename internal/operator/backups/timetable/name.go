package timetable

import (
	"time"

	"github.com/quorate/quorate/internal/backup/schedulename"
)

// Maximum name lengths of an EtcdBackup, after which Jobs and pods are named, and of a drill's EtcdCluster.
const (
	MaxNameLength      = schedulename.MaxLength
	MaxDrillNameLength = 52
)

const slotLayout = schedulename.SlotLayout

// Name returns the name of a schedule's backup for a slot: <schedule>-<yyyymmddhhmm>, in UTC. Each slot has its own,
// stable name. The name is a DNS label of at most MaxNameLength characters: a schedule name that is too long or has
// dots is shortened and gets a hash of the full name.
func Name(schedule string, slot time.Time) string {
	return NamePrefix(schedule) + slot.UTC().Format(slotLayout)
}

// NamePrefix returns the part of a schedule's backup names that precedes the slot.
func NamePrefix(schedule string) string {
	return schedulename.Prefix(schedule)
}

// DrillName returns the name of a drill's cluster: drill-<schedule>-<slot>, with at most MaxDrillNameLength
// characters. It starts with a letter, as the name of a Service must.
func DrillName(schedule string, slot time.Time) string {
	const prefix = "drill-"
	return prefix + schedulename.Shorten(schedule, MaxDrillNameLength-len(prefix)-1-len(slotLayout)) + "-" + slot.UTC().Format(slotLayout)
}

// SlotOf is the inverse of Name. ok is false if Name never returns this name for the schedule. Callers use it to
// derive State.StartedSlots from the existing backups.
func SlotOf(schedule, name string) (slot time.Time, ok bool) {
	slot, ok = parseSlotSuffix(name)
	return slot, ok && name == Name(schedule, slot)
}

// DrillSlotOf is the inverse of DrillName.
func DrillSlotOf(schedule, name string) (slot time.Time, ok bool) {
	slot, ok = parseSlotSuffix(name)
	return slot, ok && name == DrillName(schedule, slot)
}

// PrefixOf returns the part of a name that precedes its slot, or "" if the name does not end with a slot.
func PrefixOf(name string) string {
	if _, ok := parseSlotSuffix(name); !ok {
		return ""
	}
	return name[:len(name)-len(slotLayout)]
}

func parseSlotSuffix(name string) (time.Time, bool) {
	if len(name) < len(slotLayout) {
		return time.Time{}, false
	}
	slot, err := time.ParseInLocation(slotLayout, name[len(name)-len(slotLayout):], time.UTC)
	return slot, err == nil
}

// MaxStartDelay is how long after the time in its name, apart from jitter, a scheduled backup may start.
const MaxStartDelay = time.Hour

// MaxNameLead is how far in the future the time in the name of a scheduled backup may be, if earlier names are taken.
const MaxNameLead = 5 * time.Minute
