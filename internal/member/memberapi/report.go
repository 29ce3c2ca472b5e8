package memberapi

import (
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
)

// State is the lifecycle state of an agent.
type State string

const (
	// StateWaiting means that the volume holds no cluster data and the agent waits for an authorization.
	StateWaiting State = "Waiting"
	// StateStarting means that etcd has not joined its cluster yet, or that its initial data is being restored from a
	// snapshot.
	StateStarting State = "Starting"
	// StateRunning means that etcd is running. It may still have no leader.
	StateRunning State = "Running"
	// StateRefused means that the agent will not start etcd on this volume. Report.Reason and Report.Message give the
	// cause and the next step.
	StateRefused State = "Refused"
	// StateRemoved means that the cluster has removed this member and etcd is stopped.
	StateRemoved State = "Removed"
	// StateStopping means that the pod is terminating.
	StateStopping State = "Stopping"
)

// Reason is the CamelCase cause of a refusal.
type Reason string

// Reasons in a Report. The member cannot import api/reason, which documents them.
const (
	ReasonForeignData         Reason = "ForeignData"
	ReasonCopiedVolume        Reason = "CopiedVolume"
	ReasonNotAuthorized       Reason = "NotAuthorized"
	ReasonNewerData           Reason = "NewerData"
	ReasonOlderData           Reason = "OlderData"
	ReasonUnknownVolumeFormat Reason = "UnknownVolumeFormat"
	ReasonCorruptWAL          Reason = "CorruptWAL"
	ReasonCorruptDatabase     Reason = "CorruptDatabase"
	ReasonDataLost            Reason = "DataLost"
	ReasonSuspectedDataLoss   Reason = "SuspectedDataLoss"
	ReasonBadConfig           Reason = "BadConfig"
	ReasonVolumeUnusable      Reason = "VolumeUnusable"
	ReasonCrashed             Reason = "Crashed"
	ReasonApplyCrashed        Reason = "ApplyCrashed"
)

// Contents classifies the etcd data on a volume.
type Contents string

const (
	// ContentsUnknown means that the agent has not read etcd's files. The volume may hold data.
	ContentsUnknown Contents = ""
	// ContentsEmpty means that the volume has no data directory.
	ContentsEmpty Contents = "Empty"
	// ContentsNotBootstrapped means that the WAL holds only metadata, because the member was killed during its
	// bootstrap. The volume counts as empty until the cluster is formed.
	ContentsNotBootstrapped Contents = "NotBootstrapped"
	// ContentsData means that the WAL holds a hard state or an entry.
	ContentsData Contents = "Data"
)

// Volume describes the agent's volume.
type Volume struct {
	// ID is a UUID that the agent generated when it first saw this volume. An emptied or replaced volume gets a new ID.
	// It is empty if the agent has not read volume.json or cannot interpret it.
	ID       string   `json:"id"`
	Contents Contents `json:"contents"`
	// EmptyStarts counts the pod starts, at least a minute apart, that found the volume empty and never authorized. It
	// is zero if none was counted. RestartWouldCount is true if another start would increase the count.
	EmptyStarts       int  `json:"emptyStarts,omitempty"`
	RestartWouldCount bool `json:"restartWouldCount,omitempty"`
	// Authorization is the identity that the operator authorized for this volume, or nil if there is none.
	Authorization *Authorization `json:"authorization,omitempty"`
	// UpgradeSnapshot is the target release line, such as "3.7", of the pre-upgrade snapshot on the volume. It is
	// empty if there is no such snapshot.
	UpgradeSnapshot string `json:"upgradeSnapshot,omitempty"`
	// Halted is the HaltRequest.Grant that keeps etcd from starting. It is empty if etcd is not halted.
	Halted string `json:"halted,omitempty"`
	// Survived is the Grant of the last ForceNewClusterRequest that this member completed.
	Survived string `json:"survived,omitempty"`
	// ForkShortfall is the number of free bytes that the volume lacks for a ForceNewClusterRequest, which writes a new
	// WAL. It is zero if there is enough space, or if the member is not halted.
	ForkShortfall int64 `json:"forkShortfall,omitempty"`
	// Provenance is nil if the agent cannot record one.
	Provenance *Provenance `json:"provenance,omitempty"`
	// KeepsNode is false for an earlier agent, which drops VolumeIdentity.Node.
	KeepsNode bool `json:"keepsNode,omitempty"`
	// LastStop is zero if the agent does not report it.
	LastStop LastStop `json:"lastStop,omitzero"`
}

// LastStop is how the agent has found the volume while etcd did not run. It does not change when etcd starts.
type LastStop struct {
	// Revision is that of the database, or zero if there is none. It also stays when a finding stops etcd, which may have caught up
	// by then. An older copy would otherwise pass for one that has the last write.
	Revision int64 `json:"revision,omitempty"`
	// WrittenUnix is when the revision last rose while the member served, in seconds since 1970, or zero if that is unknown.
	WrittenUnix int64 `json:"writtenUnix,omitempty"`
}

// Authorization is the identity under which the agent may start etcd on a volume without the operator. The agent syncs
// it to the volume, next to the data, before the first start.
type Authorization struct {
	// Token is the initial cluster token of the bootstrap or the survivor. It is empty for a member that joined later.
	Token     string         `json:"token"`
	ClusterID etcd.ClusterID `json:"clusterID"`
	MemberID  etcd.MemberID  `json:"memberID"`
	// Members are the names and peer URLs of the cluster at the time of the bootstrap or the join.
	Members []Peer `json:"members"`
	// Formed is set once the operator has seen the cluster with a quorum and has recorded that. Until then the member
	// is not ready for clients.
	Formed bool `json:"formed"`
	// Gate is set while the member serves only Quorate. It is not ready for as long.
	Gate *UserGate `json:"gate,omitempty"`
	// Restored is the snapshot from which the cluster was bootstrapped. It is nil if the cluster started empty or from a
	// survivor, or if the member joined later.
	Restored *Restore `json:"restored,omitempty"`
	// Timeline identifies the history of the data. Its ID is ClusterID, and all members have the same record. While
	// Etcd.Revision equals its FirstRevision, no key has been written.
	Timeline timeline.Record `json:"timeline,omitzero"`
}

// Peer is one member of a bootstrap.
type Peer struct {
	Name    etcd.MemberName `json:"name"`
	PeerURL string          `json:"peerURL"`
}

// Report is the agent's complete view of its member.
type Report struct {
	Member  etcd.MemberName `json:"member"`
	State   State           `json:"state"`
	Reason  Reason          `json:"reason,omitempty"`
	Message string          `json:"message,omitempty"`
	// Advice names the entry of the catalog that ends the state in Message. The operator builds its text and its command.
	Advice string `json:"advice,omitempty"`
	// Confirmed is true if an earlier start of the pod or its container found the same Reason. A corrupt WAL, a
	// corrupt database or missing data is evidence of data loss only when it is confirmed.
	Confirmed bool   `json:"confirmed,omitempty"`
	Volume    Volume `json:"volume"`
	// Binary is the etcd release that the agent embeds, such as "3.7.3".
	Binary string `json:"binary"`
	// AgentVersion is the release of Quorate that the agent belongs to, such as "v0.1.0".
	AgentVersion string `json:"agentVersion,omitempty"`
	// VolumeFormat is the format in which this agent writes its volume.
	VolumeFormat int32 `json:"volumeFormat,omitempty"`
	// PendingStart identifies a start of etcd that waits for an AllowStartRequest, or is empty. The state is then StateStarting.
	PendingStart string `json:"pendingStart,omitempty"`
	// Etcd is the status of the embedded server, or nil if etcd is not running.
	Etcd *Etcd `json:"etcd,omitempty"`
	// Upgrade is the preparation for another release line, or nil if none was requested since the agent started.
	Upgrade *UpgradePreparation `json:"upgrade,omitempty"`
	// Trust holds the digests of the member's CA bundles and certificates. Nil means unknown.
	Trust *Trust `json:"trust,omitempty"`
	// Snapshot describes the snapshot that is staged on the volume or being received, or is nil if there is none.
	Snapshot *Snapshot `json:"snapshot,omitempty"`
	// Log is the position of the last WAL entry. It is nil while etcd is running or if the WAL cannot be read.
	Log *LogPosition `json:"log,omitempty"`
	// Database is the last entry that the database applied, regardless of the state of the WAL. It is nil while etcd
	// is running and before the agent has read the volume.
	Database *DatabasePosition `json:"database,omitempty"`
	// LocalMembers is the member list as this member has applied it, and may be stale. It is set only while the member
	// knows no leader, is halted or held, or has a PendingStart.
	LocalMembers etcd.Members `json:"localMembers,omitempty"`
	// Archive is the latest status that an archiver has sent to this agent, or nil.
	Archive *ArchiveStatus `json:"archive,omitempty"`
}

// Etcd is the status of an embedded server. All values are local; none is confirmed by a quorum.
type Etcd struct {
	ClusterID    etcd.ClusterID `json:"clusterID"`
	MemberID     etcd.MemberID  `json:"memberID"`
	Leader       etcd.MemberID  `json:"leader"`            // zero if no leader is known
	Stalled      bool           `json:"stalled,omitempty"` // the disk has not responded for several seconds; Leader is then zero
	IsLearner    bool           `json:"isLearner,omitempty"`
	Voters       int            `json:"voters,omitempty"` // known voters, including this member; zero if unknown
	Term         uint64         `json:"term"`
	Index        uint64         `json:"index"`               // committed raft index
	AppliedIndex uint64         `json:"appliedIndex"`        // applied raft index
	Revision     int64          `json:"revision"`            // revision of the key space; 1 if no key was ever written
	DBSize       int64          `json:"dbSize"`              // bytes allocated
	DBSizeInUse  int64          `json:"dbSizeInUse"`         // bytes in use
	Quota        int64          `json:"quota"`               // bytes; the configured backend quota
	Version      string         `json:"version"`             // cluster version, such as "3.7.0"; empty while undecided
	Storage      string         `json:"storage,omitempty"`   // storage version as a release line; empty if not recorded
	Downgrade    string         `json:"downgrade,omitempty"` // release line that the cluster is being downgraded to
	Alarms       []string       `json:"alarms,omitempty"`
	// Auth lets the operator notice changes of users without a request that etcd writes to its log.
	Auth etcd.AuthVersion `json:"auth,omitzero"`
	// Clients shows who uses plaintext, and which certificates are in use.
	Clients Clients `json:"clients,omitzero"`
	// Position shows whether the cluster went back in time. It is nil until etcd has applied an entry.
	Position *Position `json:"position,omitempty"`
	// ColdStart is nil unless the operator has yet to check this start.
	ColdStart *ColdStart `json:"coldStart,omitempty"`
	// Isolated is true if the member has known no leader for much longer than an election takes.
	Isolated bool `json:"isolated,omitempty"`
	// Corrupt lists the members with a CORRUPT alarm. ID zero stands for a member that etcd could not identify.
	Corrupt []etcd.MemberID `json:"corrupt,omitempty"`
	// Fences lists the fences that stop writes. They count for neither Alarms nor Corrupt.
	Fences []etcd.Fence `json:"fences,omitempty"`
	// NoSpace lists the members with a NOSPACE alarm. The cluster rejects writes while the list is not empty.
	NoSpace []etcd.MemberID `json:"noSpace,omitempty"`
	// NoProgress is empty unless the member has stopped applying entries. Ready is then false.
	NoProgress NoProgress `json:"noProgress,omitempty"`
	// Sending is one running download of a snapshot by a client, such as a backup, or nil.
	Sending *Transfer `json:"sending,omitempty"`
	// Receiving is the leader's database that arrives at a learner, or nil. Its size is unknown here.
	Receiving *Transfer `json:"receiving,omitempty"`
	// SyncLatency is nil until the member has written for two minutes.
	SyncLatency *SyncLatency `json:"syncLatency,omitempty"`
	// VolumeSize and VolumeAvailable describe the volume's file system, in bytes. Both are zero if they are unknown.
	VolumeSize      int64 `json:"volumeSize,omitempty"`
	VolumeAvailable int64 `json:"volumeAvailable,omitempty"`
	// VolumeNearlyFull is true if the volume has had no room for large writes for several seconds.
	VolumeNearlyFull bool `json:"volumeNearlyFull,omitempty"`
	// Compacted is the compaction revision. The history before it is deleted.
	Compacted int64 `json:"compacted"`
	// Usage is nil while the database is small compared with its quota and the memory limit.
	Usage *Usage `json:"usage,omitempty"`
	// Hashes lists the hashes of the latest compactions, followed by those that the operator or a member requested.
	// Each group is ordered oldest first.
	Hashes []KeysHash `json:"hashes,omitempty"`
	// Comparing is the state of the key hashing. Nil means unknown.
	Comparing *ComparisonStatus `json:"comparing,omitempty"`
	// Withheld is empty unless a comparison keeps the member from serving clients. Ready is then false.
	Withheld Withheld `json:"withheld,omitempty"`
	// Differences has "users", "roles" or "leases" if those differed from a majority's after the last comparison.
	Differences []string `json:"differences,omitempty"`
	// Defragmenting is true while the database is being copied. The member serves no client during that time, and the
	// database fields hold their last known values.
	Defragmenting bool `json:"defragmenting,omitempty"`
	// Defragmented is the last defragmentation; nil when there was none since the
	// agent started.
	Defragmented *Defragmentation `json:"defragmented,omitempty"`
	Ready        bool             `json:"ready"` // the result of /readyz
	// Drained is the DrainID of the last drain. It points to an empty string if this server was never drained. Nil
	// means unknown.
	Drained *string `json:"drained,omitempty"`
	// WriteStop is nil if the agent does not know PathStopWrites.
	WriteStop *WriteStop `json:"writeStop,omitempty"`
}
