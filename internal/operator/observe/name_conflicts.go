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

// belonging says whether a live object is this cluster's: its controller is
// this very EtcdCluster, by UID. One of a former EtcdCluster of this name is
// about to be collected; anything else is somebody else's.
func belonging(have client.Object, c *v1alpha1.EtcdCluster) (state.ObjectState, string) {
	owner := metav1.GetControllerOf(have)
	switch {
	case owner == nil && resource.Orphan(have, c):
		return state.ObjectOrphaned, ""
	case owner == nil:
		return state.ObjectTaken, "somebody else has created it"
	case owner.UID == c.UID && have.GetDeletionTimestamp() != nil:
		return state.ObjectLeaving, "it is being deleted"
	case owner.UID == c.UID:
		return state.ObjectCurrent, ""
	case owner.Kind == v1alpha1.KindEtcdCluster && owner.Name == c.Name:
		return state.ObjectLeaving, "it belongs to a former EtcdCluster of this name and waits for the garbage collector"
	default:
		return state.ObjectTaken, fmt.Sprintf("its controller is %s %s", owner.Kind, owner.Name)
	}
}

// secretState is belonging for Secrets. The authorities follow the volumes, so
// they may have no owner: then type and labels say whose they are.
func secretState(c *v1alpha1.EtcdCluster, kind pki.Kind, secret *corev1.Secret) (state.ObjectState, string) {
	if secret.DeletionTimestamp != nil {
		return state.ObjectLeaving, "it is being deleted"
	}
	if kind.IsCA() && metav1.GetControllerOf(secret) == nil && resource.HasLabels(secret, resource.Labels(c.Name)) {
		return state.ObjectCurrent, ""
	}
	return belonging(secret, c)
}
