package resource_test

import (
	"slices"
	"testing"

	networkingv1 "k8s.io/api/networking/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestEgressIsOptIn verifies that no pod is selected for Egress by default. TestKind checks the effect of the rules.
func TestEgressIsOptIn(t *testing.T) {
	for mode, want := range map[v1alpha1.EgressMode][]string{"": nil, v1alpha1.EgressUnmanaged: nil, v1alpha1.EgressRestricted: {"demo", "demo.jobs"}} {
		in := defaultInputs()
		in.Cluster.Spec.NetworkPolicy.Egress = mode
		var got []string
		for _, object := range resource.BuildObjects(in) {
			if policy, ok := object.(*networkingv1.NetworkPolicy); ok && slices.Contains(policy.Spec.PolicyTypes, networkingv1.PolicyTypeEgress) {
				got = append(got, policy.Name)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("egress %q: the Egress policies are %q, want %q", mode, got, want)
		}
	}
}
