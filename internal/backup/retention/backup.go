package retention

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// State is the phase of a backup. An unknown value counts as Running.
type State string

// A Complete backup has its manifest in the store. A Failed backup will never have one. A Missing backup was complete,
// and was then deleted from the store outside Quorate.
const (
	Running  State = "Running"
	Complete State = "Complete"
	Failed   State = "Failed"
	Missing  State = "Missing"
)

// Verification is how a complete backup was verified.
type Verification string

// None, like any unknown value, means that the backup is not verified. Hash means that it was read back from the store
// and matched the upload. Restore means that it was also restored, and etcd was started on it.
const (
	None    Verification = "None"
	Hash    Verification = "Hash"
	Restore Verification = "Restore"
)

// Backup is one backup of the schedule. Names are unique.
type Backup struct {
	Name     string
	Created  time.Time
	State    State
	Verified Verification
	// Cluster is the etcd cluster ID of the source cluster.
	Cluster string
	// Lineage sets apart unrelated data under one name, such as an external etcd and its replacement. The rules count each by itself.
	Lineage string
	// Period identifies the part of the archive, without a gap, in which the backup was made. It is empty if that is unknown.
	Period string
	// Size is the stored size in bytes.
	Size int64
}

// IsVerified reports whether the backup is complete and verified. Only such a backup may replace an older verified one.
func (b Backup) IsVerified() bool {
	return b.State == Complete && (b.Verified == Hash || b.Verified == Restore)
}

// sortNewestFirst returns a sorted copy. Ties are broken by name, so that the input order has no effect.
func sortNewestFirst(backups []Backup) []Backup {
	sorted := slices.Clone(backups)
	slices.SortFunc(sorted, func(a, b Backup) int {
		return cmp.Or(b.Created.Compare(a.Created), strings.Compare(b.Name, a.Name))
	})
	return sorted
}

// filter returns the matching backups, in their original order.
func filter(backups []Backup, matches func(Backup) bool) []Backup {
	return slices.DeleteFunc(slices.Clone(backups), func(b Backup) bool { return !matches(b) })
}

// groupBy divides backups by a key, and keeps their order within each group.
func groupBy(backups []Backup, key func(Backup) string) map[string][]Backup {
	groups := map[string][]Backup{}
	for _, b := range backups {
		groups[key(b)] = append(groups[key(b)], b)
	}
	return groups
}
