// Package access builds the TLS configuration with which users and applications connect to a cluster's etcd: the
// client certificate and the trusted CAs.
package access

import (
	"context"
	"crypto/tls"
	"fmt"
	"maps"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/lib/usertext"
)

// SecretName returns the name of the Secret that holds the client certificate.
func SecretName(c *v1alpha1.EtcdCluster) string {
	if refs := c.Spec.TLS.SecretRefs; refs != nil {
		return refs.Client
	}
	return pki.ClientTLS.SecretName(c.Name)
}

// TLS returns a configuration with the client certificate and the CA of the members' certificates. The key is kept
// only in memory.
func TLS(ctx context.Context, reader client.Reader, c *v1alpha1.EtcdCluster) (*tls.Config, error) {
	clientSecret, err := readSecret(ctx, reader, c, SecretName(c))
	if err != nil {
		return nil, err
	}
	if refs := c.Spec.TLS.SecretRefs; refs != nil {
		// The members' CA is stored in the server Secret. A user who cannot read that Secret needs a copy of the CA in
		// the client Secret.
		serverSecret, err := readSecret(ctx, reader, c, refs.Server)
		switch {
		case err == nil && len(serverSecret[pki.KeyBundle]) > 0:
			clientSecret[pki.KeyBundle] = serverSecret[pki.KeyBundle]
		case err != nil && !apierrors.IsForbidden(err) && !apierrors.IsNotFound(err):
			return nil, err
		case len(clientSecret[pki.KeyBundle]) == 0:
			return nil, fmt.Errorf("the CA of the members' certificates is unknown: add it as %s to the Secret %s, or get read access to the Secret %s",
				pki.KeyBundle, refs.Client, refs.Server)
		}
	}
	config, err := pki.UserTLS(clientSecret)
	if err != nil {
		return nil, fmt.Errorf("the Secret %s has no usable certificate: %w", SecretName(c), err)
	}
	return config, nil
}

func readSecret(ctx context.Context, reader client.Reader, c *v1alpha1.EtcdCluster, name string) (pki.Content, error) {
	secret := &corev1.Secret{}
	if err := reader.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: name}, secret); err != nil {
		return nil, fmt.Errorf("read the cluster's TLS Secret %s: %w", name, err)
	}
	content := pki.Content{}
	maps.Copy(content, usertext.DecodeSecret(secret.Data))
	return content, nil
}
