package etcdcluster

import (
	"maps"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backupplan"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestNames verifies that the names that the plugin duplicates match the operator's.
func TestNames(t *testing.T) {
	c := &v1alpha1.EtcdCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "demo"}}
	for _, disabled := range []bool{false, true} {
		c.Spec.TLS.Disabled = disabled
		if got, want := MemberURL(c, "demo-1"), resource.ClientURL(c, "demo-1"); got != want {
			t.Errorf("want member URL %s, got %s", want, got)
		}
	}
	if want := resource.Selector("demo"); !maps.Equal(MemberLabels("demo"), want) {
		t.Errorf("members have the labels %v", want)
	}
	if pvcName := resource.PVCName(1, "demo-7"); !IsMemberPVC("demo", pvcName) || IsMemberPVC("dem", pvcName) {
		t.Errorf("members of demo have PVCs such as %s", pvcName)
	}
	for got, want := range map[string]string{
		MemberContainer: resource.ContainerName, InputsAnnotation: resource.AnnotationInputs,
		string(reason.SecretInvalid): string(backupplan.ReasonSecretInvalid),
		PeersService("demo"):         resource.PeersService("demo"), ClientService("demo"): resource.ClientService("demo"),
	} {
		if got != want {
			t.Errorf("the operator uses %q, but the plugin uses %q", want, got)
		}
	}
}
