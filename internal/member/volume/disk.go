package volume

import (
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// Disk holds the facts that Inspect found on a volume. Package boot evaluates them.
type Disk struct {
	// AccessError is the error from reading or writing the volume, or empty.
	AccessError string
	// RecordError is the error from parsing volume.json or provenance.json, or empty.
	RecordError string
	// FormatError describes a format that this build does not know, or is empty. If it is set, no other file was read.
	FormatError string
	// Record is the content of volume.json. Its ID is empty if the file is missing or unreadable.
	Record
	// Provenance is the content of provenance.json, or zero.
	Provenance memberapi.Provenance
	// Host is the peer address of the inspecting pod, and StartID identifies the current start of that pod.
	Host, StartID string
	// ForeignDir is a directory with the data of another application. It is empty if there is none or if the volume is
	// already authorized.
	ForeignDir string

	WAL      WAL
	Database Database
	Space    Space
	// ForkShortfall is the result of Layout.ForkShortfall.
	ForkShortfall int64

	// Crashes is the number of consecutive etcd starts that crashed.
	Crashes   int
	LastError string // error of the latest crash
	// ApplyCrashes is the number of consecutive runs in which etcd panicked while it applied its log.
	ApplyCrashes int
	ApplyPanic   string // first line of the latest such panic

	// Binary is the embedded etcd release.
	Binary etcd.Version
}

// Condition is the state of the WAL or the database.
type Condition int

const (
	// Absent means that the file does not exist.
	Absent Condition = iota
	// Readable means that the file passed all checks.
	Readable
	// Corrupt means that the file exists and etcd could not start on it.
	Corrupt
	// ReadFailed means that an I/O error occurred, so the content is unknown.
	ReadFailed
)

// String returns the name of the condition for logs.
func (c Condition) String() string {
	return [...]string{"absent", "readable", "corrupt", "unread"}[c]
}

// MarshalText returns the name of the condition for structured logs.
func (c Condition) MarshalText() ([]byte, error) { return []byte(c.String()), nil }

// WAL summarizes the write-ahead log.
type WAL struct {
	Condition Condition
	Problem   string // the error if Condition is Corrupt or ReadFailed

	// ClusterID and MemberID come from the WAL's metadata. They are zero if it was not read.
	ClusterID etcd.ClusterID
	MemberID  etcd.MemberID

	// HardState is true if the first save completed. A member neither votes nor acknowledges entries before that, so a
	// WAL without a hard state can be discarded safely.
	HardState bool
	Commit    uint64 // the last index known as committed
	Last      uint64 // the last index in the log
	LastTerm  uint64 // the term of the last index
	Snapshot  uint64 // the index from which etcd will replay
}

// LastPosition returns the last entry of the WAL, or nil if the WAL is unreadable or has no hard state.
func (w WAL) LastPosition() *memberapi.LogPosition {
	if w.Condition != Readable || !w.HardState {
		return nil
	}
	return &memberapi.LogPosition{Term: w.LastTerm, Index: w.Last}
}

// Database summarizes etcd's bbolt file.
type Database struct {
	Condition Condition
	Problem   string // the error if Condition is Corrupt or ReadFailed

	Applied     uint64       // the last applied raft index
	AppliedTerm uint64       // the term of that index
	Revision    int64        // revision of the last key that was written
	Members     etcd.Members // the member list at the applied index
	// Storage and Cluster are the storage version and the cluster version. Each is nil until etcd has recorded it.
	Storage, Cluster *etcd.Version
	// Received lists the raft indexes of database snapshots that a leader sent and that etcd has not installed yet.
	Received []uint64
}

// LastPosition returns the last applied entry, or the zero value if the database is not readable.
func (db Database) LastPosition() memberapi.DatabasePosition {
	if db.Condition != Readable {
		return memberapi.DatabasePosition{}
	}
	return memberapi.DatabasePosition{Term: db.AppliedTerm, Index: db.Applied, Revision: db.Revision}
}

// HasError reports whether the inspection is incomplete. The agent must not change such a volume on its own.
func (d Disk) HasError() bool {
	return d.AccessError != "" || d.RecordError != "" || d.FormatError != ""
}

// Contents classifies the etcd data on the volume for the report.
func (d Disk) Contents() memberapi.Contents {
	switch {
	case d.WAL.Condition == Absent && d.Database.Condition == Absent && d.HasError():
		return memberapi.ContentsUnknown // the inspection stopped before it reached etcd's files
	case d.WAL.Condition == Absent && d.Database.Condition == Absent:
		return memberapi.ContentsEmpty
	case d.WAL.Condition == Absent && d.Database.Applied == 0:
		return memberapi.ContentsNotBootstrapped // etcd creates the database before the WAL
	case d.WAL.Condition == Readable && !d.WAL.HardState && d.Database.Applied == 0:
		return memberapi.ContentsNotBootstrapped
	default:
		return memberapi.ContentsData
	}
}
