package state

import (
	"cmp"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// Observation is all that was seen of one cluster in one pass.
type Observation struct {
	// Deleting: the EtcdCluster has a deletion timestamp.
	Deleting bool
	// Self is the operator that observes, "namespace/name".
	Self string
	// Record is what the EtcdCluster's status remembers.
	Record Record
	// Objects are the Kubernetes objects of the cluster, Secrets included.
	Objects []Object
	// OwnerRefsToRemove is what would go with the EtcdCluster, and is to stay.
	OwnerRefsToRemove Retention
	// OwnerRefsToAdd are claims from before a restore that would stay, and are to go with the EtcdCluster.
	OwnerRefsToAdd []string
	// Certificates is what the Secrets hold.
	Certificates Certificates
	// Members has one entry for each ordinal that exists or shall exist, in
	// order and without a gap: those of the StatefulSet, of the spec, of any pod
	// or claim, and of the member list.
	Members []Member
	// Pods is how many pods the StatefulSet shall run; NoStatefulSet when there
	// is none.
	Pods int
	// ClaimTemplateDiff says how the StatefulSet's claim template differs from what
	// the spec asks for; empty when it does not.
	ClaimTemplateDiff string
	// Etcd is the cluster's own linearizable answer.
	Etcd EtcdView
	// Template is how the pods' template stands to the spec.
	Template Template
	// BackupSource is the backup to begin with; nil where there is none, or the cluster
	// was formed.
	BackupSource *BackupSource
	// SkippedRestore is not nil while the cluster is to begin with a backup, and has not. Any data is then from before.
	SkippedRestore *SkippedRestore
	// RestoreRequest is the EtcdRestore that is carried out or, where none is, the next
	// one; nil for none.
	RestoreRequest *RestoreRequest
	// LostLong: quorum has been lost for as long as spec.quorumLossAfter says.
	LostLong bool
	// Waking: the cluster was hibernated until a moment ago, and has not had a quorum since.
	Waking bool
	// OtherEpochPVCs are the claims of other epochs than the record's.
	OtherEpochPVCs []Volume
	// Unlabelled are looked for only before a cluster has a StatefulSet of its epoch, and before a restore goes over to new volumes.
	Unlabelled Unlabelled
	// StaleEpoch: the StatefulSet makes volumes of another epoch than the record's.
	StaleEpoch bool
	// Refused says why the API server has refused an action for good, by its name: only
	// of those that Deferrable names.
	Refused map[string]Failure
}

// Retention lists the PVCs and Secrets whose owner reference must be removed, so that they outlive the EtcdCluster.
type Retention struct {
	Claims, Secrets []string
	// Recorded is true while the status reports that volumes may be deleted with the EtcdCluster.
	// An admission policy rejects the deletion until that is cleared.
	Recorded bool
}

// Names joins the names of the PVCs and Secrets for a message. It returns "Volumes" if there are none.
func (r Retention) Names() string {
	return cmp.Or(strings.Join(slices.Concat(r.Claims, r.Secrets), ", "), "Volumes")
}

// Template is how the StatefulSet's pod template stands to what the spec asks
// for, as far as a member has to restart for it.
type Template struct {
	// Wanted names what the spec asks for: a short hash of it.
	Wanted string
	// Version is the etcd release in the template by now; empty if not known.
	Version string
	// Changes says what of it the template does not follow, as a clause for
	// people; empty when it follows.
	Changes Changes
	// Quota is the largest size of etcd's database that the spec asks for, in bytes; 0 if not known.
	Quota int64
	// PodRefused is why a new pod would not start: all nodes are too small, or a ResourceQuota or a LimitRange is against it.
	// PodInDoubt is why that is not known: a policy may refuse only the operator's dry run. Both follow the word "because".
	PodRefused, PodInDoubt *Problem
	// Validation is what the image to come makes of it; Verdict is why it does
	// not accept it, Trouble why it cannot be asked.
	Validation Validation
	Verdict    string
	Problem    *Problem
}

// Validation is how far the validation of a change has come; empty when it was
// not begun.
type Validation string

const (
	ValidationRuns   Validation = "Runs"
	ValidationPassed Validation = "Passed"
	ValidationFailed Validation = "Failed"
)

// NoStatefulSet is Observation.Pods while there is no StatefulSet.
const NoStatefulSet = -1

// Record is what the operator wrote down about a cluster, under the
// resourceVersion it had read: it survives the operator.
type Record struct {
	// Operator is the one that claimed the cluster.
	Operator string
	// ClusterID is not zero once the cluster was seen with a quorum.
	ClusterID etcd.ClusterID
	// Bootstrap is the grant under which the cluster forms or formed.
	Bootstrap *Bootstrap
	// Joining is the last volume that was authorized as a learner.
	Joining *Joining
	// Outvoted is what Observation.Outvoted gave in the last pass.
	Outvoted []etcd.MemberID
	// CompletedRotation is the value of the annotation for which the authorities were replaced.
	CompletedRotation string
	// Epoch says which of its sets of volumes the cluster lives on; the first is 1.
	Epoch int
	// Restore is the restore that is carried out, or was the last one.
	Restore *RestoreRecord
}

// Joining ties an ID of the member list to the one volume that may bear it: a
// learner that has lost its volume may have acknowledged entries, so its ID
// never goes to another one.
type Joining struct {
	ID       etcd.MemberID
	Name     etcd.MemberName
	VolumeID string
}

// Bootstrap is a one-time grant: these volumes, and no others, may form a cluster.
type Bootstrap struct {
	Token   string
	Members []BootstrapMember
	// Restore is the snapshot that it begins with; nil for none.
	Restore *memberapi.Restore
	// Discarding: the bootstrap failed; its volumes are being wiped.
	Discarding bool
}

// BootstrapMember is one volume of a grant.
type BootstrapMember struct {
	Name     etcd.MemberName
	VolumeID string
}

// GrantedVolumeID returns the volume that the grant names for a member.
func (b *Bootstrap) GrantedVolumeID(name etcd.MemberName) (string, bool) {
	for _, m := range b.Members {
		if m.Name == name {
			return m.VolumeID, true
		}
	}
	return "", false
}

// ObjectState says how a live object compares with what it shall be.
type ObjectState string

const (
	ObjectCurrent ObjectState = "Current"
	ObjectMissing ObjectState = "Missing"
	// ObjectDrifted: somebody else has changed it.
	ObjectDrifted ObjectState = "Drifted"
	// ObjectOutdated: what it shall be has changed since it was applied.
	ObjectOutdated ObjectState = "Outdated"
	// ObjectTaken: the name belongs to somebody else.
	ObjectTaken ObjectState = "Taken"
	// ObjectOrphaned: Quorate made it for a cluster of this name, and it has no owner any
	// more: the EtcdCluster was deleted without its dependents, or restored from a backup.
	ObjectOrphaned ObjectState = "Orphaned"
	// ObjectSurplus: it is this cluster's and shall not be there.
	ObjectSurplus ObjectState = "Surplus"
	// ObjectLeaving: it belongs to a former life of the cluster, or is being
	// deleted, and will be gone soon.
	ObjectLeaving ObjectState = "Leaving"
)

// Differs reports whether the object is the cluster's, and has to be applied again.
func (s ObjectState) Differs() bool { return s == ObjectDrifted || s == ObjectOutdated }

// Object is one Kubernetes object of the cluster.
type Object struct {
	Kind, Name string
	State      ObjectState
	// Detail says what drifted, or who holds the name.
	Detail string
	// ForClients: only clients need it.
	ForClients bool
}

// Source is what is wrong with one Secret that certificates come from.
type Source struct {
	// Name is the Secret's; empty when it is about all of them.
	Name   string
	Reason reason.Reason
	// Message names the object, the field and the way out, without a full stop.
	Message string
}

// Certificates is what the cluster's Secrets hold, already assessed.
type Certificates struct {
	// SecretsToIssue are the Secrets to issue or renew, authorities first.
	SecretsToIssue []string
	// Due: one of them is wanted because of its age.
	Due bool
	// Early: all that is wanted is to renew certificates that are valid still.
	Early bool
	// Misowned are authorities that are to go with the EtcdCluster, or to stay, since
	// spec.storage.whenDeleted was changed.
	Misowned []string
	// LostAuthorities are the authorities without a usable key. While the
	// cluster is not formed they are created anew, afterwards never.
	LostAuthorities []string
	// OperatorLockedOut: the operator has no certificate for its members, and none can be issued.
	OperatorLockedOut bool
	// Unsigned: members have no certificates to start with, and no authority that could sign them.
	Unsigned bool
	// Foreign are leaf Secrets that another authority signed than the present
	// one. While the cluster is not formed they are issued anew; afterwards it
	// means that the authority was replaced, and issuing from it would part
	// the members.
	Foreign []string
	// ForeignTo is the Secret of the authority that should have signed the first of them.
	ForeignTo string
	// ForeignInUse: the members or the operator use one of them, and not only clients.
	ForeignInUse bool
	// ForeignToMembers: the members' own Secret is one of them.
	ForeignToMembers bool
	// Problems are what is wrong with Secrets that exist, for people.
	Problems []string
	// Elsewhere: those of clients and peers come from Secrets that others fill.
	Elsewhere bool
	// Sources are these Secrets that are not in order.
	Sources []Source
	// IssuerFrom is when members show the certificate of another issuer, RFC 3339:
	// until then clients take up its authority. Empty when nothing is awaited.
	IssuerFrom string
	// Incomplete: a Secret that is mounted or read cannot be made, because its
	// sources are not in order.
	Incomplete bool
	// Expiry is the first end of any certificate, RFC 3339; empty when none
	// could be read.
	Expiry string
	// Trust names whom members are to trust: control.TrustDigest.
	Trust string
	// Rotation is the replacement of the authorities that is wanted, or under way;
	// nil when there is none.
	Rotation *Rotation
}

// EtcdView is a linearizable member list: proof of a quorum at that moment.
type EtcdView struct {
	// QuorumReadOK is false when no member answered; Error then says why.
	QuorumReadOK bool
	Error        string
	// Unauthorized: etcd answers, and refuses the operator.
	Unauthorized bool
	ClusterID    etcd.ClusterID
	Members      etcd.Members
}
