package source

import (
	"cmp"
	"context"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/external"
	"github.com/quorate/quorate/internal/lib/access"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

// The clients of a source are taken to have the credentials of the import.

// clientSettings returns the settings with which a cluster admits such clients.
func (e *Etcd) clientSettings(credentials external.Secret) (needed v1alpha1.TLS) {
	switch {
	case !e.UsesTLS() && e.HasAuth:
		needed.Plaintext = v1alpha1.PlaintextWithPassword
	case !e.UsesTLS():
		needed.Plaintext = v1alpha1.PlaintextAnonymous
	case e.HasAuth && len(credentials[pki.KeyCert]) == 0:
		needed.ClientCertificates = v1alpha1.ClientCertificatesOptional
	}
	return needed
}

func admitClients(settings *v1alpha1.TLS, needed v1alpha1.TLS) {
	settings.Plaintext = cmp.Or(settings.Plaintext, needed.Plaintext)
	settings.ClientCertificates = cmp.Or(settings.ClientCertificates, needed.ClientCertificates)
}

// findClientObstacle returns why no such client could connect to the target, or "". Without an obstacle, it also returns the
// target's certificate, unless the clients use no TLS or the target is not created.
func (e *Etcd) findClientObstacle(
	ctx context.Context, sess *session.Session, credentials external.Secret, target *v1alpha1.EtcdCluster, isCreated bool,
) (obstacle string, _ *x509.Certificate) {
	switch policy := target.Spec.TLS.Plaintext; {
	case e.UsesTLS() && isCreated:
	case e.UsesTLS(), policy == v1alpha1.PlaintextAnonymous, policy == v1alpha1.PlaintextWithPassword && e.HasAuth:
		return "", nil
	default:
		return "spec.tls.plaintext does not admit them", nil
	}

	members, err := readSecret(ctx, sess, pki.MemberTLS.SecretName(target.Name))
	server, own, bundle := parseCertificates(members["server.crt"]), parseCertificates(credentials[pki.KeyCert]), credentials[pki.KeyBundle]
	admitsPasswords := e.HasAuth && target.Spec.TLS.ClientCertificates == v1alpha1.ClientCertificatesOptional

	switch {
	case err != nil:
		return fmt.Sprintf("the new certificates cannot be checked (%v)", err), nil
	case len(bundle) > 0 && verifyChain(server, bundle, x509.ExtKeyUsageServerAuth) != nil:
		return "they do not trust the CA of the new cluster", nil
	case len(own) > 0 && verifyChain(own, members["client-ca.crt"], x509.ExtKeyUsageClientAuth) != nil:
		return "the new cluster does not trust their CA", nil
	case len(own) == 0 && !admitsPasswords:
		return "the new cluster requires a client certificate", nil
	}
	return "", cmp.Or(server...)
}

// DescribeAddress returns the address, and the kind of credentials, with which the source's clients reach the target.
func (e *Etcd) DescribeAddress(target *v1alpha1.EtcdCluster) string {
	address := fmt.Sprintf("%s:%d", names.ClientHost(target), names.PortClient)
	if p := target.Spec.TLS.Plaintext; !e.UsesTLS() && (p == v1alpha1.PlaintextAnonymous || p == v1alpha1.PlaintextWithPassword) {
		return "http://" + address
	}
	return fmt.Sprintf("https://%s, with a certificate that it trusts, as in the Secret %s", address, access.SecretName(target))
}

func (e *Etcd) describeObstacle(obstacle string, target *v1alpha1.EtcdCluster) string {
	return fmt.Sprintf("ALL clients, because %s. They need %s. To avoid that, see %s", obstacle, e.DescribeAddress(target), output.DocsURL(Guide+"#tls"))
}

func (e *Etcd) describeLostAddress(target *v1alpha1.EtcdCluster) string {
	return "ALL clients of the old address, which is not redirected. They need " + e.DescribeAddress(target) + "."
}

func (e *Etcd) adviseNewAddress(target *v1alpha1.EtcdCluster) []string {
	return []string{"Lead the applications to " + e.DescribeAddress(target) + "."}
}

func parseCertificates(text []byte) (certificates []*x509.Certificate) {
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if c, err := x509.ParseCertificate(block.Bytes); err == nil {
			certificates = append(certificates, c)
		}
	}
	return certificates
}

func verifyChain(chain []*x509.Certificate, bundle []byte, usage x509.ExtKeyUsage) error {
	if len(chain) == 0 {
		return errors.New("there is no certificate")
	}
	options := x509.VerifyOptions{Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool(), KeyUsages: []x509.ExtKeyUsage{usage}}
	options.Roots.AppendCertsFromPEM(bundle)
	for _, c := range chain[1:] {
		options.Intermediates.AddCert(c)
	}
	_, err := chain[0].Verify(options)
	return err
}

// hostNames returns the names and addresses for which other pods accept a certificate. The name of pod replaces a wildcard.
func hostNames(c *x509.Certificate, pod string) (hosts []string) {
	for _, name := range c.DNSNames {
		if name != "localhost" {
			hosts = append(hosts, strings.Replace(name, "*", pod, 1))
		}
	}
	for _, ip := range c.IPAddresses {
		if !ip.IsLoopback() {
			hosts = append(hosts, ip.String())
		}
	}
	return hosts
}
