package memberapi

import "github.com/quorate/quorate/internal/lib/etcd"

// State says what an agent is doing.
type State string

const (
	// StateWaiting: the disk holds no cluster's data and waits to be authorized.
	StateWaiting State = "Waiting"
	// StateStarting: etcd was started and has not joined its cluster yet, or its
	// first data is being restored from a snapshot.
	StateStarting State = "Starting"
	// StateRunning: etcd runs. It may still lack a leader.
	StateRunning State = "Running"
	// StateRefused: the agent will not start etcd on this disk; Reason and
	// Message say why and what to do.
	StateRefused State = "Refused"
	// StateRemoved: the cluster has removed this member; etcd is stopped.
	StateRemoved State = "Removed"
	// StateStopping: the pod was told to stop.
	StateStopping State = "Stopping"
)

// Reason names a refusal, CamelCase, for conditions and Events.
type Reason string

const (
	// ReasonForeignData: the volume has the data of another cluster or member.
	// Next: Put the right volume back, or declare the member lost.
	ReasonForeignData Reason = "ForeignData"
	// ReasonCopiedVolume: the volume is a copy of one that belongs to another pod.
	// Next: Make a new cluster of it: docs/restore.md#from-a-copied-volume.
	ReasonCopiedVolume Reason = "CopiedVolume"
	// ReasonNotAuthorized: the volume has data that Quorate does not know.
	// Next: Make a new cluster of it under another name: docs/restore.md#from-a-copied-volume. Only if nobody needs it, delete the PVC and the pod.
	ReasonNotAuthorized Reason = "NotAuthorized"
	// ReasonNewerData: a newer release of etcd has written the data.
	// Next: Set spec.version to that release line or a newer one.
	ReasonNewerData Reason = "NewerData"
	// ReasonCorruptWAL: the write-ahead log is corrupt: two starts of the pod found it. The database may be whole.
	// Next: None while the others are a quorum: the member is replaced. Without one: docs/lost-quorum.md#a-log-is-corrupt-and-its-database-is-whole.
	ReasonCorruptWAL Reason = "CorruptWAL"
	// ReasonCorruptDatabase: the database is corrupt: two starts of the pod found it.
	// Next: None. The member is replaced while the others are a quorum.
	ReasonCorruptDatabase Reason = "CorruptDatabase"
	// ReasonDataLost: the data of the member is gone: two starts of the pod found it.
	// Next: None. The member is replaced while the others are a quorum.
	ReasonDataLost Reason = "DataLost"
	// ReasonSuspectedDataLoss: one start of the pod found the data gone or corrupt. That proves nothing until another
	// start finds the same.
	// Next: None. The pod restarts to check again.
	ReasonSuspectedDataLoss Reason = "SuspectedDataLoss"
	// ReasonBadConfig: etcd does not accept its settings.
	// Next: Correct spec.etcd.
	ReasonBadConfig Reason = "BadConfig"
	// ReasonVolumeUnusable: the volume cannot be read, written or locked.
	// Next: Fix the volume. Often it is full, read-only, or owned by another user.
	ReasonVolumeUnusable Reason = "VolumeUnusable"
	// ReasonCrashed: etcd crashed several times while it started.
	// Next: Read the pod's log.
	ReasonCrashed Reason = "Crashed"
)

// Contents says what lies on a volume.
type Contents string

const (
	// ContentsEmpty: no data directory.
	ContentsEmpty Contents = "Empty"
	// ContentsNotBootstrapped: a WAL with only metadata, killed while being bootstrapped.
	// While the cluster is not formed it counts as empty.
	ContentsNotBootstrapped Contents = "Unborn"
	// ContentsData: a WAL with a hard state or an entry.
	ContentsData Contents = "Data"
)

// Volume is what an agent knows of the disk below it.
type Volume struct {
	// ID is a UUID that the agent created when it first saw this volume. An
	// emptied or replaced volume has another one.
	ID       string   `json:"id"`
	Contents Contents `json:"contents"`
	// Starts is how many starts of the pod, some minutes apart, have found the volume empty and
	// never authorized; zero from an agent that does not count them. Again: the next would count.
	Starts int  `json:"starts,omitempty"`
	Again  bool `json:"again,omitempty"`
	// Authorization is what the operator authorized this volume to; nil if nothing.
	Authorization *Authorization `json:"admission,omitempty"`
	// Kept is the release line before the step to which a snapshot of the database
	// was taken that lies on the volume; empty when none does.
	Kept string `json:"kept,omitempty"`
	// Halted is the grant under which etcd is kept from starting; empty when it is not.
	Halted string `json:"halted,omitempty"`
	// Survived is the last grant under which this member became a cluster of its own.
	Survived string `json:"survived,omitempty"`
}

// Authorization is the identity under which a volume may start by itself. The
// agent writes and syncs it beside the data before the first start.
type Authorization struct {
	// Token is the bootstrap's; empty for a member that joined later.
	Token     string         `json:"token"`
	ClusterID etcd.ClusterID `json:"clusterID"`
	MemberID  etcd.MemberID  `json:"memberID"`
	// Members are the names and peer URLs of the bootstrap, or at the time of joining.
	Members []Peer `json:"members"`
	// Formed is set once the operator has confirmed, and recorded, that the
	// cluster was seen with a quorum. Until then no client is served.
	Formed bool `json:"formed"`
	// Restored is the snapshot with whose data the bootstrap began; nil for one that
	// began empty, and for a member that joined later.
	Restored *Restored `json:"restored,omitempty"`
}

// Restored is a Restore that was granted.
type Restored struct {
	Restore
	// Revision is the first one of the restored cluster: no key was written to it
	// for as long as it is the last.
	Revision int64 `json:"revision"`
}

// Peer is one member of a bootstrap.
type Peer struct {
	Name    etcd.MemberName `json:"name"`
	PeerURL string          `json:"peerURL"`
}

// Report is all that an agent sees.
type Report struct {
	Member  etcd.MemberName `json:"member"`
	State   State           `json:"state"`
	Reason  Reason          `json:"reason,omitempty"`
	Message string          `json:"message,omitempty"`
	// Confirmed: an earlier start of the pod, or of its container, found the same Reason.
	// Only then is a corrupt log or database, or lost data, evidence of a loss. An agent of
	// an older release never says it: it may have read a log that was being written.
	Confirmed bool   `json:"confirmed,omitempty"`
	Volume    Volume `json:"volume"`
	// Binary is the etcd release that the agent embeds, such as "3.7.3".
	Binary string `json:"binary"`
	// Etcd is what the embedded server says of itself; nil unless it runs.
	Etcd *Etcd `json:"etcd,omitempty"`
	// Step is the preparation for another release line, since the agent started;
	// nil when there is none.
	Step *Step `json:"step,omitempty"`
	// Trust is whom the member trusts; nil from an agent that does not tell.
	Trust *Trust `json:"trust,omitempty"`
	// Snapshot is what of a snapshot lies on the volume; nil when nothing does.
	Snapshot *Snapshot `json:"snapshot,omitempty"`
	// Log is how far the member's log goes; nil while etcd runs, or where that cannot
	// be read.
	Log *LogPosition `json:"log,omitempty"`
	// Database is how far the member's database goes, whatever became of the log beside it; nil
	// while etcd runs, and from an agent of an older release.
	Database *DatabasePosition `json:"database,omitempty"`
	// Listed is the cluster as this member has applied it, told while it knows no
	// leader or is halted. It may be of the past.
	Listed etcd.Members `json:"listed,omitempty"`
}

// Etcd is what an embedded server says of itself. All of it is local: nothing
// here was agreed on by a quorum.
type Etcd struct {
	ClusterID    etcd.ClusterID `json:"clusterID"`
	MemberID     etcd.MemberID  `json:"memberID"`
	Leader       etcd.MemberID  `json:"leader"`            // zero: none known
	Stalled      bool           `json:"stalled,omitempty"` // its disk has not answered for some seconds, and no leader is told
	IsLearner    bool           `json:"isLearner,omitempty"`
	Voters       int            `json:"voters,omitempty"` // that it knows of, itself included; zero: not told
	Term         uint64         `json:"term"`
	Index        uint64         `json:"index"`               // raft index committed
	AppliedIndex uint64         `json:"appliedIndex"`        // raft index applied
	Revision     int64          `json:"revision"`            // of the key space; 1 when nothing was ever written
	DBSize       int64          `json:"dbSize"`              // bytes allocated
	DBSizeInUse  int64          `json:"dbSizeInUse"`         // bytes in use
	Quota        int64          `json:"quota"`               // bytes; the configured backend quota
	Version      string         `json:"version"`             // cluster version, such as "3.7.0"; empty while undecided
	Storage      string         `json:"storage,omitempty"`   // release line that the data has the form of; empty if that is not recorded
	Downgrade    string         `json:"downgrade,omitempty"` // release line that the cluster is being downgraded to
	Alarms       []string       `json:"alarms,omitempty"`
	// Corrupt are the members that a CORRUPT alarm names; zero stands for one
	// that etcd could not tell.
	Corrupt []etcd.MemberID `json:"corrupt,omitempty"`
	// NoSpace are the members that a NOSPACE alarm names: nobody can write.
	NoSpace []etcd.MemberID `json:"noSpace,omitempty"`
	// Compacted is the revision before which nothing of the history is left.
	Compacted int64 `json:"compacted"`
	// Hashes are those of the latest compactions, and then those that the operator has
	// asked for, each oldest first.
	Hashes []KeysHash `json:"hashes,omitempty"`
	// Comparing is nil from an agent that hashes nothing by itself.
	Comparing *Comparing `json:"comparing,omitempty"`
	// Defragmenting: the database is being copied, and the member answers nobody.
	// What is reported of the database is what was known before.
	Defragmenting bool `json:"defragmenting,omitempty"`
	// Defragmented is the last defragmentation; nil when there was none since the
	// agent started.
	Defragmented *Defragmentation `json:"defragmented,omitempty"`
	Ready        bool             `json:"ready"` // what /readyz answers
	// Drained is the withdrawal for which this server's clients were last told to
	// connect anew; empty when none was, nil from an agent that knows no drain.
	Drained *string `json:"drained,omitempty"`
}
