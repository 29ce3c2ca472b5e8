// Package access says how people and applications speak to a cluster's etcd: which certificate they show, and
// whose they trust.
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
)

// SecretName names the Secret with the certificate for clients.
func SecretName(c *v1alpha1.EtcdCluster) string {
	if own := c.Spec.TLS.SecretRefs; own != nil {
		return own.Client
	}
	return pki.ClientTLS.SecretName(c.Name)
}

// TLS reads that certificate, and the authority of the members; nil for a cluster without TLS. Nothing is kept
// but in memory.
func TLS(ctx context.Context, from client.Reader, c *v1alpha1.EtcdCluster) (*tls.Config, error) {
	if c.Spec.TLS.Disabled {
		return nil, nil
	}
	mine, err := read(ctx, from, c, SecretName(c))
	if err != nil {
		return nil, err
	}
	if own := c.Spec.TLS.SecretRefs; own != nil {
		// What signed the members' certificates lies beside those. Who may not read them needs a copy beside the clients' one.
		members, err := read(ctx, from, c, own.Server)
		switch {
		case err == nil && len(members[pki.KeyBundle]) > 0:
			mine[pki.KeyBundle] = members[pki.KeyBundle]
		case err != nil && !apierrors.IsForbidden(err) && !apierrors.IsNotFound(err):
			return nil, err
		case len(mine[pki.KeyBundle]) == 0:
			return nil, fmt.Errorf("the CA of the members' certificates is unknown: add it as %s to the Secret %s, or get read access to the Secret %s", pki.KeyBundle, own.Client, own.Server)
		}
	}
	config, err := pki.UserTLS(mine)
	if err != nil {
		return nil, fmt.Errorf("the Secret %s has no usable certificate: %w", SecretName(c), err)
	}
	return config, nil
}

func read(ctx context.Context, from client.Reader, c *v1alpha1.EtcdCluster, name string) (pki.Content, error) {
	secret := &corev1.Secret{}
	if err := from.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: name}, secret); err != nil {
		return nil, fmt.Errorf("read the cluster's TLS Secret %s: %w", name, err)
	}
	content := pki.Content{}
	maps.Copy(content, secret.Data)
	return content, nil
}
