package volume

import (
	"cmp"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// Disk is what Inspect found on a volume: facts, no judgement.
type Disk struct {
	// Unusable says why the volume could not be read or written; empty if it could.
	Unusable string
	// Damaged says why volume.json could not be understood; empty if it could.
	Damaged string
	// Record is what volume.json says; it has no ID where there is none, or none that can be read.
	Record
	// Host is where peers find the pod that looks, and Start names this start of it.
	Host, Start string
	// Others is a folder with data of somebody else; empty where there is none, or where members have long used the volume.
	Others string

	WAL      WAL
	Database Database

	// Crashes counts the starts of etcd in a row that ended in its death.
	Crashes   int
	LastError string // of the latest of them

	// Binary is the embedded release.
	Binary etcd.Version
}

// Condition says what became of a part of etcd's data.
type Condition int

const (
	// Absent: there is no such file.
	Absent Condition = iota
	// Readable: what was read made sense.
	Readable
	// Corrupt: it is there and etcd could not start on it.
	Corrupt
	// Unread: reading failed, which says nothing of what is there.
	Unread
)

// String names a condition in the log.
func (c Condition) String() string {
	return [...]string{"absent", "readable", "corrupt", "unread"}[c]
}

// MarshalText names a condition in structured logs.
func (c Condition) MarshalText() ([]byte, error) { return []byte(c.String()), nil }

// WAL is what the write-ahead log says.
type WAL struct {
	Condition Condition
	Problem   string // why it is Corrupt or Unread

	// ClusterID and MemberID are of the log's metadata; zero if that was not read.
	ClusterID etcd.ClusterID
	MemberID  etcd.MemberID

	// HardState: a first save was completed. A member promises nothing to
	// anybody before that, so a log without one has nothing to lose.
	HardState bool
	Commit    uint64 // the last index known as committed
	Last      uint64 // the last index in the log
	LastTerm  uint64 // the term of the last index
	Snapshot  uint64 // the index from which etcd will replay
	LastV2    uint64 // the last index with a request of etcd's v2 API; zero: none
}

// End is how far the log goes; nil where that cannot be read.
func (w WAL) End() *memberapi.LogPosition {
	if w.Condition != Readable || !w.HardState {
		return nil
	}
	return &memberapi.LogPosition{Term: w.LastTerm, Index: w.Last}
}

// V2Entries is what is in the way of an upgrade to a release without the v2 API.
func (l Layout) V2Entries() etcdline.V2Entries {
	w := ScanWAL(l.WALDir())
	entries := etcdline.V2Entries{Last: w.LastV2, Snapshot: w.Snapshot}
	if w.Condition != Readable {
		entries.Problem = cmp.Or(w.Problem, "it is gone")
	}
	return entries
}

// Database is what the bbolt file says.
type Database struct {
	Condition Condition
	Problem   string // why it is Corrupt or Unread

	Applied     uint64       // the last index applied to it
	AppliedTerm uint64       // and its term
	Revision    int64        // of the last key that was written
	Members     etcd.Members // the cluster as of that index
	// Storage and Cluster are the versions recorded in it; nil before they are.
	Storage, Cluster *etcd.Version
	// Received are the indexes of whole databases that a leader sent and that
	// etcd has not put in place yet.
	Received []uint64
}

// End is how far the database goes; zero where nothing of it can be read.
func (db Database) End() memberapi.DatabasePosition {
	if db.Condition != Readable {
		return memberapi.DatabasePosition{}
	}
	return memberapi.DatabasePosition{Term: db.AppliedTerm, Index: db.Applied, Revision: db.Revision}
}

// Contents says in the protocol's words what lies on the volume.
func (d Disk) Contents() memberapi.Contents {
	switch {
	case d.WAL.Condition == Absent && d.Database.Condition == Absent:
		return memberapi.ContentsEmpty
	case d.WAL.Condition == Absent && d.Database.Applied == 0:
		return memberapi.ContentsNotBootstrapped // etcd makes the database before the log
	case d.WAL.Condition == Readable && !d.WAL.HardState && d.Database.Applied == 0:
		return memberapi.ContentsNotBootstrapped
	default:
		return memberapi.ContentsData
	}
}
