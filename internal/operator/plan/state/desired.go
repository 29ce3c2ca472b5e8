package state

import "github.com/quorate/quorate/internal/lib/etcd"

// Desired is what the user asks for, as far as a decision depends on it.
type Desired struct {
	// Replicas is how many voters the cluster shall have.
	Replicas int
	// Version is spec.version as written: validated by its pattern only.
	Version string
	// Restores: the cluster begins with the data of a backup.
	Restores bool
	// Exactly: with its very revisions and history. Whoever watched the cluster that
	// was backed up must never be sent to it: it is there to be compared.
	Exactly bool
	// OriginUnchecked: whoever can write to the store may have made that backup.
	OriginUnchecked bool
	// Ephemeral: members have no volumes.
	Ephemeral bool
	// Paused stops every action.
	Paused bool
	// Operator names the operator that shall act, "namespace/name"; empty for
	// whichever comes first.
	Operator string
	// TLSDisabled is spec.tls.disabled.
	TLSDisabled bool
	// Hibernated: no pods, volumes kept.
	Hibernated bool
	// Supervised: no member that serves is restarted before a person approves.
	Supervised bool
	// Approved is the restart that a person approved: see approval.
	Approved string
	// Replace is the member that a person declared lost, or zero.
	Replace etcd.MemberID
	// NoMember is what the annotation for it says where that is no member's ID.
	NoMember string
	// StorageClass is spec.storage.storageClassName; empty when it is not set,
	// and then the class of a claim does not matter.
	StorageClass string
	// StorageSize is spec.storage.size in bytes; zero when it is not set.
	StorageSize int64
	// NewVolumeQuota is etcd's quota in bytes on volumes of StorageSize; zero when that is not set.
	NewVolumeQuota int64
	// Defragmentation is spec.maintenance.defragmentation, at this moment.
	Defragmentation Defragmentation
	// CompareEvery is how often the keys of all members are compared, in seconds; zero:
	// only when etcd is compacted.
	CompareEvery float64
	// SurvivorWanted: spec.quorumLoss is Survivor.
	SurvivorWanted bool
	// CompactOnNoSpace: the history of all keys may go once a database is full.
	CompactOnNoSpace bool
}

// SupportedVersion returns the version, or the reason why it cannot be run.
func (d Desired) SupportedVersion() (etcd.Version, bool) {
	v, err := etcd.ParseVersion(d.Version)
	return v, err == nil && v.Supported()
}

// Defragmentation is when a member's database is copied without its free pages.
type Defragmentation struct {
	// Now: it may begin; false while it is disabled, or out of its hours.
	Now bool
	// Malformed says why the schedule cannot be read; empty when it can.
	Malformed string
	// FreePercent of the database and MinFree bytes must be free.
	FreePercent, MinFree int64
	// MaxPause is how many seconds a member may take.
	MaxPause float64
}
