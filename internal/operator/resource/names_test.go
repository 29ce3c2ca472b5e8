package resource_test

import (
	"testing"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestParsePVCEpoch verifies that the epoch is parsed from a member's PVC name, and is 0 for all other names.
func TestParsePVCEpoch(t *testing.T) {
	t.Parallel()
	for pvc, want := range map[string]int{
		"data-demo-0": 1, "data-2-demo-0": 2, "data-13-demo-31": 13,
		"data-1-demo-0": 0, "data-02-demo-0": 0, "data-0-demo-0": 0, "data--2-demo-0": 0, "data-x-demo-0": 0,
		"data-99999-demo-0": 99999, "data-20270101-demo-0": 0, "data-20270101120000-demo-0": 0,
		"data-demo-x": 0, "data-demo": 0, "data-other-0": 0, "data-2-other-demo-0": 0, "backups": 0, "": 0, "demo-0": 0,
	} {
		if got := resource.ParsePVCEpoch("demo", pvc); got != want {
			t.Errorf("%q has epoch %d, want %d", pvc, got, want)
		}
	}
	for epoch := 1; epoch < 12; epoch++ {
		if got := resource.ParsePVCEpoch("a-b", resource.PVCName(epoch, etcd.PodName("a-b-7"))); got != epoch {
			t.Errorf("the PVC name of epoch %d is parsed as epoch %d", epoch, got)
		}
	}
}
