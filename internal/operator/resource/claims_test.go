package resource_test

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/operator/resource"
)

// A cluster was formed with 8Gi. A lower spec.storage.size never lowers its quota or the size of new volumes, and restarts no member.
func TestLowerStorageSize(t *testing.T) {
	for name, tc := range map[string]struct{ spec, template, request, capacity string }{
		"set back, the class cannot expand": {"8Gi", "16Gi", "8Gi", "8Gi"},
		"set back, the expansion fails":     {"8Gi", "16Gi", "16Gi", "8Gi"},
		"set back too far":                  {"1Gi", "16Gi", "8Gi", "8Gi"},
		"below the volumes":                 {"1Gi", "8Gi", "8Gi", "8Gi"},
		"applied again on retained volumes": {"1Gi", "", "8Gi", "8Gi"},
		"the provisioner gave more":         {"1Gi", "", "8Gi", "100Gi"},
		"the only small volume is replaced": {"8Gi", "8Gi", "16Gi", "16Gi"},
	} {
		t.Run(name, func(t *testing.T) {
			c, p := formed(t)
			quota := resource.QuotaBackendBytes(c.Spec)
			c.Spec.Storage.Size, p.SmallestRequest, p.Smallest = amount(tc.spec), amount(tc.request), amount(tc.capacity)
			if tc.template == "" {
				p.StatefulSet = nil
			} else {
				p.StatefulSet.Spec.VolumeClaimTemplates[0].Spec.Resources.Requests["storage"] = *amount(tc.template)
			}
			r := renderer.Render(c, p)
			if r.Quota != quota || r.Changes.String() != "" || strings.Join(stale(r), "") != "" {
				t.Errorf("quota %d, want %d; changes %q, pods to restart %q", r.Quota, quota, r.Changes, stale(r))
			}
			if r.StaleClaims != "" { // the planner recreates the StatefulSet
				p.StatefulSet = nil
				r = renderer.Render(c, p)
			}
			if got := set(t, r).Spec.VolumeClaimTemplates[0].Spec.Resources.Requests.Storage(); got.String() != "8Gi" || !got.Equal(*r.VolumeSize) {
				t.Errorf("new volumes get %s, VolumeSize is %s; want 8Gi", got, r.VolumeSize)
			}
		})
	}
}
