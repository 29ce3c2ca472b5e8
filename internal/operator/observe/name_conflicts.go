package observe

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// checkOwnership returns ObjectCurrent if this EtcdCluster, identified by UID, controls the object. Otherwise it
// returns another state and a detail for messages. An object of an earlier EtcdCluster with the same name is about to
// be garbage-collected, so it is not a name conflict.
func checkOwnership(obj client.Object, c *v1alpha1.EtcdCluster) (state.ObjectState, string) {
	owner := metav1.GetControllerOf(obj)
	switch {
	case owner == nil && resource.IsOrphan(obj, c):
		return state.ObjectOrphaned, ""
	case owner == nil:
		return state.ObjectNameTaken, "somebody else has created it"
	case owner.UID == c.UID && obj.GetDeletionTimestamp() != nil:
		return state.ObjectTerminating, "it is being deleted"
	case owner.UID == c.UID:
		return state.ObjectCurrent, ""
	case owner.Kind == v1alpha1.KindEtcdCluster && owner.Name == c.Name:
		return state.ObjectTerminating, "it belongs to a former EtcdCluster of this name and waits for the garbage collector"
	default:
		return state.ObjectNameTaken, fmt.Sprintf("its controller is %s %s", owner.Kind, owner.Name)
	}
}

// checkSecretOwnership is checkOwnership for Secrets. CA Secrets are retained with the volumes, so they may have no
// owner. Their labels then identify the cluster.
func checkSecretOwnership(c *v1alpha1.EtcdCluster, kind pki.Kind, secret *corev1.Secret) (state.ObjectState, string) {
	if secret.DeletionTimestamp != nil {
		return state.ObjectTerminating, "it is being deleted"
	}
	if kind.IsCA() && metav1.GetControllerOf(secret) == nil && resource.HasLabels(secret, resource.Labels(c.Name)) {
		return state.ObjectCurrent, ""
	}
	return checkOwnership(secret, c)
}
