package importer

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/external"
	"github.com/quorate/quorate/internal/lib/access"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// bitnamiPasswordKey is the key of the root password in the Bitnami chart's Secret, which has the name of the StatefulSet.
const bitnamiPasswordKey = "etcd-root-password"

type credentialOptions struct{ user, passwordSecret, tlsSecret string }

func (o *credentialOptions) addFlags(flags *pflag.FlagSet) {
	flags.StringVar(&o.user, "etcd-user", "root", "user in the old etcd; must have the root role") // It shadows the global flag, for its default.
	flags.StringVar(&o.passwordSecret, "etcd-password-secret", "", "Secret with the password of that user, as NAME/KEY")
	flags.StringVar(&o.tlsSecret, "tls-secret", "", "if the old etcd uses TLS: Secret with ca.crt, plus tls.crt and tls.key if it requires client certificates")
}

// keyCandidates lists the usual keys in a TLS Secret for each key of an external.Secret, in order of preference.
var keyCandidates = map[string][]string{
	pki.KeyBundle: {"ca.crt", "ca.pem"}, pki.KeyCert: {"tls.crt", "cert.pem", "client.crt"}, pki.KeyPrivateKey: {"tls.key", "key.pem", "client.key"},
	v1alpha1.SecretKeyUsername: {v1alpha1.SecretKeyUsername}, v1alpha1.SecretKeyPassword: {v1alpha1.SecretKeyPassword},
}

func readSecret(ctx context.Context, sess *session.Session, name string) (map[string][]byte, error) {
	secret := &corev1.Secret{}
	err := sess.Get(ctx, client.ObjectKey{Namespace: sess.Namespace, Name: name}, secret)
	return secret.Data, err
}

// loadCredentials collects the credentials for a workload from the Secrets beside it.
func (w *workload) loadCredentials(ctx context.Context, o credentialOptions) (external.Secret, error) {
	credentials, err := w.loadCertificates(ctx, o.tlsSecret)
	if err != nil || w.cluster != nil && o.passwordSecret == "" {
		return credentials, err
	}
	name, key, explicit := strings.Cut(o.passwordSecret, "/")
	if o.passwordSecret != "" && !explicit {
		return nil, exit.UsageErrorf("--etcd-password-secret must be NAME/KEY, such as %s/%s", o.passwordSecret, bitnamiPasswordKey)
	}
	if !explicit {
		name, key = w.set.Name, bitnamiPasswordKey
	}
	switch data, err := readSecret(ctx, w.sess, name); {
	case err != nil && (explicit || !apierrors.IsNotFound(err)):
		return nil, err
	case explicit && len(data[key]) == 0:
		return nil, exit.UsageErrorf("Secret %s has no key %s", name, key)
	case len(data[key]) > 0:
		credentials[v1alpha1.SecretKeyUsername], credentials[v1alpha1.SecretKeyPassword] = []byte(o.user), data[key]
	}
	return credentials, nil
}

func (w *workload) loadCertificates(ctx context.Context, name string) (external.Secret, error) {
	credentials := external.Secret{}
	if w.cluster != nil {
		name = cmp.Or(name, access.SecretName(w.cluster))
	}
	if name == "" {
		return credentials, nil
	}
	data, err := readSecret(ctx, w.sess, name)
	if err != nil {
		return nil, err
	}
	for key, candidates := range keyCandidates {
		for _, candidate := range candidates {
			if len(credentials[key]) == 0 && len(data[candidate]) > 0 {
				credentials[key] = data[candidate]
			}
		}
	}
	if w.cluster != nil && w.cluster.Spec.TLS.SecretRefs != nil { // The members' CA is in the server's Secret.
		if server, _ := readSecret(ctx, w.sess, w.cluster.Spec.TLS.SecretRefs.Server); len(server[pki.KeyBundle]) > 0 {
			credentials[pki.KeyBundle] = server[pki.KeyBundle]
		}
	}
	if len(parseCertificates(credentials[pki.KeyBundle])) == 0 {
		return nil, exit.UsageErrorf("Secret %s has no valid ca.crt. It must contain the CA that signed the certificate of the old etcd", name)
	}
	if len(credentials[v1alpha1.SecretKeyUsername]) == 0 { // The password of a keystore is none of etcd.
		delete(credentials, v1alpha1.SecretKeyPassword)
	}
	return credentials, nil
}

// trustAnyName makes config verify only the CA, because a port-forward already identifies the pod. It records in w
// the server's certificate, and whether the server asks for one.
func (w *workload) trustAnyName(config *tls.Config, bundle []byte) {
	if get := config.GetClientCertificate; get != nil {
		config.GetClientCertificate = func(request *tls.CertificateRequestInfo) (*tls.Certificate, error) {
			w.asksForCert.Store(true)
			return get(request)
		}
	}
	config.InsecureSkipVerify, config.VerifyConnection = true, func(s tls.ConnectionState) error {
		w.serverCert.Store(s.PeerCertificates[0]) // A TLS server always presents a certificate.
		return verifyChain(s.PeerCertificates, bundle, x509.ExtKeyUsageServerAuth)
	}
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

var errUnusableCA = errors.New("writes were not paused")

// checkCAsUsable returns errUnusableCA if the source is not fenced yet, and the operator cannot use a CA of the target.
// A finished rehearsal does not rule that out, because the user may supply the CA after it.
func (m *move) checkCAsUsable() error {
	stalled := etcdcluster.FindTrueCondition(m.target.Status.Conditions, v1alpha1.ConditionStalled)
	if m.record.isFenced() || stalled == nil || stalled.Reason != string(reason.CertificateAuthorityUnusable) {
		return nil
	}
	return exit.Errorf(exit.Stalled, "%w, because %s", errUnusableCA, strings.TrimSuffix(etcdcluster.CheckNotStalled(m.target).Error(), "."))
}

// checkClients returns why no client with the credentials of the import could connect to the target under an old name, or "".
// lostNames are the names in a StatefulSet's certificate that the new one lacks, if it has others.
func (m *move) checkClients(ctx context.Context, target *v1alpha1.EtcdCluster) (obstacle string, lostNames []string) {
	switch policy := target.Spec.TLS.Plaintext; {
	case m.old.usesTLS():
	case policy == v1alpha1.PlaintextAnonymous, policy == v1alpha1.PlaintextWithPassword && m.old.hasAuth:
		return "", nil
	default:
		return "spec.tls.plaintext does not admit them", nil
	}
	members, err := readSecret(ctx, m.sess, pki.MemberTLS.SecretName(target.Name))
	server, own, bundle := parseCertificates(members["server.crt"]), parseCertificates(m.secret[pki.KeyCert]), m.secret[pki.KeyBundle]
	switch {
	case err != nil:
		return fmt.Sprintf("the new certificates cannot be checked (%v)", err), nil
	case len(bundle) > 0 && verifyChain(server, bundle, x509.ExtKeyUsageServerAuth) != nil:
		return "they do not trust the CA of the new cluster", nil
	case len(own) > 0 && verifyChain(own, members["client-ca.crt"], x509.ExtKeyUsageClientAuth) != nil:
		return "the new cluster does not trust their CA", nil
	case len(own) == 0 && (!m.old.hasAuth || target.Spec.TLS.ClientCertificates != v1alpha1.ClientCertificatesOptional):
		return "the new cluster requires a client certificate", nil
	case m.options.statefulSet == "":
		return "", nil
	}
	hosts := hostNames(m.workload.serverCert.Load(), m.workload.pod.Name)
	lostNames = slices.DeleteFunc(slices.Clone(hosts), func(host string) bool { return server[0].VerifyHostname(host) == nil })
	if len(lostNames) == len(hosts) {
		return "the new certificate has none of the old names", nil
	}
	return "", lostNames
}
