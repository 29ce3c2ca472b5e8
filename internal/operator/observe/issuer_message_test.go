package observe

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestMissingExternalIssuer verifies that the message names the issuer's group, which is easy to forget.
func TestMissingExternalIssuer(t *testing.T) {
	c := newCluster()
	c.Spec.TLS.IssuerRef = &v1alpha1.IssuerReference{Name: "ours", Kind: "AWSPCAClusterIssuer", Group: "awspca.cert-manager.io"}
	certificate := resource.IssuedCertificate(c, resource.PKIPlan(c, []string{"cluster.local"}))
	const want = "the AWSPCAClusterIssuer ours of spec.tls.issuerRef, in the API group awspca.cert-manager.io, exists"
	if got := diagnoseCertificate(c, certificate, state.ObjectCurrent); got == nil || !strings.Contains(got.Advice[0].Text, want) {
		t.Errorf("got %+v", got)
	}
}
