package observe

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// mayEnterLaterEpoch reports whether pods may soon start on the PVCs of a later epoch.
func (res *Result) mayEnterLaterEpoch(c *v1alpha1.EtcdCluster) bool {
	if c.Status.ClusterID == "" {
		return res.ownedStatefulSet(c) == nil || res.Observation.StatefulSetEpochDiffers
	}
	request, record := res.Observation.RestoreRequest, res.Observation.Record.Restore
	if request == nil || request.FromSurvivor {
		return false
	}
	if record != nil && record.UID == request.UID {
		return resource.Epoch(c) < record.Epoch
	}
	return request.Verification.State == state.JobSucceeded
}

// observeUnlabelledEpochs finds by name the cluster's PVCs that lack its labels and are therefore not cached. It
// stores them in res.Observation if at least one belongs to a later epoch.
func (o *Observer) observeUnlabelledEpochs(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result) error {
	if !res.mayEnterLaterEpoch(c) {
		return nil
	}
	var found []state.EpochPVC
	requiredLabels, hasLaterEpoch := resource.CacheLabels(c.Name), false
	for continueToken, hasMore := "", true; hasMore; {
		page := &metav1.PartialObjectMetadataList{}
		page.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaimList"))
		if err := o.Live.List(ctx, page, client.InNamespace(c.Namespace), client.Limit(100), client.Continue(continueToken)); err != nil {
			return fmt.Errorf("list the claims beside %s: %w", c.Name, err)
		}
		for i := range page.Items {
			pvc := &page.Items[i]
			epoch := resource.ParsePVCEpoch(c.Name, pvc.Name)
			if epoch != 0 && pvc.DeletionTimestamp == nil && !resource.HasLabels(pvc, requiredLabels) {
				found, hasLaterEpoch = append(found, state.EpochPVC{Name: pvc.Name, Epoch: epoch}), hasLaterEpoch || epoch > resource.Epoch(c)
			}
		}
		continueToken, hasMore = page.Continue, page.Continue != "" && len(found) <= maxOrdinal
	}
	if hasLaterEpoch {
		res.Observation.UnlabeledPVCs = state.UnlabeledPVCs{PVCs: found, MissingLabels: strings.ReplaceAll(labels.Set(requiredLabels).String(), ",", " ")}
	}
	return nil
}
