package resource_test

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/operator/resource"
)

// TestLowerStorageSize verifies, for a cluster that formed with 8Gi, that a lower spec.storage.size lowers neither the
// quota nor the size of new volumes, and restarts no member.
func TestLowerStorageSize(t *testing.T) {
	for name, tc := range map[string]struct{ spec, template, request, capacity string }{
		"reverted, the class cannot expand": {"8Gi", "16Gi", "8Gi", "8Gi"},
		"reverted, the expansion fails":     {"8Gi", "16Gi", "16Gi", "8Gi"},
		"reverted below the original size":  {"1Gi", "16Gi", "8Gi", "8Gi"},
		"below the volumes":                 {"1Gi", "8Gi", "8Gi", "8Gi"},
		"applied again on retained volumes": {"1Gi", "", "8Gi", "8Gi"},
		"the provisioner gave more":         {"1Gi", "", "8Gi", "100Gi"},
		"the only small volume is replaced": {"8Gi", "8Gi", "16Gi", "16Gi"},
	} {
		t.Run(name, func(t *testing.T) {
			c, p := newFormedCluster(t)
			quota := resource.QuotaBackendBytes(c.Spec)
			c.Spec.Storage.Size, p.SmallestRequest, p.SmallestCapacity = *quantity(tc.spec), quantity(tc.request), quantity(tc.capacity)
			if tc.template == "" {
				p.StatefulSet = nil
			} else {
				p.StatefulSet.Spec.VolumeClaimTemplates[0].Spec.Resources.Requests["storage"] = *quantity(tc.template)
			}
			r := renderer.Render(c, p)
			if r.Quota != quota || r.Changes.String() != "" || strings.Join(restartChanges(r), "") != "" {
				t.Errorf("quota %d, want %d; changes %q, pods to restart %q", r.Quota, quota, r.Changes, restartChanges(r))
			}
			if r.PVCTemplateDiff != "" { // The planner recreates the StatefulSet.
				p.StatefulSet = nil
				r = renderer.Render(c, p)
			}
			if got := requireStatefulSet(t, r).Spec.VolumeClaimTemplates[0].Spec.Resources.Requests.Storage(); got.String() != "8Gi" || !got.Equal(r.VolumeSize) {
				t.Errorf("new volumes get %s, VolumeSize is %s; want 8Gi", got, &r.VolumeSize)
			}
		})
	}
}
