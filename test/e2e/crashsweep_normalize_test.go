//go:build e2e

package e2e

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/test/tier"
)

// TestNormalizeIDs verifies that normalizeObjects treats all IDs alike, including an ID that has only digits or looks
// like a number with an exponent.
func TestNormalizeIDs(t *testing.T) {
	tier.Declare(t, 1*tier.Seconds)
	t.Parallel()
	normalizePVC := func(clusterID, member string) map[string][]string {
		return normalizeObjects([]client.Object{&corev1.PersistentVolumeClaim{
			Name: "data-demo-0", Annotations: map[string]string{"formed": clusterID, "member": member, "again": clusterID},
		}}, "here")
	}
	want := normalizePVC("cdbf3403e90b1617", "62fbd4a79803ed2d")
	for _, id := range []string{"1234567890123456", "123456789012e345", "0000000000000017"} {
		if diff := cmp.Diff(want, normalizePVC(id, "62fbd4a79803ed2d")); diff != "" {
			t.Errorf("with the ID %s (-hexadecimal +this):\n%s", id, diff)
		}
	}
	if cmp.Equal(want, normalizePVC("cdbf3403e90b1617", "cdbf3403e90b1617")) {
		t.Error("two equal IDs are normalized like two different IDs")
	}
}
