package controllers

import (
	"context"
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// isResponsible reports whether this operator manages an object of any kind. If the object belongs to a cluster, the
// operator of that cluster does. If cluster is nil, the planner's rule for an EtcdCluster applies to the object itself.
func (o Operator) isResponsible(cluster *v1alpha1.EtcdCluster, obj client.Object) bool {
	if cluster != nil {
		return cluster.Status.Operator == o.Observer.Self
	}
	own := state.Observation{ThisOperator: o.Observer.Self, Record: state.Record{Operator: recordedOperator(obj)}}
	return !own.IsOwnedByOther(obj.GetAnnotations()[v1alpha1.AnnotationOperator])
}

// recordedOperator returns status.operator, or "" for a kind without that field.
func recordedOperator(obj client.Object) string {
	switch obj := obj.(type) {
	case *v1alpha1.EtcdCluster:
		return obj.Status.Operator
	case *v1alpha1.EtcdBackup:
		return obj.Status.Operator
	case *v1alpha1.EtcdBackupSchedule:
		return obj.Status.Operator
	case *v1alpha1.EtcdBackupStore:
		return obj.Status.Operator
	}
	return ""
}

// confirmResponsibility checks with the API server what isResponsible has concluded from the cache, before an action on a
// backup, schedule or store. cluster may be nil. The object itself then decides, and of two operators that have read the same
// version only one succeeds. recorded points to status.operator of obj, which is updated in place.
//
// It returns a conflict or act.ErrNotYet if the caller must observe again.
func (o Operator) confirmResponsibility(ctx context.Context, cluster *v1alpha1.EtcdCluster, obj client.Object, recorded *string) error {
	var err error
	var confirmed bool
	switch other := obj.DeepCopyObject().(client.Object); {
	case cluster != nil:
		live := &v1alpha1.EtcdCluster{}
		err = o.Observer.Live.Get(ctx, client.ObjectKeyFromObject(cluster), live)
		confirmed = o.isResponsible(live, obj)
	case *recorded == o.Observer.Self:
		err = o.Observer.Live.Get(ctx, client.ObjectKeyFromObject(obj), other)
		confirmed = other.GetResourceVersion() == obj.GetResourceVersion()
	default:
		*recorded, confirmed = o.Observer.Self, true
		err = o.Client.Status().Patch(ctx, obj, client.MergeFromWithOptions(other, client.MergeFromWithOptimisticLock{}), client.FieldOwner(act.FieldManager))
	}
	switch {
	case client.IgnoreNotFound(err) != nil:
		return fmt.Errorf("confirm the operator: %w", err)
	case err != nil || !confirmed:
		return act.ErrNotYet
	}
	return nil
}

// isContested reports whether another operator may take the object at any moment. A status is then written only to the
// version that was read, so that it cannot overwrite that operator's status.
func (o Operator) isContested(obj client.Object) bool {
	if assigned := obj.GetAnnotations()[v1alpha1.AnnotationOperator]; assigned != "" && assigned != o.Observer.Self {
		return true
	}
	b, isBackup := obj.(*v1alpha1.EtcdBackup)
	return isBackup && b.Spec.External != nil && b.Status.Operator != o.Observer.Self
}

// isGainingAccess reports whether no agent has answered, and the action may be what lets this operator reach them. After a
// handover, the NetworkPolicy still admits only the former operator, so the observation says nothing about the members.
func (p *clusterPlan) isGainingAccess() bool {
	_, acquires := p.decision.Action.(action.AcquireOwnership)
	apply, _ := p.decision.Action.(action.Apply)
	return (acquires || slices.Contains(apply.Objects, "NetworkPolicy/"+p.cluster.Name)) && len(p.observed.Agents) > 0 &&
		!slices.ContainsFunc(p.observed.Observation.Members, func(m state.Member) bool { return m.Agent != nil })
}
