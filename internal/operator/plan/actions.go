package plan

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// Action is one of a closed set of things that act can do. Each is performed
// by internal/operator/act, which re-checks its precondition on live state first.
type Action interface {
	// String names the action and its targets, for Events, logs and stories.
	String() string
	action()
}

// AcquireOwnership records this operator as the one that acts on the cluster.
type AcquireOwnership struct{}

// IssueCertificates creates or renews the named Secrets.
type IssueCertificates struct {
	Secrets []string
	// Early: what they hold is good for a while yet.
	Early bool
}

// Apply creates or repairs the named objects ("Kind/name").
type Apply struct {
	Objects []string
	// Optional: nothing that Quorate does rests on these objects.
	Optional bool
}

// Adopt makes objects without an owner those of this cluster.
type Adopt struct{ Objects []string }

// BeginBootstrap records a fresh token for these volumes: the right to form a cluster, with
// the data of a snapshot that lies on all of them where there is to be one.
type BeginBootstrap struct {
	Members []BootstrapMember
	Restore *memberapi.Restore
}

// ResumeBootstrap records a bootstrap that the volumes remember and the object does not.
type ResumeBootstrap struct {
	Token   string
	Members []BootstrapMember
}

// AuthorizeVolumes hands the recorded grant to the agents of these members.
type AuthorizeVolumes struct{ Members []etcd.MemberName }

// RecordFormed records the cluster as formed, for ever.
type RecordFormed struct{ ClusterID etcd.ClusterID }

// ConfirmFormed tells the agents of these members that the cluster is formed, upon
// which they serve clients.
type ConfirmFormed struct {
	ClusterID etcd.ClusterID
	Members   []etcd.MemberName
}

// MarkVolumes annotates these claims with the cluster that lives on them.
type MarkVolumes struct {
	ClusterID etcd.ClusterID
	Claims    []string
}

// FailBootstrap records that the bootstrap of these volumes under this token has
// failed.
type FailBootstrap struct {
	Token   string
	Members []BootstrapMember
}

// DiscardBootstrap tells these members' agents to wipe what the failed bootstrap left.
type DiscardBootstrap struct {
	Token   string
	Members []etcd.MemberName
}

// RecreatePods deletes pods that were made from an older template and hold no
// voter: they never ran, refuse to, or no cluster was granted yet.
type RecreatePods struct{ Members []etcd.MemberName }

// ForgetBootstrap clears the record of a failed bootstrap that left nothing behind.
type ForgetBootstrap struct{}

// DeleteObjects deletes objects of the cluster that shall not be there any more.
type DeleteObjects struct{ Objects []string }

// ScaleStatefulSet sets how many pods the StatefulSet runs.
type ScaleStatefulSet struct{ From, To int }

// RecreateStatefulSet makes the StatefulSet anew around its running pods, with the
// claim template that the spec asks for.
type RecreateStatefulSet struct {
	// Optional: the present one does for all that members need.
	Optional bool
}

// ExpandVolumes asks for larger volumes.
type ExpandVolumes struct {
	Claims []string
	Size   int64 // bytes
}

// AddLearner adds a member to the member list, as a learner.
type AddLearner struct {
	Name     etcd.MemberName
	PeerURL  string
	VolumeID string // the empty volume that is going to bear it
}

// AuthorizeLearner authorizes an empty volume as the learner that the member list shows as
// added and never started.
type AuthorizeLearner struct {
	Name     etcd.MemberName
	ID       etcd.MemberID
	VolumeID string
}

// Promote makes a learner that has caught up a voter.
type Promote struct {
	Name etcd.MemberName
	ID   etcd.MemberID
}

// MoveLeader hands leadership from one voter to another.
type MoveLeader struct {
	From, To     etcd.MemberName
	FromID, ToID etcd.MemberID
}

// RemoveMember takes a member off the member list, for ever.
type RemoveMember struct {
	Name etcd.MemberName
	ID   etcd.MemberID
}

// DisarmCorrupt ends the CORRUPT alarm of a member that was removed.
type DisarmCorrupt struct{ ID etcd.MemberID }

// LeaveService takes members out of the client Service.
type LeaveService struct{ Members []etcd.MemberName }

// DisconnectClients tells the clients of a member that has left the client Service to
// connect anew, and so to another one.
type DisconnectClients struct{ Name etcd.MemberName }

// JoinService puts members back into the client Service.
type JoinService struct{ Members []etcd.MemberName }

// DeleteStaleClaim deletes the claim and the pod of a member that the member list does
// not show, so that it begins again on an empty volume, or not at all.
type DeleteStaleClaim struct{ Name etcd.MemberName }

// ValidateSpec asks the image that members would run whether it accepts what they
// would be started with.
type ValidateSpec struct{ Wanted string }

// UpdateTemplate makes the pods' template what the spec asks for. It restarts nobody:
// the pods that there are keep what they run.
type UpdateTemplate struct{ Wanted string }

// UpdatePod changes labels, annotations and resources of a pod as it runs.
type UpdatePod struct{ Name etcd.MemberName }

// RestartMember ends the pod of a member through the Eviction subresource, so that
// node drains and we never take two at once; the StatefulSet makes it anew.
type RestartMember struct {
	Name etcd.MemberName
	ID   etcd.MemberID
}

// ForceDeletePod deletes a pod by force whose node is confirmed absent.
type ForceDeletePod struct{ Name etcd.MemberName }

func (AcquireOwnership) action()    {}
func (IssueCertificates) action()   {}
func (Apply) action()               {}
func (Adopt) action()               {}
func (BeginBootstrap) action()      {}
func (ResumeBootstrap) action()     {}
func (AuthorizeVolumes) action()    {}
func (RecordFormed) action()        {}
func (ConfirmFormed) action()       {}
func (MarkVolumes) action()         {}
func (FailBootstrap) action()       {}
func (DiscardBootstrap) action()    {}
func (RecreatePods) action()        {}
func (ForgetBootstrap) action()     {}
func (DeleteObjects) action()       {}
func (ScaleStatefulSet) action()    {}
func (RecreateStatefulSet) action() {}
func (ExpandVolumes) action()       {}
func (AddLearner) action()          {}
func (AuthorizeLearner) action()    {}
func (Promote) action()             {}
func (MoveLeader) action()          {}
func (RemoveMember) action()        {}
func (DisarmCorrupt) action()       {}
func (LeaveService) action()        {}
func (DisconnectClients) action()   {}
func (JoinService) action()         {}
func (DeleteStaleClaim) action()    {}
func (ForceDeletePod) action()      {}
func (UpdateTemplate) action()      {}
func (ValidateSpec) action()        {}
func (RestartMember) action()       {}
func (UpdatePod) action()           {}

func (AcquireOwnership) String() string { return "AcquireOwnership" }
func (a IssueCertificates) String() string {
	return "IssueCertificates " + strings.Join(a.Secrets, ", ")
}
func (a Apply) String() string { return "Apply " + strings.Join(a.Objects, ", ") }
func (a Adopt) String() string { return "Adopt " + strings.Join(a.Objects, ", ") }
func (a BeginBootstrap) String() string {
	if a.Restore != nil {
		how := "exactly "
		if a.Restore.BumpRevisions > 0 {
			how = ""
		}
		return fmt.Sprintf("BeginBootstrap %s with %s%.8s", volumes(a.Members), how, a.Restore.SHA256)
	}
	return "BeginBootstrap " + volumes(a.Members)
}
func (a ResumeBootstrap) String() string {
	return "ResumeBootstrap " + a.Token + " " + volumes(a.Members)
}
func (a AuthorizeVolumes) String() string { return "AuthorizeVolumes " + join(a.Members) }
func (a RecordFormed) String() string     { return "RecordFormed " + a.ClusterID.String() }
func (a ConfirmFormed) String() string {
	return "ConfirmFormed " + a.ClusterID.String() + " to " + join(a.Members)
}
func (a MarkVolumes) String() string {
	return "MarkVolumes " + a.ClusterID.String() + " on " + strings.Join(a.Claims, ", ")
}
func (a FailBootstrap) String() string { return "FailBootstrap " + a.Token + " " + volumes(a.Members) }
func (a DiscardBootstrap) String() string {
	return "DiscardBootstrap " + a.Token + " on " + join(a.Members)
}
func (a RecreatePods) String() string  { return "RecreatePods " + join(a.Members) }
func (ForgetBootstrap) String() string { return "ForgetBootstrap" }
func (a DeleteObjects) String() string { return "DeleteObjects " + strings.Join(a.Objects, ", ") }
func (a ScaleStatefulSet) String() string {
	return fmt.Sprintf("ScaleStatefulSet from %d to %d", a.From, a.To)
}
func (RecreateStatefulSet) String() string { return "RecreateStatefulSet" }
func (a ExpandVolumes) String() string {
	return fmt.Sprintf("ExpandVolumes to %s: %s", bytes(a.Size), strings.Join(a.Claims, ", "))
}
func (a AddLearner) String() string {
	return fmt.Sprintf("AddLearner %s on volume %s", a.Name, a.VolumeID)
}
func (a AuthorizeLearner) String() string {
	return fmt.Sprintf("AuthorizeLearner %s as %s on volume %s", a.Name, a.ID, a.VolumeID)
}
func (a Promote) String() string { return fmt.Sprintf("Promote %s %s", a.Name, a.ID) }
func (a MoveLeader) String() string {
	return fmt.Sprintf("MoveLeader from %s %s to %s %s", a.From, a.FromID, a.To, a.ToID)
}
func (a RemoveMember) String() string      { return fmt.Sprintf("RemoveMember %s %s", a.Name, a.ID) }
func (a DisarmCorrupt) String() string     { return "DisarmCorrupt " + a.ID.String() }
func (a LeaveService) String() string      { return "LeaveService " + join(a.Members) }
func (a DisconnectClients) String() string { return "DisconnectClients " + string(a.Name) }
func (a JoinService) String() string       { return "JoinService " + join(a.Members) }
func (a DeleteStaleClaim) String() string  { return "DeleteStaleClaim " + string(a.Name) }
func (a ForceDeletePod) String() string    { return "ForceDeletePod " + string(a.Name) }
func (a UpdateTemplate) String() string    { return "UpdateTemplate " + a.Wanted }
func (a ValidateSpec) String() string      { return "ValidateSpec " + a.Wanted }
func (a UpdatePod) String() string         { return "UpdatePod " + string(a.Name) }
func (a RestartMember) String() string     { return fmt.Sprintf("RestartMember %s %s", a.Name, a.ID) }

// Live reports whether an action changes the membership, or destroys
// something: before it is done the cluster is observed anew from the API server
// itself, and the planner must decide the same again.
func Live(a Action) bool {
	switch a.(type) {
	case ScaleStatefulSet, RecreateStatefulSet, AddLearner, AuthorizeLearner, Promote, MoveLeader, RemoveMember, DisarmCorrupt, LeaveService, DeleteStaleClaim, DeleteEmptyClaim, ForceDeletePod, DeleteObjects, UpdateTemplate, RestartMember, Downgrade, CancelDowngrade, Compact, Defragment, DisarmNoSpace, RotateAuthorities,
		BeginRestore, SupersedeVolumes, SwitchEpoch, RecordEpoch, RollBackRestore, CompleteRestore, DeleteOldVolumes, OwnOldVolumes,
		CreateRestore, HaltEtcd, DeleteLostMember, ForceNewCluster, CancelRestore:
		return true
	default:
		return false
	}
}

// Name returns the action's name without its targets.
func Name(a Action) string {
	name, _, _ := strings.Cut(a.String(), " ")
	return name
}

func volumes(members []BootstrapMember) string {
	return strings.Join(collect(members, func(m BootstrapMember) string { return fmt.Sprintf("%s=%s", m.Name, m.VolumeID) }), ", ")
}
