package plugin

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
)

// bitnamiPassword is the key of the Secret that Bitnami's chart names like its StatefulSet.
const bitnamiPassword = "etcd-root-password"

type loginOptions struct{ user, passwordSecret, tlsSecret string }

const rootUser = "root"

// typed is what a person has to type again to log in.
func (o loginOptions) typed() string {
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

func (o *loginOptions) addFlags(flags *pflag.FlagSet) {
	flags.StringVar(&o.user, "user", rootUser, "user in the old etcd; must have the root role")
	flags.StringVar(&o.passwordSecret, "password-secret", "", "Secret with the password of that user, as NAME/KEY")
	flags.StringVar(&o.tlsSecret, "tls-secret", "", "if the old etcd uses TLS: Secret with ca.crt, plus tls.crt and tls.key if it requires client certificates")
}

// login is how one speaks to the old etcd: from here, and from a pod that reads the same Secrets.
type login struct {
	// typed are the flags that led to it.
	typed          string
	user, password string
	// passwordFrom is nil where etcd has no users.
	passwordFrom *corev1.SecretKeySelector
	tls          *tls.Config
	// shown is the certificate of the member that was connected to last.
	shown *x509.Certificate
	// tlsFrom is the Secret, and files are its keys for each of etcdctl's flags.
	tlsFrom string
	files   map[string]string
}

func (k *kube) login(ctx context.Context, set string, o loginOptions) (*login, error) {
	l := &login{typed: o.typed()}
	secret, key, named := strings.Cut(o.passwordSecret, "/")
	if o.passwordSecret != "" && !named {
		return l, badUsage("--password-secret must be NAME/KEY, such as %s/%s", o.passwordSecret, bitnamiPassword)
	}
	if !named {
		secret, key = set, bitnamiPassword
	}
	found := &corev1.Secret{}
	err := k.Get(ctx, client.ObjectKey{Namespace: k.namespace, Name: secret}, found)
	switch {
	case err != nil && (named || !apierrors.IsNotFound(err)):
		return l, err
	case named && len(found.Data[key]) == 0:
		return l, badUsage("Secret %s has no key %s", secret, key)
	case len(found.Data[key]) > 0:
		l.user, l.password = o.user, string(found.Data[key])
		l.passwordFrom = &corev1.SecretKeySelector{LocalObjectReference: corev1.LocalObjectReference{Name: secret}, Key: key}
	}
	if o.tlsSecret == "" {
		return l, nil
	}
	return l, k.loginTLS(ctx, o.tlsSecret, l)
}

// tlsKeys are what Secrets call the files that etcdctl's flags name.
var tlsKeys = map[string][]string{
	"cacert": {"ca.crt", "ca.pem"}, "cert": {"tls.crt", "cert.pem", "client.crt"}, "key": {"tls.key", "key.pem", "client.key"},
}

func (k *kube) loginTLS(ctx context.Context, name string, l *login) error {
	secret := &corev1.Secret{}
	if err := k.Get(ctx, client.ObjectKey{Namespace: k.namespace, Name: name}, secret); err != nil {
		return err
	}
	l.tlsFrom, l.files = name, map[string]string{}
	for flag, keys := range tlsKeys {
		for _, key := range keys {
			if len(secret.Data[key]) > 0 && l.files[flag] == "" {
				l.files[flag] = key
			}
		}
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(secret.Data[l.files["cacert"]]) {
		return badUsage("Secret %s has no valid ca.crt. It must contain the CA that signed the certificate of the old etcd", name)
	}
	// The API server has led us to this pod, so its name need not be in the certificate: its authority has to be right.
	l.tls = &tls.Config{MinVersion: tls.VersionTLS12, InsecureSkipVerify: true, VerifyConnection: func(s tls.ConnectionState) error {
		l.shown = s.PeerCertificates[0] // a server always shows one
		return signedBy(roots, s.PeerCertificates)
	}}
	if l.files["cert"] == "" {
		return nil
	}
	pair, err := tls.X509KeyPair(secret.Data[l.files["cert"]], secret.Data[l.files["key"]])
	if err != nil {
		return badUsage("Secret %s has no usable certificate: %w", name, err)
	}
	l.tls.Certificates = []tls.Certificate{pair}
	return nil
}

func signedBy(roots *x509.CertPool, chain []*x509.Certificate) error {
	between := x509.NewCertPool()
	for _, c := range chain[1:] {
		between.AddCert(c)
	}
	_, err := chain[0].Verify(x509.VerifyOptions{Roots: roots, Intermediates: between})
	return err
}

const tlsMount = "/tls"

// give lets a container with etcdctl log in. A password is no argument: others could read it.
func (l *login) give(pod *corev1.PodSpec) {
	c := &pod.Containers[0]
	if l.passwordFrom != nil {
		c.Env = append(c.Env, corev1.EnvVar{Name: "ETCDCTL_USER", Value: strings.ReplaceAll(l.user, "$", "$$")}, // the kubelet expands $
			corev1.EnvVar{Name: "ETCDCTL_PASSWORD", ValueFrom: &corev1.EnvVarSource{SecretKeyRef: l.passwordFrom}})
	}
	if l.tlsFrom == "" {
		return
	}
	for flag, key := range l.files {
		c.Env = append(c.Env, corev1.EnvVar{Name: "ETCDCTL_" + strings.ToUpper(flag), Value: path.Join(tlsMount, key)})
	}
	c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: "tls", MountPath: tlsMount, ReadOnly: true})
	pod.Volumes = append(pod.Volumes, corev1.Volume{Name: "tls", VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{SecretName: l.tlsFrom}}})
}

// nameOf is a name of a pod that the certificate shown has, whoever made it: other pods are told its address.
func (l *login) nameOf(pod string) (string, error) {
	if l.tls == nil {
		return pod, nil
	}
	for _, name := range l.shown.DNSNames {
		if domain, wildcard := strings.CutPrefix(name, "*."); wildcard {
			return pod + "." + domain, nil
		} else if name != "localhost" {
			return name, nil
		}
	}
	return "", fmt.Errorf("the certificate of %s has no DNS name, so other pods cannot verify it", pod)
}

func (l *login) scheme() string {
	if l.tls != nil {
		return "https"
	}
	return "http"
}

// explainRefusal adds to what etcd says which flag helps.
func explainRefusal(err error) error {
	switch text := err.Error(); {
	case strings.Contains(text, "user name is empty"):
		return fmt.Errorf("the old etcd requires authentication: specify the Secret with the root password with --password-secret NAME/KEY (%w)", err)
	case strings.Contains(text, "authentication failed"), strings.Contains(text, "permission denied"):
		return fmt.Errorf("the old etcd rejected this user or password: specify another Secret with --password-secret NAME/KEY, or another user that has the root role with --user (%w)", err)
	}
	return fmt.Errorf("cannot connect to the old etcd. If it uses TLS, specify a Secret with --tls-secret (%w)", err)
}
