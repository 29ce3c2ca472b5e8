package moveplan

import "github.com/quorate/quorate/internal/lib/etcd"

// Observation is what Kubernetes has of a move. The target is read before the source.
type Observation struct {
	Target Target
	Source Source
}

// Record is the progress of a move, as the annotation of its target has it. The JSON names are those of earlier releases.
type Record struct {
	// Fence identifies the move. It is zero if there is no record.
	Fence etcd.Fence `json:"fence,omitempty"`
	// IsFenced is set before the fence is raised, together with Auth and MinRevision. The annotation has a time in its place.
	IsFenced bool             `json:"-"`
	Auth     etcd.AuthVersion `json:"auth,omitzero"`
	// MinRevision is one that the source has had. A source with a lower one has lost its data.
	MinRevision int64 `json:"minRevision,omitempty"`
	// Revision is the last one of the source. It is set once the target is known to have all data, before any client is led to it.
	Revision int64 `json:"revision,omitempty"`
	// Canceled is set before the target is deleted. It excludes Target.IsOpening.
	Canceled bool `json:"canceled,omitempty"`
	// KeepsVolumes is set with Canceled if the target has a complete copy, and the source has not shown the fence.
	KeepsVolumes bool `json:"keepsVolumes,omitempty"`
}

// Claim is the progress of a move, as the annotation of a managed source has it. It keeps other imports away. It is in the object
// that a stop changes, so stopping, opening and undoing exclude each other. The JSON names are those of earlier releases.
type Claim struct {
	// Fence is that of the Record. It is zero if there is no claim.
	Fence etcd.Fence `json:"fence"`
	// Revision and Auth are those of the Record. They are set when the source is stopped.
	Revision int64            `json:"revision,omitempty"`
	Auth     etcd.AuthVersion `json:"auth,omitzero"`
	// Undoing is set before the source is started again. A repeated command clears it, unless the undo has become final with Canceled.
	Undoing  bool `json:"undoing,omitempty"`
	Canceled bool `json:"canceled,omitempty"`
	// Open is set before the target may accept writes.
	Open bool `json:"open,omitempty"`
}

// Record returns the part of a deleted target's record that the claim has. The fence may have been raised.
func (c Claim) Record() Record {
	return Record{Fence: c.Fence, IsFenced: true, Auth: c.Auth, Revision: c.Revision}
}

// KeepsSourceDown reports whether the move has stopped the source, and no undo wants it to run again.
func (c Claim) KeepsSourceDown() bool { return c.Revision != 0 && !c.Undoing && !c.Canceled }

// Target is the EtcdCluster that has the name of the move's target. It may belong to another move, or to none.
type Target struct {
	// ID is the fence that follows from the cluster's UID. It is zero if no cluster has the name. It differs from Record.Fence
	// if the cluster was created on the volumes of a deleted target.
	ID etcd.Fence
	// Record is zero unless the cluster belongs to an unfinished move from this source.
	Record Record
	// IsOpening is true once the operator may lift the cluster's fence, and IsOpen once it has.
	IsOpening, IsOpen bool

	// HasOperator is true once an operator has responded.
	HasOperator bool
	// AwaitsMove is true while the operator refuses writes for a move, whether or not the cluster has a Record.
	AwaitsMove bool
	// IsRehearsed is true while every member has a trial copy.
	IsRehearsed bool
	// HasUselessRehearsal is true if the rehearsal has failed, or was for another manifest than this command's.
	HasUselessRehearsal bool
	HasUnusableCA       bool
	// HasStarted is true once the members have formed a cluster.
	HasStarted bool
	// Revision is that of the last copy. It is zero until the members serve that copy.
	Revision int64

	// HasPods is observed only after the target was deleted.
	HasPods bool
	// OldNames is zero unless the cluster has replaced this StatefulSet.
	OldNames OldNames
}

// Permits reports whether a write of the record that was decided on t may be applied to current.
func (t Target) Permits(current Target) bool {
	return t.ID == current.ID && t.Record == current.Record && t.IsOpening == current.IsOpening
}

// OldNames is what a completed move has left for its repair.
type OldNames struct {
	// Fence and Revision are what the source has as long as it has accepted no write since the move.
	Fence    etcd.Fence
	Revision int64
	// IsFromClaim is true if the cluster lacks its annotation. Only the user then knows that it has the data of the move.
	IsFromClaim bool
	// IsOfOtherSource is true if the StatefulSet was created after the move.
	IsOfOtherSource bool
}

// Control tells who stops a source.
type Control uint8

const (
	// Managed is a StatefulSet or an EtcdCluster. The command claims and stops it.
	Managed Control = iota + 1
	// External is an etcd that only the user can stop.
	External
	// Deleted was a StatefulSet or an EtcdCluster.
	Deleted
)

// Source is the Kubernetes object of a source. All fields but Control are zero unless that is Managed.
type Source struct {
	Control Control
	// Claim may be that of another move. ClaimNamesTarget is true if it has the location and name of this command's target.
	Claim            Claim
	ClaimNamesTarget bool
	// Generation changes with the spec.
	Generation int64
	// IsStopped is true if the spec asks for no pods, and IsDown if also none may run.
	IsStopped, IsDown bool
	// CannotRestart is true if the source would not come back from a stop with its data and the fence.
	CannotRestart bool
	// AwaitsReadiness is true if the claim is canceled, and a Service would be empty without the pods that are not ready.
	AwaitsReadiness bool
}

// isRunning reports whether the spec of a managed source asks for pods.
func (s Source) isRunning() bool { return s.Control == Managed && !s.IsStopped }

// Permits reports whether a write of the claim that was decided on s may be applied to current.
func (s Source) Permits(current Source) bool {
	return s.Claim == current.Claim && s.Generation == current.Generation && s.IsStopped == current.IsStopped
}

// Inspection is what the source's etcd has answered at one moment. It is zero if there is none. If the source has not answered,
// only IsDone is set.
type Inspection struct {
	IsDone, HasAnswered bool

	// HasFence is true if the source has the fence of the record. OtherFence is another one, or zero.
	HasFence   bool
	OtherFence etcd.Fence
	// IsFull and IsCorrupt are the alarms that etcd raises itself.
	IsFull, IsCorrupt bool
	Revision          int64
	Auth              etcd.AuthVersion

	// FenceOwner is set only by FindFences.
	FenceOwner FenceOwner
}

// FenceOwner is the state of a cluster in the target's namespace whose fence the source has. It is zero if there is none.
type FenceOwner uint8

const (
	// OwnerIsMoving is the target of an unfinished move.
	OwnerIsMoving FenceOwner = iota + 1
	// OwnerIsOpen may have accepted writes.
	OwnerIsOpen
)

// IsAt reports whether the source has the fence, and this revision.
func (i Inspection) IsAt(revision int64) bool { return i.HasFence && i.Revision == revision }

// HasAlarm reports whether an alarm other than the move's fence blocks writes.
func (i Inspection) HasAlarm() bool { return i.OtherFence != 0 || i.IsFull || i.IsCorrupt }

// findAlarm returns why the source must not be fenced, or "".
func (i Inspection) findAlarm() Reason {
	switch {
	case !i.HasAnswered:
		return SourceSilent
	case i.OtherFence != 0:
		return OtherImport
	case i.IsFull:
		return SourceFull
	case i.IsCorrupt:
		return SourceCorrupt
	}
	return ""
}

// FindChange returns why the copy of a fenced source cannot be used, or "". A source that has not answered shows no change.
//
// The fence alone proves too little. A job that runs `etcdctl alarm disarm` lifts it, it does not protect users and roles, and
// etcd 3.4 and 3.5 stop enforcing it when a NOSPACE alarm is raised or cleared.
func (i Inspection) FindChange(r Record) Reason {
	isVerified := r.Revision != 0
	switch {
	case !i.HasAnswered:
		return ""
	case !i.HasFence:
		return FenceLifted
	case isVerified && i.Revision != r.Revision:
		return RevisionChanged
	case i.Auth != r.Auth:
		return UsersChanged
	case !isVerified && i.OtherFence != 0: // Of two imports that fence the source at once, at least one sees the other.
		return OtherImport
	case !isVerified && i.IsCorrupt:
		return SourceCorrupt
	}
	return ""
}
