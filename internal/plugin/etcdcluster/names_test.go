package etcdcluster

import (
	"maps"
	"testing"

	"github.com/quorate/quorate/internal/operator/resource"
)

// TestNames verifies that the names that the plugin duplicates match the operator's.
func TestNames(t *testing.T) {
	if want := resource.Selector("demo"); !maps.Equal(MemberLabels("demo"), want) {
		t.Errorf("members have the labels %v", want)
	}
	if pvcName := resource.PVCName(1, "demo-7"); !IsMemberPVC("demo", pvcName) || IsMemberPVC("dem", pvcName) {
		t.Errorf("members of demo have PVCs such as %s", pvcName)
	}
	for got, want := range map[string]string{
		MemberContainer: resource.ContainerName, InputsAnnotation: resource.AnnotationInputs,
	} {
		if got != want {
			t.Errorf("the operator uses %q, but the plugin uses %q", want, got)
		}
	}
}
