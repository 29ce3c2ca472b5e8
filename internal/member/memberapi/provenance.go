package memberapi

import (
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// PathProvenance accepts a ProvenanceRequest by POST and responds with a Report. The request is idempotent.
const PathProvenance = "/v1/provenance"

// StateHeld means that etcd does not run, because the volume may not have the newest data. See Provenance.Holds.
// Report.Log, Report.Database and Report.LocalMembers describe the data.
const StateHeld State = "Held"

// Provenance is what the operator has recorded on a volume about the age of its data. It applies to one timeline, so
// a fork of the volume starts without it.
type Provenance struct {
	// Version counts the writes, so that a delayed request cannot undo a later one. It is zero before the first.
	Version int64 `json:"version,omitempty"`
	// Identity is the PersistentVolume on which the data was first seen. It is zero until the operator has recorded it.
	Identity VolumeIdentity `json:"identity,omitzero"`
	// HasStore is true if the cluster has a backup store, from which another site may recover it.
	HasStore bool `json:"hasStore,omitempty"`
	// Finding is nil unless the operator has found that the data is a copy, or is not the newest.
	Finding *Finding `json:"finding,omitempty"`
	// SupersededBy is the in-place restore that replaces this volume, or nil.
	SupersededBy *Supersession `json:"supersededBy,omitempty"`
	// UnneededRestores names the EtcdRestores that have failed because this timeline had a quorum. They never run.
	UnneededRestores []string `json:"unneededRestores,omitempty"`
}

// Holds reports whether etcd must not start on the volume.
func (p Provenance) Holds() bool { return p.Finding.Holds() || p.SupersededBy != nil }

// ConcernsCluster reports whether the record is a reason not to serve the data of the other members either.
func (p Provenance) ConcernsCluster() bool {
	return p.Finding != nil && !p.Finding.Alone || p.SupersededBy != nil
}

// Supersession names the EtcdRestore that has moved a cluster to other volumes.
type Supersession struct {
	Name string `json:"name"`
	UID  string `json:"uid"`
	// Earlier is the mark that the volume already had, or nil. It applies again if this restore is rolled back.
	Earlier *Supersession `json:"earlier,omitempty"`
}

// VolumeIdentity tells a volume from its copies.
type VolumeIdentity struct {
	// Name is the name of the PersistentVolume.
	Name string `json:"name"`
	// Handle locates the storage. It is empty if it is unknown. Only the operator interprets it.
	Handle string `json:"handle,omitempty"`
	// Node is set if Handle is a path on a node. It is empty if it is unknown.
	Node string `json:"node,omitempty"`
}

// FindingKind says why data cannot be served as it is.
type FindingKind string

const (
	// FindingCopied means that the volume, or so many volumes that the originals are no quorum, are copies.
	FindingCopied FindingKind = "Copied"
	// FindingRetained means that a new EtcdCluster has found this data, although its spec names a backup or a moment to start from.
	FindingRetained FindingKind = "Retained"
	// FindingBehind means that the timeline had reached a higher revision than the members have now.
	FindingBehind FindingKind = "Behind"
	// FindingSuperseded means that a later timeline has taken the place of this one.
	FindingSuperseded FindingKind = "Superseded"
)

// Witness is the source of a Finding.
type Witness string

// The witnesses.
const (
	WitnessVolumes  Witness = "Volumes"
	WitnessOperator Witness = "Operator"
	WitnessMember   Witness = "Member"
	WitnessStore    Witness = "Store"
)

// Finding is the result of a cold start's check that did not pass.
type Finding struct {
	Kind    FindingKind `json:"kind"`
	Witness Witness     `json:"witness"`
	// Alone is true if the finding concerns only this volume. The other members serve, and replace it.
	Alone bool `json:"alone,omitempty"`
	// Revision is the highest revision that a member had at the start. It is zero if that is unknown.
	Revision int64 `json:"revision,omitempty"`
	// NewestRevision is the revision that the witness has of this timeline. For FindingSuperseded, it is Successor.ForkRevision
	// plus the successor's writes in the store. It is zero if it is unknown.
	NewestRevision int64 `json:"newestRevision,omitempty"`
	// Successor is set for FindingSuperseded.
	Successor Successor `json:"successor,omitzero"`
	// Late is true if the cluster already served clients. Such a finding stops no member.
	Late bool `json:"late,omitempty"`
	// WasLate is true if the finding was late, and holds since a later cold start.
	WasLate bool `json:"wasLate,omitempty"`
}

// Holds reports whether the finding keeps etcd from running. It is false for nil.
func (f *Finding) Holds() bool { return f != nil && !f.Late }

// HasServed reports whether clients were served on the data in question. Its revisions then prove nothing. It is false for nil.
func (f *Finding) HasServed() bool { return f != nil && (f.Late || f.WasLate) }

// Successor is a timeline that has taken the place of another.
type Successor struct {
	Timeline etcd.ClusterID `json:"timeline"`
	// Cluster is the "namespace/name" under which it writes to the store, or empty if the store is not the witness.
	Cluster string `json:"cluster,omitempty"`
	// BeganUnix is when it began, in seconds since 1970, or zero if that is unknown.
	BeganUnix int64 `json:"beganUnix,omitempty"`
	// ForkRevision is the last revision of the earlier timeline that it has, or zero if that is unknown.
	ForkRevision int64 `json:"forkRevision,omitempty"`
}

// FormatBeginning returns BeganUnix in the format of RFC 3339.
func (s Successor) FormatBeginning() string {
	return time.Unix(s.BeganUnix, 0).UTC().Format(time.RFC3339)
}

// ProvenanceRequest replaces the Provenance of a volume with data. The agent rejects the request if the IDs name another
// volume or timeline, or unless Provenance.Version is one above the stored one.
//
// A Finding that holds stops a running etcd. SupersededBy does not: it applies from the next start. If nothing holds
// a member any more, it starts.
type ProvenanceRequest struct {
	VolumeID   string         `json:"volumeID"`
	ClusterID  etcd.ClusterID `json:"clusterID"`
	Provenance Provenance     `json:"provenance"`
	// ClosedGates lists the members that kept clients out when the operator judged the data. If one of them has begun to serve, the
	// agent rejects the request, because the finding is then late, or even wrong.
	ClosedGates []etcd.MemberID `json:"closedGates,omitempty"`
}
