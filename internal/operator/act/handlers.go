package act

import (
	"context"
	"reflect"

	"github.com/quorate/quorate/internal/operator/plan/action"
)

// actionHandler performs the actions of one type.
type actionHandler struct {
	actionType reflect.Type
	// recordsIntent is true if the handler writes the intent itself, in one update with its own changes to the status.
	recordsIntent bool
	do            func(*Actor, context.Context, *Scope, action.Action) error
}

// handlers has one entry for each action type. The groups match the files of package action.
var handlers = []actionHandler{
	// action/bootstrap.go
	recordingHandler((*Actor).beginBootstrap),
	recordingHandler((*Actor).resumeBootstrap),
	handler((*Actor).authorizeVolumes),
	recordingHandler((*Actor).recordFormed),
	handler((*Actor).confirmFormed),
	recordingHandler((*Actor).failBootstrap),
	handler((*Actor).discardBootstrap),
	recordingHandler((*Actor).forgetBootstrap),
	handler((*Actor).sendSnapshot),
	handler((*Actor).deleteSendJob),

	// action/certificates.go
	handler((*Actor).issueCertificates),
	handler((*Actor).issueWALCertificate),
	handler((*Actor).rotateCAs),
	handler((*Actor).replaceCAs),

	// action/clients.go
	handler((*Actor).leaveService),
	handler((*Actor).disconnectClients),
	handler((*Actor).reconnectClients),
	handler((*Actor).joinService),

	// action/cold_start.go
	handler((*Actor).recordIdentity),
	handler((*Actor).recordMigration),
	handler((*Actor).recordFinding),
	handler((*Actor).allowStart),
	handler((*Actor).admitClients),

	// action/full_stop.go
	handler((*Actor).stopWrites),
	handler((*Actor).resumeWrites),

	// action/maintenance.go
	handler((*Actor).compact),
	handler((*Actor).defragment),
	handler((*Actor).disarmNoSpace),
	handler((*Actor).compareKeys),

	// action/membership.go
	handler((*Actor).addLearner),
	recordingHandler((*Actor).authorizeLearner),
	handler((*Actor).promote),
	handler((*Actor).moveLeader),
	handler((*Actor).removeMember),
	handler((*Actor).disarmCorrupt),
	handler((*Actor).writeNoOp),

	// action/move.go
	handler((*Actor).openCluster),

	// action/objects.go
	recordingHandler((*Actor).acquireOwnership),
	handler((*Actor).apply),
	handler((*Actor).adoptOrphans),
	handler((*Actor).deleteObjects),
	handler((*Actor).scaleStatefulSet),
	handler((*Actor).recreateStatefulSet),

	// action/request.go
	recordingHandler((*Actor).recordRestart),
	recordingHandler((*Actor).recordRequest),

	// action/restore_in_place.go
	handler((*Actor).verifyBackup),
	recordingHandler((*Actor).beginRestore),
	handler((*Actor).recordSupersession),
	handler((*Actor).liftSupersession),
	handler((*Actor).recordUnneededRestores),
	handler((*Actor).supersedeVolumes),
	recordingHandler((*Actor).switchEpoch),
	recordingHandler((*Actor).recordEpoch),
	handler((*Actor).rollBackRestore),
	handler((*Actor).completeRestore),
	handler((*Actor).deleteOldVolumes),

	// action/rollout.go
	handler((*Actor).validateSpec),
	handler((*Actor).updateTemplate),
	recordingHandler((*Actor).validateImage),
	recordingHandler((*Actor).updateImage),
	handler((*Actor).updatePod),
	handler((*Actor).restartMember),
	handler((*Actor).recreatePods),
	handler((*Actor).forceDeletePod),

	// action/store_check.go
	handler((*Actor).askStore),
	handler((*Actor).deleteWitnessJob),

	// action/survivor.go
	handler((*Actor).createRestore),
	handler((*Actor).haltEtcd),
	handler((*Actor).deleteLostMember),
	handler((*Actor).markUniqueWrites),
	recordingHandler((*Actor).forceNewCluster),
	recordingHandler((*Actor).cancelRestore),

	// action/upgrade.go
	handler((*Actor).prepareMember),
	handler((*Actor).endPreparation),
	handler((*Actor).downgrade),
	handler((*Actor).cancelDowngrade),

	// action/version.go
	recordingHandler((*Actor).recordVersion),
	handler((*Actor).updateMarks),

	// action/volumes.go
	handler((*Actor).markVolumes),
	handler((*Actor).expandVolumes),
	handler((*Actor).deleteStalePVC),
	handler((*Actor).deleteEmptyPVC),
	handler((*Actor).deleteUnboundPVC),
	handler((*Actor).retain),
	handler((*Actor).ownOldVolumes),
	handler((*Actor).updateMetadata),
}

// handler adapts a method that runs after dispatch has recorded the intent.
func handler[T action.Action](do func(*Actor, context.Context, *Scope, T) error) actionHandler {
	return actionHandler{actionType: reflect.TypeFor[T](), do: func(a *Actor, ctx context.Context, s *Scope, step action.Action) error {
		return do(a, ctx, s, step.(T))
	}}
}

// recordingHandler adapts a method that records the intent itself.
func recordingHandler[T action.Action](do func(*Actor, context.Context, *Scope, T) error) actionHandler {
	h := handler(do)
	h.recordsIntent = true
	return h
}
