package source

import (
	"context"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/external"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/lib/usertext"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// BitnamiPasswordKey is the key of the root password in the Bitnami chart's Secret, which has the name of the StatefulSet.
const BitnamiPasswordKey = "etcd-root-password"

// Credentials name the Secrets beside a StatefulSet or an EtcdCluster. PasswordSecret is NAME/KEY. Both may be empty.
type Credentials struct{ User, PasswordSecret, TLSSecret string }

// keyCandidates lists the usual keys in a TLS Secret for each key of an external.Secret, in order of preference.
var keyCandidates = map[string][]string{
	pki.KeyBundle: {"ca.crt", "ca.pem"}, pki.KeyCert: {"tls.crt", "cert.pem", "client.crt"}, pki.KeyPrivateKey: {"tls.key", "key.pem", "client.key"},
	v1alpha1.SecretKeyUsername: {v1alpha1.SecretKeyUsername}, v1alpha1.SecretKeyPassword: {v1alpha1.SecretKeyPassword},
}

// secretDefaults are the Secrets that a kind of source has without flags. Each may be "", and need not exist.
type secretDefaults struct {
	// password has BitnamiPasswordKey, and serverCA the CA of the members.
	password, serverCA string
}

func readSecret(ctx context.Context, sess *session.Session, name string) (map[string][]byte, error) {
	secret := &corev1.Secret{}
	err := sess.Get(ctx, client.ObjectKey{Namespace: sess.Namespace, Name: name}, secret)
	return usertext.DecodeSecret(secret.Data), err
}

func (c Credentials) load(ctx context.Context, sess *session.Session, defaults secretDefaults) (external.Secret, error) {
	secret, err := c.loadCertificates(ctx, sess, defaults.serverCA)
	if err != nil {
		return nil, err
	}

	name, key, isExplicit := strings.Cut(c.PasswordSecret, "/")
	switch {
	case isExplicit:
	case c.PasswordSecret != "":
		return nil, exit.UsageErrorf("--etcd-password-secret must be NAME/KEY, such as %s/%s", c.PasswordSecret, BitnamiPasswordKey)
	case defaults.password == "":
		return secret, nil
	default:
		name, key = defaults.password, BitnamiPasswordKey
	}

	switch data, err := readSecret(ctx, sess, name); {
	case err != nil && (isExplicit || !apierrors.IsNotFound(err)):
		return nil, err
	case isExplicit && len(data[key]) == 0:
		return nil, exit.UsageErrorf("Secret %s has no key %s", name, key)
	case len(data[key]) > 0:
		secret[v1alpha1.SecretKeyUsername], secret[v1alpha1.SecretKeyPassword] = []byte(c.User), data[key]
	}
	return secret, nil
}

func (c Credentials) loadCertificates(ctx context.Context, sess *session.Session, serverCA string) (external.Secret, error) {
	secret := external.Secret{}
	if c.TLSSecret == "" {
		return secret, nil
	}
	data, err := readSecret(ctx, sess, c.TLSSecret)
	if err != nil {
		return nil, err
	}

	for key, candidates := range keyCandidates {
		for _, candidate := range candidates {
			if len(secret[key]) == 0 && len(data[candidate]) > 0 {
				secret[key] = data[candidate]
			}
		}
	}
	if serverCA != "" {
		if server, _ := readSecret(ctx, sess, serverCA); len(server[pki.KeyBundle]) > 0 {
			secret[pki.KeyBundle] = server[pki.KeyBundle]
		}
	}
	if len(secret[v1alpha1.SecretKeyUsername]) == 0 { // The password of a keystore is none of etcd.
		delete(secret, v1alpha1.SecretKeyPassword)
	}

	if len(parseCertificates(secret[pki.KeyBundle])) == 0 {
		return nil, exit.UsageErrorf("Secret %s has no valid ca.crt. It must contain the CA that signed the certificate of the old etcd", c.TLSSecret)
	}
	return secret, nil
}
