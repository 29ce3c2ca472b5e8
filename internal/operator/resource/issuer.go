package resource

import (
	"cmp"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/lib/podsettings"
)

// CertificateKind identifies cert-manager's Certificate. The object is built unstructured, to avoid a dependency on
// the cert-manager module for a dozen fields.
var CertificateKind = schema.GroupVersionKind{Group: "cert-manager.io", Version: "v1", Kind: "Certificate"}

// CertificateSources returns the names of the Secrets that a cluster's certificates are read from. It returns nil if
// Quorate issues all certificates itself.
func CertificateSources(cluster *v1alpha1.EtcdCluster) pki.Sources {
	switch tls := cluster.Spec.TLS; {
	case tls.SecretRefs != nil:
		return pki.Sources{pki.PeerSource: tls.SecretRefs.Peer, pki.ServerSource: tls.SecretRefs.Server, pki.ClientSource: tls.SecretRefs.Client}
	case tls.IssuerRef != nil:
		return pki.Sources{pki.ServerSource: pki.ServerSource.SecretName(cluster.Name)}
	default:
		return nil
	}
}

// IssuedCertificate builds the cert-manager Certificate for the server certificate that members present to clients. It
// has the same name as its Secret. The result is nil if spec.tls.issuerRef is unset.
func IssuedCertificate(cluster *v1alpha1.EtcdCluster, p pki.Plan) *unstructured.Unstructured {
	ref := cluster.Spec.TLS.IssuerRef
	if ref == nil {
		return nil
	}
	name, serverSpec := p.Sources[pki.ServerSource], p.ServerCertificateSpec()
	spec := map[string]any{
		"secretName": name,
		"commonName": serverSpec.CommonName,
		"duration":   cmp.Or(durationOrZero(cluster.Spec.TLS.Validity), pki.DefaultValidity).String(),
		"privateKey": map[string]any{"algorithm": "ECDSA", "size": int64(256), "encoding": "PKCS8", "rotationPolicy": "Always"},
		"issuerRef": map[string]any{
			"name": ref.Name, "kind": cmp.Or(ref.Kind, "Issuer"), "group": cmp.Or(ref.Group, CertificateKind.Group),
		},
		"secretTemplate": buildSecretTemplate(cluster),
	}
	if renewBefore := durationOrZero(cluster.Spec.TLS.RenewBefore); renewBefore > 0 {
		spec["renewBefore"] = renewBefore.Round(time.Second).String()
	}
	setList(spec, "usages", append([]string{"digital signature"}, serverSpec.Usages...))
	setList(spec, "dnsNames", serverSpec.DNS)
	setList(spec, "ipAddresses", serverSpec.IPs)

	certificate := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
	certificate.SetGroupVersionKind(CertificateKind)
	certificate.SetName(name)
	certificate.SetNamespace(cluster.Namespace)
	certificate.SetLabels(ownedLabels(cluster.Name))
	podsettings.AddMetadata(certificate, cluster.Spec.CommonMetadata)
	certificate.SetOwnerReferences(OwnerRefs(cluster))
	return setAppliedHash(certificate)
}

// buildSecretTemplate returns the labels and annotations for the Secret that cert-manager creates.
func buildSecretTemplate(cluster *v1alpha1.EtcdCluster) map[string]any {
	secret := &unstructured.Unstructured{}
	secret.SetLabels(map[string]string{v1alpha1.LabelCluster: cluster.Name})
	podsettings.AddMetadata(secret, cluster.Spec.CommonMetadata)
	return nestedMap(secret.Object, "metadata")
}

func setList(spec map[string]any, field string, values []string) {
	if len(values) == 0 {
		return
	}
	list := make([]any, len(values))
	for i, v := range values {
		list[i] = v
	}
	spec[field] = list
}
