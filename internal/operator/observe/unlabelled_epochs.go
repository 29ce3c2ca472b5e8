package observe

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/objectcache"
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

// observeUnlabelledEpochs finds by name the cluster's PVCs that lack its labels. It
// stores them in res.Observation if at least one belongs to a later epoch.
func (o *Observer) observeUnlabelledEpochs(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result) error {
	if !res.mayEnterLaterEpoch(c) {
		return nil
	}
	found, required := map[string]state.EpochPVC{}, resource.CacheLabels(c.Name)
	err := o.visitUnlabelledPVCs(ctx, c.Namespace, func(pvc client.Object) bool {
		if epoch := resource.ParsePVCEpoch(c.Name, pvc.GetName()); epoch != 0 && pvc.GetDeletionTimestamp() == nil && !resource.HasLabels(pvc, required) {
			found[pvc.GetName()] = state.EpochPVC{Name: pvc.GetName(), Epoch: epoch}
		}
		return len(found) < pvcPageSize
	})
	if err != nil {
		return fmt.Errorf("list the claims beside %s: %w", c.Name, err)
	}
	pvcs := slices.SortedFunc(maps.Values(found), func(a, b state.EpochPVC) int { return strings.Compare(a.Name, b.Name) })
	if slices.ContainsFunc(pvcs, func(pvc state.EpochPVC) bool { return pvc.Epoch > resource.Epoch(c) }) {
		res.Observation.UnlabeledPVCs = state.UnlabeledPVCs{PVCs: pvcs, MissingLabels: strings.Split(labels.Set(required).String(), ",")}
	}
	return nil
}

const pvcPageSize = 100

// visitUnlabelledPVCs calls visit for the PVCs that may lack a label of their cluster, until it returns false. It asks the
// API server only for those that are not cached, so the PVCs of other clusters are not transferred.
func (o *Observer) visitUnlabelledPVCs(ctx context.Context, namespace string, visit func(client.Object) bool) error {
	uncached, err := labels.Parse(resource.ManagedByLabel + "!=" + resource.ManagedByValue)
	if err != nil {
		return err
	}
	for continueToken, hasMore := "", true; hasMore; {
		page := &metav1.PartialObjectMetadataList{}
		page.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaimList"))
		options := &client.ListOptions{Namespace: namespace, LabelSelector: uncached, Limit: pvcPageSize, Continue: continueToken}
		if err := o.Live.List(ctx, page, options); err != nil {
			return err
		}
		for i := range page.Items {
			if !visit(&page.Items[i]) {
				return nil
			}
		}
		continueToken, hasMore = page.Continue, page.Continue != ""
	}
	cached := &corev1.PersistentVolumeClaimList{}
	if err := o.CacheReader().List(ctx, cached, client.InNamespace(namespace), objectcache.Mislabelled(), client.UnsafeDisableDeepCopy); err != nil {
		return err
	}
	slices.SortFunc(cached.Items, func(a, b corev1.PersistentVolumeClaim) int { return strings.Compare(a.Name, b.Name) })
	for i := range cached.Items {
		if !visit(&cached.Items[i]) {
			break
		}
	}
	return nil
}
