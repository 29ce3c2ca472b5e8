package resource

import (
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestSecurityInputs verifies that the settings restart members and reach their flags, but not a template that is held back.
func TestSecurityInputs(t *testing.T) {
	plain, c := &v1alpha1.EtcdCluster{}, &v1alpha1.EtcdCluster{}
	c.Spec.TLS = v1alpha1.TLS{MinVersion: v1alpha1.TLSVersion12, ClientCertificates: v1alpha1.ClientCertificatesRequired, Plaintext: v1alpha1.PlaintextNever}
	c.Spec.Auth = &v1alpha1.Auth{Mode: v1alpha1.AuthEnabled}
	if RestartHash(c.Spec) != RestartHash(plain.Spec) {
		t.Error("explicit defaults restart the members")
	}
	c.Spec.TLS.MinVersion, c.Spec.TLS.CipherSuites = v1alpha1.TLSVersion13, []v1alpha1.CipherSuite{"B", "A"}
	c.Spec.TLS.ClientCertificates, c.Spec.TLS.Plaintext = v1alpha1.ClientCertificatesOptional, v1alpha1.PlaintextWithPassword
	before := newRestartInputs(plain.Spec)
	after := readRestartInputs(map[string]string{AnnotationInputs: string(mustMarshal(newRestartInputs(c.Spec)))})
	if got := diffInputs(before, *after).String(); got != "spec.tls.cipherSuites; spec.tls.clientCertificates; spec.tls.minVersion; spec.tls.plaintext" {
		t.Errorf("changes: %s", got)
	}
	const flags = "--tls-min-version=TLS1.3 --cipher-suite=A --cipher-suite=B --optional-client-certs --plaintext=WithPassword"
	if got := strings.Join(memberArgs(after.applyTo(plain)), " "); !strings.Contains(got, flags) {
		t.Errorf("arguments: %s", got)
	}
	if got := memberArgs(before.applyTo(c)); !slices.Equal(got, memberArgs(plain)) {
		t.Errorf("arguments before the rollout: %s", got)
	}
}

func TestDescribeOversizedSettings(t *testing.T) {
	for sizes, want := range map[[2]string]int{{"8Gi", "10Mi"}: 0, {"9Gi", "10Mi"}: 1, {"9Gi", "11Mi"}: 2} {
		c := v1alpha1.EtcdConfiguration{QuotaBackend: new(resource.MustParse(sizes[0])), MaxRequestBytes: new(resource.MustParse(sizes[1]))}
		if got := DescribeOversizedSettings(c).String(); strings.Count(got, "Warning") != want {
			t.Errorf("%s: got %q, want %d warnings", sizes, got, want)
		}
	}
}
