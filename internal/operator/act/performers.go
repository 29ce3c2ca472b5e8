package act

import (
	"context"
	"reflect"

	"github.com/quorate/quorate/internal/operator/plan/action"
)

// performer performs the actions of one type.
type performer struct {
	of reflect.Type
	// records: what is done is a record on the EtcdCluster, written together with its intent.
	records bool
	do      func(*Actor, context.Context, *Scope, action.Action) error
}

// performers has one for each type of action that the planner decides.
var performers = []performer{
	records((*Actor).acquireOwnership),
	performs((*Actor).issueCertificates),
	performs((*Actor).apply),
	performs((*Actor).adoptOrphans),
	performs((*Actor).recreatePods),
	records((*Actor).beginBootstrap),
	records((*Actor).resumeBootstrap),
	performs((*Actor).authorizeVolumes),
	records((*Actor).recordFormed),
	performs((*Actor).confirmFormed),
	performs((*Actor).markVolumes),
	records((*Actor).failBootstrap),
	performs((*Actor).discardBootstrap),
	records((*Actor).forgetBootstrap),
	performs((*Actor).sendSnapshot),
	performs((*Actor).deleteSendJob),
	performs((*Actor).addLearner),
	records((*Actor).authorizeLearner),
	performs((*Actor).promote),
	performs((*Actor).moveLeader),
	performs((*Actor).removeMember),
	performs((*Actor).disarmCorrupt),
	performs((*Actor).leaveService),
	performs((*Actor).disconnectClients),
	performs((*Actor).joinService),
	performs((*Actor).deleteStaleClaim),
	performs((*Actor).deleteEmptyClaim),
	performs((*Actor).forceDeletePod),
	performs((*Actor).scaleStatefulSet),
	performs((*Actor).recreateStatefulSet),
	performs((*Actor).expandVolumes),
	performs((*Actor).deleteObjects),
	performs((*Actor).validateSpec),
	performs((*Actor).updateTemplate),
	performs((*Actor).retain),
	performs((*Actor).ownOldVolumes),
	performs((*Actor).updatePod),
	performs((*Actor).restartMember),
	performs((*Actor).prepareMember),
	performs((*Actor).endPreparation),
	performs((*Actor).downgrade),
	performs((*Actor).cancelDowngrade),
	performs((*Actor).rotateAuthorities),
	performs((*Actor).replaceAuthorities),
	performs((*Actor).compact),
	performs((*Actor).compareKeys),
	performs((*Actor).defragment),
	performs((*Actor).disarmNoSpace),
	performs((*Actor).writeNoOp),
	performs((*Actor).verifyBackup),
	records((*Actor).beginRestore),
	performs((*Actor).supersedeVolumes),
	records((*Actor).switchEpoch),
	records((*Actor).recordEpoch),
	performs((*Actor).rollBackRestore),
	performs((*Actor).completeRestore),
	performs((*Actor).deleteOldVolumes),
	performs((*Actor).createRestore),
	performs((*Actor).haltEtcd),
	performs((*Actor).deleteLostMember),
	performs((*Actor).markUniqueWrites),
	records((*Actor).forceNewCluster),
	records((*Actor).cancelRestore),
}

func performs[T action.Action](do func(*Actor, context.Context, *Scope, T) error) performer {
	return performer{of: reflect.TypeFor[T](), do: func(a *Actor, ctx context.Context, s *Scope, step action.Action) error {
		return do(a, ctx, s, step.(T))
	}}
}

func records[T action.Action](do func(*Actor, context.Context, *Scope, T) error) performer {
	p := performs(do)
	p.records = true
	return p
}
