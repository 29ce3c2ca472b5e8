package plugin

import (
	"maps"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backupplan"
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
		reasonCrashLooping: string(reason.PodCrashLooping), reasonImagePull: string(reason.ImagePullFailed), reasonMountFailed: string(reason.MountFailed),
		reasonPodRejected: string(reason.PodRejected), reasonQuotaExceeded: string(reason.QuotaExceeded),
		reasonApproval: string(reason.AwaitingApproval), reasonHibernated: string(reason.Hibernated),
		reasonPaused: string(reason.Paused), reasonQuorumLost: string(reason.QuorumLost), reasonDryRun: string(reason.DryRun),
		reasonUnschedulable: string(reason.Unschedulable),
		reasonNextUp:        string(reason.WaitingForOtherRestore), reasonRepeated: string(reason.AlreadyRestored), reasonMembersVolume: string(backupplan.ReasonMembersVolume),
		string(reason.SecretInvalid): string(backupplan.ReasonSecretInvalid),
		peersService("demo"):         resource.PeersService("demo"), clientService("demo"): resource.ClientService("demo"),
	} {
		if got != want {
			t.Errorf("the operator says %q, and not %q", want, got)
		}
	}
}
