package act

import (
	"context"
	"reflect"

	"github.com/quorate/quorate/internal/operator/plan/action"
)

// actionHandler performs the actions of one type.
type actionHandler struct {
	actionType reflect.Type
	// recordsIntent: what is done is a record on the EtcdCluster, written together with its intent.
	recordsIntent bool
	do            func(*Actor, context.Context, *Scope, action.Action) error
}

// handlers has one for each type of action that the planner decides.
var handlers = []actionHandler{
	recordingHandler((*Actor).acquireOwnership),
	handler((*Actor).issueCertificates),
	handler((*Actor).apply),
	handler((*Actor).adoptOrphans),
	handler((*Actor).recreatePods),
	recordingHandler((*Actor).beginBootstrap),
	recordingHandler((*Actor).resumeBootstrap),
	handler((*Actor).authorizeVolumes),
	recordingHandler((*Actor).recordFormed),
	handler((*Actor).confirmFormed),
	handler((*Actor).markVolumes),
	recordingHandler((*Actor).failBootstrap),
	handler((*Actor).discardBootstrap),
	recordingHandler((*Actor).forgetBootstrap),
	handler((*Actor).sendSnapshot),
	handler((*Actor).deleteSendJob),
	handler((*Actor).addLearner),
	recordingHandler((*Actor).authorizeLearner),
	handler((*Actor).promote),
	handler((*Actor).moveLeader),
	handler((*Actor).removeMember),
	handler((*Actor).disarmCorrupt),
	handler((*Actor).leaveService),
	handler((*Actor).disconnectClients),
	handler((*Actor).joinService),
	handler((*Actor).deleteStaleClaim),
	handler((*Actor).deleteEmptyClaim),
	handler((*Actor).forceDeletePod),
	handler((*Actor).scaleStatefulSet),
	handler((*Actor).recreateStatefulSet),
	handler((*Actor).expandVolumes),
	handler((*Actor).deleteObjects),
	handler((*Actor).validateSpec),
	handler((*Actor).updateTemplate),
	handler((*Actor).retain),
	handler((*Actor).ownOldVolumes),
	handler((*Actor).updatePod),
	handler((*Actor).restartMember),
	handler((*Actor).prepareMember),
	handler((*Actor).endPreparation),
	handler((*Actor).downgrade),
	handler((*Actor).cancelDowngrade),
	handler((*Actor).rotateAuthorities),
	handler((*Actor).replaceAuthorities),
	handler((*Actor).compact),
	handler((*Actor).compareKeys),
	handler((*Actor).defragment),
	handler((*Actor).disarmNoSpace),
	handler((*Actor).writeNoOp),
	handler((*Actor).verifyBackup),
	recordingHandler((*Actor).beginRestore),
	handler((*Actor).supersedeVolumes),
	recordingHandler((*Actor).switchEpoch),
	recordingHandler((*Actor).recordEpoch),
	handler((*Actor).rollBackRestore),
	handler((*Actor).completeRestore),
	handler((*Actor).deleteOldVolumes),
	handler((*Actor).createRestore),
	handler((*Actor).haltEtcd),
	handler((*Actor).deleteLostMember),
	handler((*Actor).markUniqueWrites),
	recordingHandler((*Actor).forceNewCluster),
	recordingHandler((*Actor).cancelRestore),
}

func handler[T action.Action](do func(*Actor, context.Context, *Scope, T) error) actionHandler {
	return actionHandler{actionType: reflect.TypeFor[T](), do: func(a *Actor, ctx context.Context, s *Scope, step action.Action) error {
		return do(a, ctx, s, step.(T))
	}}
}

func recordingHandler[T action.Action](do func(*Actor, context.Context, *Scope, T) error) actionHandler {
	p := handler(do)
	p.recordsIntent = true
	return p
}
