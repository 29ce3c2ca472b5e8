package resource

import (
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
)

// securityInputs holds the fields of spec.tls that a member reads at startup. Defaults are left out and
// suites are sorted, so that an edit without effect restarts nothing.
type securityInputs struct {
	TLS v1alpha1.TLS `json:"tls,omitzero"`
}

func newSecurityInputs(spec v1alpha1.EtcdClusterSpec) (in securityInputs) {
	in.TLS.CipherSuites = slices.Sorted(slices.Values(spec.TLS.CipherSuites))
	if spec.TLS.MinVersion != v1alpha1.TLSVersion12 {
		in.TLS.MinVersion = spec.TLS.MinVersion
	}
	if spec.TLS.ClientCertificates != v1alpha1.ClientCertificatesRequired {
		in.TLS.ClientCertificates = spec.TLS.ClientCertificates
	}
	if spec.TLS.Plaintext != v1alpha1.PlaintextNever {
		in.TLS.Plaintext = spec.TLS.Plaintext
	}
	return in
}

func (in securityInputs) copyTo(spec *v1alpha1.EtcdClusterSpec) {
	spec.TLS.MinVersion, spec.TLS.CipherSuites, spec.TLS.ClientCertificates = in.TLS.MinVersion, in.TLS.CipherSuites, in.TLS.ClientCertificates
	spec.TLS.Plaintext = in.TLS.Plaintext
}

func (in securityInputs) args() (args []string) {
	if in.TLS.MinVersion != "" {
		args = append(args, "--tls-min-version="+string(in.TLS.MinVersion))
	}
	for _, suite := range in.TLS.CipherSuites {
		args = append(args, "--cipher-suite="+string(suite))
	}
	if in.TLS.ClientCertificates == v1alpha1.ClientCertificatesOptional {
		args = append(args, "--optional-client-certs")
	}
	if in.TLS.Plaintext != "" {
		args = append(args, "--plaintext="+string(in.TLS.Plaintext))
	}
	return args
}
