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

// choosesEpoch reports whether pods may soon start on the claims of a later epoch.
func (s *Result) choosesEpoch(c *v1alpha1.EtcdCluster) bool {
	if c.Status.ClusterID == "" {
		return s.live(c) == nil || s.Observation.StaleEpoch
	}
	asked, record := s.Observation.RestoreRequest, s.Observation.Record.Restore
	if asked == nil || asked.Survivor {
		return false
	}
	if record != nil && record.UID == asked.UID {
		return resource.Epoch(c) < record.Epoch
	}
	return asked.Verification.State == state.JobSucceeded
}

// unlabelledEpochs finds by their names the claims that the cache does not show, if one of them is of a later epoch.
func (o *Observer) unlabelledEpochs(ctx context.Context, c *v1alpha1.EtcdCluster, s *Result) error {
	if !s.choosesEpoch(c) {
		return nil
	}
	var found []state.Volume
	wanted, later := resource.CachedBy(c.Name), false
	for next, more := "", true; more; {
		page := &metav1.PartialObjectMetadataList{}
		page.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaimList"))
		if err := o.Live.List(ctx, page, client.InNamespace(c.Namespace), client.Limit(100), client.Continue(next)); err != nil {
			return fmt.Errorf("list the claims beside %s: %w", c.Name, err)
		}
		for i := range page.Items {
			claim := &page.Items[i]
			epoch := resource.EpochOf(c.Name, claim.Name)
			if epoch != 0 && claim.DeletionTimestamp == nil && !resource.HasLabels(claim, wanted) {
				found, later = append(found, state.Volume{Claim: claim.Name, Epoch: epoch}), later || epoch > resource.Epoch(c)
			}
		}
		next, more = page.Continue, page.Continue != "" && len(found) <= maxOrdinal
	}
	if later {
		s.Observation.Unlabelled = state.Unlabelled{Claims: found, Labels: strings.ReplaceAll(labels.Set(wanted).String(), ",", " ")}
	}
	return nil
}
