package importer

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"path"
	"strings"

	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// bitnamiPasswordKey is the key of the root password in the Bitnami chart's Secret, which has the name of the StatefulSet.
const bitnamiPasswordKey = "etcd-root-password"

type credentialOptions struct{ user, passwordSecret, tlsSecret string }

const rootUser = "root"

// formatFlags returns the options that differ from their defaults, as command-line flags.
func (o credentialOptions) formatFlags() string {
	var flags []string
	if o.user != rootUser {
		flags = append(flags, "--user "+o.user)
	}
	if o.passwordSecret != "" {
		flags = append(flags, "--password-secret "+o.passwordSecret)
	}
	if o.tlsSecret != "" {
		flags = append(flags, "--tls-secret "+o.tlsSecret)
	}
	return strings.Join(flags, " ")
}

func (o *credentialOptions) addFlags(flags *pflag.FlagSet) {
	flags.StringVar(&o.user, "user", rootUser, "user in the old etcd; must have the root role")
	flags.StringVar(&o.passwordSecret, "password-secret", "", "Secret with the password of that user, as NAME/KEY")
	flags.StringVar(&o.tlsSecret, "tls-secret", "", "if the old etcd uses TLS: Secret with ca.crt, plus tls.crt and tls.key if it requires client certificates")
}

// credentials authenticate both the plugin and the copy pod to the source. The pod reads them from the same Secrets.
type credentials struct {
	user, password string
	// passwordRef is nil if no password is used.
	passwordRef *corev1.SecretKeySelector
	tls         *tls.Config
	// serverCert is the certificate that a member presented in the most recent TLS handshake.
	serverCert *x509.Certificate
	// tlsSecret names the Secret with the TLS files. secretKeyByFlag maps each TLS flag of etcdctl to a key of that Secret.
	tlsSecret       string
	secretKeyByFlag map[string]string
}

func loadCredentials(ctx context.Context, sess *session.Session, statefulSetName string, o credentialOptions) (*credentials, error) {
	creds := &credentials{}
	secretName, key, explicit := strings.Cut(o.passwordSecret, "/")
	if o.passwordSecret != "" && !explicit {
		return creds, exit.UsageErrorf("--password-secret must be NAME/KEY, such as %s/%s", o.passwordSecret, bitnamiPasswordKey)
	}
	if !explicit {
		secretName, key = statefulSetName, bitnamiPasswordKey
	}
	secret := &corev1.Secret{}
	err := sess.Get(ctx, client.ObjectKey{Namespace: sess.Namespace, Name: secretName}, secret)
	switch {
	case err != nil && (explicit || !apierrors.IsNotFound(err)):
		return creds, err
	case explicit && len(secret.Data[key]) == 0:
		return creds, exit.UsageErrorf("Secret %s has no key %s", secretName, key)
	case len(secret.Data[key]) > 0:
		creds.user, creds.password = o.user, string(secret.Data[key])
		creds.passwordRef = &corev1.SecretKeySelector{LocalObjectReference: corev1.LocalObjectReference{Name: secretName}, Key: key}
	}
	if o.tlsSecret == "" {
		return creds, nil
	}
	return creds, loadTLSConfig(ctx, sess, o.tlsSecret, creds)
}

// tlsKeyCandidates lists the usual Secret keys for each TLS flag of etcdctl, in order of preference.
var tlsKeyCandidates = map[string][]string{
	"cacert": {"ca.crt", "ca.pem"}, "cert": {"tls.crt", "cert.pem", "client.crt"}, "key": {"tls.key", "key.pem", "client.key"},
}

func loadTLSConfig(ctx context.Context, sess *session.Session, secretName string, creds *credentials) error {
	secret := &corev1.Secret{}
	if err := sess.Get(ctx, client.ObjectKey{Namespace: sess.Namespace, Name: secretName}, secret); err != nil {
		return err
	}
	creds.tlsSecret, creds.secretKeyByFlag = secretName, map[string]string{}
	for flag, keys := range tlsKeyCandidates {
		for _, key := range keys {
			if len(secret.Data[key]) > 0 && creds.secretKeyByFlag[flag] == "" {
				creds.secretKeyByFlag[flag] = key
			}
		}
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(secret.Data[creds.secretKeyByFlag["cacert"]]) {
		return exit.UsageErrorf("Secret %s has no valid ca.crt. It must contain the CA that signed the certificate of the old etcd", secretName)
	}
	// The port-forward already identifies the pod, so only the CA is verified and not the host name.
	creds.tls = &tls.Config{MinVersion: tls.VersionTLS12, InsecureSkipVerify: true, VerifyConnection: func(s tls.ConnectionState) error {
		creds.serverCert = s.PeerCertificates[0] // A TLS server always presents a certificate.
		return verifyChain(roots, s.PeerCertificates)
	}}
	if creds.secretKeyByFlag["cert"] == "" {
		return nil
	}
	pair, err := tls.X509KeyPair(secret.Data[creds.secretKeyByFlag["cert"]], secret.Data[creds.secretKeyByFlag["key"]])
	if err != nil {
		return exit.UsageErrorf("Secret %s has no usable certificate: %w", secretName, err)
	}
	creds.tls.Certificates = []tls.Certificate{pair}
	return nil
}

func verifyChain(roots *x509.CertPool, chain []*x509.Certificate) error {
	intermediates := x509.NewCertPool()
	for _, c := range chain[1:] {
		intermediates.AddCert(c)
	}
	_, err := chain[0].Verify(x509.VerifyOptions{Roots: roots, Intermediates: intermediates})
	return err
}

const tlsMountPath = "/tls"

// addToPod passes the credentials to etcdctl in the pod's first container. The password is not passed as an argument,
// because other users can read arguments.
func (c *credentials) addToPod(pod *corev1.PodSpec) {
	container := &pod.Containers[0]
	if c.passwordRef != nil {
		container.Env = append(container.Env, corev1.EnvVar{Name: "ETCDCTL_USER", Value: strings.ReplaceAll(c.user, "$", "$$")}, // the kubelet expands $
			corev1.EnvVar{Name: "ETCDCTL_PASSWORD", ValueFrom: &corev1.EnvVarSource{SecretKeyRef: c.passwordRef}})
	}
	if c.tlsSecret == "" {
		return
	}
	for flag, key := range c.secretKeyByFlag {
		container.Env = append(container.Env, corev1.EnvVar{Name: "ETCDCTL_" + strings.ToUpper(flag), Value: path.Join(tlsMountPath, key)})
	}
	container.VolumeMounts = append(container.VolumeMounts, corev1.VolumeMount{Name: "tls", MountPath: tlsMountPath, ReadOnly: true})
	pod.Volumes = append(pod.Volumes, corev1.Volume{Name: "tls", VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{SecretName: c.tlsSecret}}})
}

// serverName returns a host name for the pod that is valid for its certificate. The name need not be in DNS, because
// the copy pod resolves it through a host alias.
func (c *credentials) serverName(pod string) (string, error) {
	if c.tls == nil {
		return pod, nil
	}
	for _, name := range c.serverCert.DNSNames {
		if domain, wildcard := strings.CutPrefix(name, "*."); wildcard {
			return pod + "." + domain, nil
		} else if name != "localhost" {
			return name, nil
		}
	}
	return "", fmt.Errorf("the certificate of %s has no DNS name, so other pods cannot verify it", pod)
}

func (c *credentials) scheme() string {
	if c.tls != nil {
		return "https"
	}
	return "http"
}

// explainConnectError adds to an error from etcd the flag that is likely to fix it.
func explainConnectError(err error) error {
	switch text := err.Error(); {
	case strings.Contains(text, "user name is empty"):
		return fmt.Errorf("the old etcd requires authentication: specify the Secret with the root password with --password-secret NAME/KEY (%w)", err)
	case strings.Contains(text, "authentication failed"), strings.Contains(text, "permission denied"):
		return fmt.Errorf("the old etcd rejected this user or password: specify another Secret with --password-secret NAME/KEY, "+
			"or another user that has the root role with --user (%w)", err)
	}
	return fmt.Errorf("cannot connect to the old etcd. If it uses TLS, specify a Secret with --tls-secret (%w)", err)
}
