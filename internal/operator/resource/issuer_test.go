package resource_test

import (
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestCertificate: what cert-manager is asked for lies in testdata/issued.yaml.
func TestCertificate(t *testing.T) {
	c := inputs().Cluster
	c.Spec.TLS.IssuerRef = &v1alpha1.IssuerReference{Name: "ours"}
	c.Spec.TLS.RenewBefore = &metav1.Duration{Duration: 240 * time.Hour}
	certificate := resource.IssuedCertificate(c, resource.PKIPlan(c, []string{"cluster.local"}))
	if drift := resource.Drift(certificate, certificate); drift != "" {
		t.Errorf("it differs from itself: %s", drift)
	}
	got, err := yaml.Marshal(certificate.Object)
	must(t, err)
	goldenText(t, "issued", got)
}

// TestSourceRestartsNobody: only a cluster with a source has the flag, and where
// certificates come from is no input of a member's restart.
func TestSourceRestartsNobody(t *testing.T) {
	own, issued, theirs := inputs(), inputs(), inputs()
	issued.Cluster.Spec.TLS.IssuerRef = &v1alpha1.IssuerReference{Name: "ours"}
	theirs.Cluster.Spec.TLS.SecretRefs = &v1alpha1.SecretReferences{Peer: "a", Server: "b", Client: "c"}
	if resource.RestartHash(own.Cluster.Spec) != resource.RestartHash(theirs.Cluster.Spec) {
		t.Error("the source of certificates is part of the restart hash")
	}
	shared := func(in resource.Inputs) bool {
		return slices.Contains(resource.StatefulSet(in).Spec.Template.Spec.Containers[0].Args, "--shared-authority")
	}
	if shared(own) || shared(issued) || !shared(theirs) {
		t.Errorf("--shared-authority: %v under our own authority, %v with an issuer of servers, %v under another", shared(own), shared(issued), shared(theirs))
	}
}
