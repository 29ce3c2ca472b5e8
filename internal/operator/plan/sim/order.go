package sim

import (
	"fmt"
	"math/bits"
	"slices"

	"github.com/quorate/quorate/internal/operator/plan/action"
)

// order is an action in a form that can be compared and delivered later, with
// what it was decided on: act compares UIDs.
type order struct {
	kind     kind
	at       int8 // ordinal
	id       uint8
	volume   uint8
	claimUID uint8
	podUID   uint8
	to       ref   // moveLeader
	number   int8  // resize, recreateStatefulSet: pods
	from     int8  // resize: pods
	members  uint8 // by bit: those that are still to do
	step     int8  // of an action with several effects
	config   uint8 // updateTemplate, recreateStatefulSet: what the template follows then
	token    uint8 // of a bootstrap
	volumes  [ordinals]uint8
	drops    [3]uint8 // deleteOldVolumes: epochs, by bit
}

type kind uint8

const (
	nothing kind = iota
	apply
	confirm
	markVolumes
	resize
	recreateStatefulSet
	expandVolumes
	addLearner
	authorizeLearner
	promote
	moveLeader
	removeMember
	disarm
	leaveService
	disconnectClients
	joinService
	deleteStaleClaim
	forceDeletePod
	updateTemplate
	recreate
	restart
	validate
	defragment
	writeNoOp
	issue
	rotate
	compareKeys
	grant
	resume
	failBootstrap
	forgetBootstrap
	recordFormed
	authorize
	discard
	beginRestore
	cancelRestore
	halt
	deleteLostMember
	markUniqueWrites
	forceNewCluster
	verifyBackup
	send
	supersede
	switchEpoch
	recordEpoch
	rollBackRestore
	completeRestore
	deleteOldVolumes
)

var kindNames = [...]string{
	"nothing", "Apply", "ConfirmFormed", "MarkVolumes", "ScaleStatefulSet", "RecreateStatefulSet", "ExpandVolumes", "AddLearner", "AuthorizeLearner", "Promote",
	"MoveLeader", "RemoveMember", "DisarmCorrupt", "LeaveService", "DisconnectClients", "JoinService", "DeleteStaleClaim", "ForceDeletePod",
	"UpdateTemplate", "RecreatePods", "RestartMember", "ValidateSpec", "Defragment", "WriteNoOp", "IssueCertificates", "RotateAuthorities", "CompareKeys",
	"BeginBootstrap", "ResumeBootstrap", "FailBootstrap", "ForgetBootstrap", "RecordFormed", "AuthorizeVolumes", "DiscardBootstrap",
	"BeginRestore", "CancelRestore", "HaltEtcd", "DeleteLostMember", "MarkUniqueWrites", "ForceNewCluster",
	"VerifyBackup", "SendSnapshot", "SupersedeVolumes", "SwitchEpoch", "RecordEpoch", "RollBackRestore", "CompleteRestore", "DeleteOldVolumes",
}

// String names an order without the numbers that change as worlds are renumbered.
func (o order) String() string {
	switch {
	case o.kind == nothing:
		return "nothing"
	case o.kind >= verifyBackup || o.records():
		return kindNames[o.kind]
	case o.kind == resize:
		return fmt.Sprintf("ScaleStatefulSet to %d", o.number)
	case o.kind == moveLeader:
		return fmt.Sprintf("MoveLeader from demo-%d to demo-%d", o.at, o.to.ordinal)
	case slices.Contains([]kind{disarm, recreateStatefulSet, apply, updateTemplate, validate, issue, rotate, compareKeys}, o.kind):
		return kindNames[o.kind]
	case o.members != 0:
		return kindNames[o.kind] + " " + namesOf(o.members, ", ")
	default:
		return fmt.Sprintf("%s demo-%d", kindNames[o.kind], o.at)
	}
}

// order turns an action that was decided into an order. What act is going to
// compare is what the operator saw.
func (w *World) order(a action.Action, live bool) order {
	known := slices.Index(kindNames[:], action.Describe(a).Name)
	if known < 0 {
		panic("no world has a use for " + action.Describe(a).String())
	}
	switch o := (order{kind: kind(known)}); {
	case o.kind >= verifyBackup:
		return o.replacement(a)
	case o.kind >= beginRestore:
		return o.recovery(a)
	case o.kind >= grant || o.kind == confirm:
		return w.bootstrapOrder(o, a)
	default:
		return w.addressed(w.aimed(o, a), live)
	}
}

// aimed is an action on a formed cluster as an order.
func (w *World) aimed(o order, a action.Action) order {
	switch a := a.(type) {
	case action.Apply, action.RecreateStatefulSet:
		o.number, o.config = w.set.replicas, w.set.config
	case action.RotateAuthorities:
		o.config = w.authorities.stage
	case action.UpdateTemplate, action.ValidateSpec:
		o.config = w.spec.config
	case action.ScaleStatefulSet:
		o.from, o.number = int8(a.From), int8(a.To)
	case action.ExpandVolumes:
		o.members, o.number = maskOf(a.Claims), int8(a.Size/gib)
	case action.MarkVolumes:
		o.members, o.token = maskOf(a.Claims), w.bootstrap.formed
	case action.LeaveService, action.JoinService, action.RecreatePods:
		o.members = maskOf(action.Describe(a).Members)
	case action.AddLearner, action.DeleteStaleClaim, action.ForceDeletePod, action.DisconnectClients, action.WriteNoOp:
		o.at = ordinal(action.Describe(a).Members[0])
	case action.AuthorizeLearner:
		o.at, o.id, o.volume = ordinal(a.Name), refOf(a.ID).id, volumeNumber(a.VolumeID)
	case action.Promote:
		o.at, o.id = ordinal(a.Name), refOf(a.ID).id
	case action.RemoveMember:
		o.at, o.id = ordinal(a.Name), refOf(a.ID).id
	case action.RestartMember:
		o.at, o.id = ordinal(a.Name), refOf(a.ID).id
	case action.Defragment:
		o.at, o.id = ordinal(a.Name), refOf(a.ID).id
	case action.DisarmCorrupt:
		o.at, o.id = refOf(a.ID).ordinal, refOf(a.ID).id
	case action.MoveLeader:
		o.at, o.id, o.to = ordinal(a.From), refOf(a.FromID).id, refOf(a.ToID)
	}
	return o
}

// addressed notes whom an order is for, as the operator sees them.
func (w *World) addressed(o order, live bool) order {
	single := o.members != 0 && o.members&(o.members-1) == 0
	if single {
		o.at = int8(bits.TrailingZeros8(o.members))
	}
	if single || slices.Contains([]kind{deleteStaleClaim, forceDeletePod, disconnectClients, restart, defragment}, o.kind) {
		n := w.seen(int(o.at), live)
		o.claimUID, o.podUID = n.claimUID, n.podUID
	}
	return o
}

// fleeting reports whether an order cannot still be on its way once others have
// acted: what several are told, and what carries the resourceVersion of a
// StatefulSet, whose status changes with its pods, or that of the record.
func (w *World) fleeting(o order) bool {
	return o.records() || o.several() && w.only == whole || o.kind == resize || o.kind == recreateStatefulSet || o.kind == updateTemplate ||
		(o.kind == authorizeLearner || o.kind == forceNewCluster) && o.step == 0
}

// records reports whether an order only writes the record.
func (o order) records() bool {
	return o.kind >= grant && o.kind <= recordFormed || o.kind == beginRestore || o.kind == cancelRestore
}

// several reports whether an order is for more than one member.
func (o order) several() bool { return o.members != 0 && o.podUID == 0 && o.claimUID == 0 }
