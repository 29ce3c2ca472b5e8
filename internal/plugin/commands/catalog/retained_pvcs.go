package catalog

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/plugin/session"
)

// describeRetainedPVCs says what becomes of a manifest's cluster if a deleted cluster of that name has left its data in PVCs.
// It returns "" if there are none, or if the user may not look.
func describeRetainedPVCs(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster) string {
	if err := sess.Get(ctx, client.ObjectKeyFromObject(c), &v1alpha1.EtcdCluster{}); !apierrors.IsNotFound(err) {
		return ""
	}
	pvcs := &corev1.PersistentVolumeClaimList{}
	if sess.List(ctx, pvcs, client.InNamespace(c.Namespace), client.MatchingLabels{v1alpha1.LabelCluster: c.Name}) != nil {
		return ""
	}

	i := slices.IndexFunc(pvcs.Items, func(pvc corev1.PersistentVolumeClaim) bool {
		return pvc.DeletionTimestamp == nil && pvc.Annotations[v1alpha1.AnnotationFormed] != "" && pvc.Annotations[v1alpha1.AnnotationSuperseded] == ""
	})
	if i < 0 {
		return ""
	}

	pvc := pvcs.Items[i]
	text := fmt.Sprintf("But PVC %s still has data of %s. ", pvc.Name, c.Name)
	if named := backuppod.FormatNamedState(c); named != backuppod.NoNamedState && named != pvc.Annotations[v1alpha1.AnnotationBootstrapState] {
		return text + "The cluster would ask whether to keep that, or to restore in place."
	}
	return text + "The cluster would continue with that, and restore nothing."
}
