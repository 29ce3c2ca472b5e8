package plugin

import (
	"maps"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backupplan"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestNames: what the plugin says by itself, for it does not import the operator, is what the operator says.
func TestNames(t *testing.T) {
	c := &v1alpha1.EtcdCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "demo"}}
	for _, disabled := range []bool{false, true} {
		c.Spec.TLS.Disabled = disabled
		if got, want := memberURL(c, "demo-1"), resource.ClientURL(c, "demo-1"); got != want {
			t.Errorf("a member is at %s, and not at %s", want, got)
		}
	}
	if want := resource.Selector("demo"); !maps.Equal(memberLabels("demo"), want) {
		t.Errorf("members have the labels %v", want)
	}
	if claim := resource.ClaimName(1, "demo-7"); !isMemberClaim("demo", claim) || isMemberClaim("dem", claim) {
		t.Errorf("members of demo have PVCs such as %s", claim)
	}
	for got, want := range map[string]string{
		memberContainer: resource.ContainerName, inputs: resource.AnnotationInputs,
		reasonCrashLooping: string(plan.ReasonPodCrashLooping), reasonImagePull: string(plan.ReasonImagePullFailed), reasonMountFailed: string(plan.ReasonMountFailed),
		reasonPodRejected: string(plan.ReasonPodRejected), reasonQuotaExceeded: string(plan.ReasonQuotaExceeded),
		reasonApproval: string(plan.ReasonAwaitingApproval), reasonHibernated: string(plan.ReasonHibernated),
		reasonPaused: string(plan.ReasonPaused), reasonQuorumLost: string(plan.ReasonQuorumLost), reasonDryRun: string(plan.ReasonDryRun),
		reasonUnschedulable: string(plan.ReasonUnschedulable),
		reasonNextUp:        string(plan.ReasonWaitingForOtherRestore), reasonRepeated: string(plan.ReasonRepeated), reasonMembersVolume: string(backupplan.ReasonMembersVolume),
		v1alpha1.ReasonSecretInvalid: string(backupplan.ReasonSecretInvalid),
		peersService("demo"):         resource.PeersService("demo"), clientService("demo"): resource.ClientService("demo"),
	} {
		if got != want {
			t.Errorf("the operator says %q, and not %q", want, got)
		}
	}
}
