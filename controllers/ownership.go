package controllers

import (
	"context"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/act"
)

// confirmResponsibility checks with the API server what isResponsible has concluded from the cache, before an action on a
// backup or schedule. cluster may be nil. The object itself then decides, and of two operators that have read the same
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
		confirmed = o.isResponsible(live, "")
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
	switch obj := obj.(type) {
	case *v1alpha1.EtcdCluster:
		return assignedOperator(obj, o.Observer.Self) != o.Observer.Self
	case *v1alpha1.EtcdBackup:
		return obj.Spec.External != nil && obj.Status.Operator == ""
	case *v1alpha1.EtcdBackupSchedule:
		return obj.Spec.External != nil && obj.Status.Operator == ""
	}
	return false
}
