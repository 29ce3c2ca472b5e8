package sim

import (
	"fmt"
	"math/bits"
	"slices"

	"github.com/quorate/quorate/internal/operator/plan/action"
)

// operation is an action in a comparable form that can be stored in a State and delivered later. It includes the UIDs
// that the operator observed, because package act uses them as preconditions.
type operation struct {
	kind           opKind
	ordinal        int8
	id             uint8
	volume         uint8
	pvcUID         uint8
	podUID         uint8
	transferee     memberRef           // the new leader, for opMoveLeader
	number         int8                // the target replica count, volume size or epoch, depending on kind
	fromReplicas   int8                // the observed replica count, for opScale
	members        uint8               // bit mask of the ordinals that remain to be handled
	step           int8                // index of the next effect, if the action has several
	config         uint8               // the template's revision, the stage for opRotateCAs, the timeline for opRecordFormed, or the question
	token          uint8               // the bootstrap token
	onlyLearner    bool                // for opRemoveMember
	isChecked      bool                // for opAdmitClients
	provenance     [maxPods]provenance // for opRecordIdentity and opRecordFinding
	closedGates    uint8               // for opRecordFinding: the request's bit mask of ordinals
	judgedGates    uint8               // for opRecordFinding: the gates that were closed at the decision
	fork           fork                // for opBeginBootstrap and opForceNewCluster
	volumes        [maxPods]uint8
	migratedPVs    [maxPods]uint8      // for opRecordMigration: each node.pv plus one
	epochsToDelete [3]uint8            // for opDeleteOldVolumes: a bit mask of epochs for each ordinal
	marks          [maxPods]restoreSet // for opRecordSupersession and opLiftSupersession
}

// opKind identifies the action of an operation. The order of the constants matters: it matches kindNames, and the
// kinds of a bootstrap or a restore are recognized by their range.
type opKind uint8

const (
	opNone opKind = iota
	opApply
	opConfirmFormed
	opMarkVolumes
	opScale
	opRecreateStatefulSet
	opExpandVolumes
	opAddLearner
	opAuthorizeLearner
	opPromote
	opMoveLeader
	opRemoveMember
	opDisarmCorrupt
	opLeaveService
	opDisconnectClients
	opJoinService
	opDeleteStalePVC
	opForceDeletePod
	opUpdateTemplate
	opRecreatePods
	opRestartMember
	opValidateSpec
	opDefragment
	opWriteNoOp
	opIssueCertificates
	opRotateCAs
	opCompareKeys
	opOpenCluster
	opRecordIdentity
	opRecordFinding
	opRecordMigration
	opAllowStart
	opAdmitClients
	opAskStore
	opDeleteWitnessJob
	opCreateRestore
	opBeginBootstrap
	opResumeBootstrap
	opFailBootstrap
	opForgetBootstrap
	opRecordFormed
	opAuthorizeVolumes
	opDiscardBootstrap
	opBeginRestore
	opCancelRestore
	opHaltEtcd
	opDeleteLostMember
	opMarkUniqueWrites
	opForceNewCluster
	opVerifyBackup
	opSendSnapshot
	opSupersedeVolumes
	opSwitchEpoch
	opRecordEpoch
	opRollBackRestore
	opCompleteRestore
	opDeleteOldVolumes
	opRecordSupersession
	opLiftSupersession
)

var kindNames = [...]string{
	"nothing", "Apply", "ConfirmFormed", "MarkVolumes", "ScaleStatefulSet", "RecreateStatefulSet", "ExpandVolumes", "AddLearner", "AuthorizeLearner", "Promote",
	"MoveLeader", "RemoveMember", "DisarmCorrupt", "LeaveService", "DisconnectClients", "JoinService", "DeleteStaleClaim", "ForceDeletePod",
	"UpdateTemplate", "RecreatePods", "RestartMember", "ValidateSpec", "Defragment", "WriteNoOp", "IssueCertificates", "RotateAuthorities", "CompareKeys",
	"OpenCluster", "RecordIdentity", "RecordFinding", "RecordMigration", "AllowStart", "AdmitClients", "AskStore", "DeleteWitnessJob", "CreateRestore",
	"BeginBootstrap", "ResumeBootstrap", "FailBootstrap", "ForgetBootstrap", "RecordFormed", "AuthorizeVolumes", "DiscardBootstrap",
	"BeginRestore", "CancelRestore", "HaltEtcd", "DeleteLostMember", "MarkUniqueWrites", "ForceNewCluster",
	"VerifyBackup", "SendSnapshot", "SupersedeVolumes", "SwitchEpoch", "RecordEpoch", "RollBackRestore", "CompleteRestore", "DeleteOldVolumes",
	"RecordSupersession", "LiftSupersession",
}

// String describes the operation without IDs, because normalization changes them.
func (o operation) String() string {
	switch {
	case o.kind == opNone:
		return "nothing"
	case o.kind >= opVerifyBackup || o.isRecordWrite():
		return kindNames[o.kind]
	case o.kind == opScale:
		return fmt.Sprintf("ScaleStatefulSet to %d", o.number)
	case o.kind == opMoveLeader:
		return fmt.Sprintf("MoveLeader from demo-%d to demo-%d", o.ordinal, o.transferee.ordinal)
	case slices.Contains([]opKind{
		opDisarmCorrupt, opRecreateStatefulSet, opApply, opUpdateTemplate, opValidateSpec, opIssueCertificates, opRotateCAs, opCompareKeys, opOpenCluster,
		opAskStore, opDeleteWitnessJob, opCreateRestore,
	}, o.kind):
		return kindNames[o.kind]
	case o.members != 0:
		return kindNames[o.kind] + " " + joinNames(o.members, ", ")
	default:
		return fmt.Sprintf("%s demo-%d", kindNames[o.kind], o.ordinal)
	}
}

// newOperation converts an action into an operation, with preconditions from the operator's observation. It panics if
// the model does not support the action.
func (s *State) newOperation(a action.Action, live bool) operation {
	index := slices.Index(kindNames[:], action.Describe(a).Name)
	if index < 0 {
		panic("the model does not support " + action.Describe(a).String())
	}
	switch o := (operation{kind: opKind(index)}); {
	case o.kind >= opVerifyBackup:
		return o.withRestoreArgs(a)
	case o.kind >= opBeginRestore:
		return s.withRecoveryArgs(o, a)
	case o.kind >= opBeginBootstrap || o.kind == opConfirmFormed:
		return s.withBootstrapArgs(o, a)
	case o.kind >= opRecordIdentity:
		return s.withColdStartArgs(o, a)
	default:
		return s.withObservedUIDs(s.withClusterArgs(o, a), live)
	}
}

// withClusterArgs returns o with the arguments of an action on a formed cluster.
func (s *State) withClusterArgs(o operation, a action.Action) operation {
	switch a := a.(type) {
	case action.Apply, action.RecreateStatefulSet:
		o.number, o.config = s.sts.replicas, s.sts.config
	case action.RotateAuthorities:
		o.config = s.rotation.stage
	case action.UpdateTemplate, action.ValidateSpec:
		o.config = s.spec.config
	case action.ScaleStatefulSet:
		o.fromReplicas, o.number = int8(a.From), int8(a.To)
	case action.ExpandVolumes:
		o.members, o.number = maskOf(a.PVCs), int8(a.SizeBytes/gib)
	case action.MarkVolumes:
		o.members, o.token = maskOf(a.PVCs), s.bootstrap.recordedCluster
	case action.LeaveService, action.JoinService, action.RecreatePods:
		o.members = maskOf(action.Describe(a).Members)
	case action.AddLearner, action.DeleteStaleClaim, action.ForceDeletePod, action.DisconnectClients, action.WriteNoOp:
		o.ordinal = ordinalOf(action.Describe(a).Members[0])
	case action.AuthorizeLearner:
		o.ordinal, o.id, o.volume = ordinalOf(a.Name), refOf(a.ID).id, volumeNumber(a.VolumeID)
	case action.Promote:
		o.ordinal, o.id = ordinalOf(a.Name), refOf(a.ID).id
	case action.RemoveMember:
		o.ordinal, o.id, o.onlyLearner = ordinalOf(a.Name), refOf(a.ID).id, a.OnlyLearner
	case action.RestartMember:
		o.ordinal, o.id = ordinalOf(a.Name), refOf(a.ID).id
	case action.Defragment:
		o.ordinal, o.id = ordinalOf(a.Name), refOf(a.ID).id
	case action.OpenCluster:
		o.token = tokenOf(a.ClusterID)
	case action.DisarmCorrupt:
		o.ordinal, o.id = refOf(a.ID).ordinal, refOf(a.ID).id
	case action.MoveLeader:
		o.ordinal, o.id, o.transferee = ordinalOf(a.From), refOf(a.FromID).id, refOf(a.ToID)
	}
	return o
}

// withObservedUIDs returns o with the observed pod and PVC UIDs of its target, if it has a single target.
func (s *State) withObservedUIDs(o operation, live bool) operation {
	single := o.members != 0 && o.members&(o.members-1) == 0
	if single {
		o.ordinal = int8(bits.TrailingZeros8(o.members))
	}
	if single || slices.Contains([]opKind{opDeleteStalePVC, opForceDeletePod, opDisconnectClients, opRestartMember, opDefragment}, o.kind) {
		n := s.observedNode(int(o.ordinal), live)
		o.pvcUID, o.podUID = n.pvcUID, n.podUID
	}
	return o
}

// cannotBeDelayed reports whether an operation cannot take effect after another operator has acted. That holds for
// requests to several members, and for writes with the resourceVersion of the record or of the StatefulSet, whose
// status changes with its pods.
func (s *State) cannotBeDelayed(o operation) bool {
	return o.isRecordWrite() || o.isMultiMember() && s.scope == scopeFull || o.kind == opScale || o.kind == opRecreateStatefulSet || o.kind == opUpdateTemplate ||
		(o.kind == opAuthorizeLearner || o.kind == opForceNewCluster) && o.step == 0
}

// isRecordWrite reports whether the operation only writes the record.
func (o operation) isRecordWrite() bool {
	return o.kind >= opBeginBootstrap && o.kind <= opRecordFormed || o.kind == opBeginRestore || o.kind == opCancelRestore ||
		o.kind == opRecordMigration
}

// isMultiMember reports whether the operation targets a set of members instead of one pod or PVC with a known UID.
func (o operation) isMultiMember() bool { return o.members != 0 && o.podUID == 0 && o.pvcUID == 0 }
