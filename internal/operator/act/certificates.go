package act

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/lib/usertext"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// issueCertificates creates the named Secrets, or renews them based on their live content.
func (a *Actor) issueCertificates(ctx context.Context, s *Scope, step action.IssueCertificates) error {
	contents, live, err := a.readSecrets(ctx, s)
	if err != nil {
		return err
	}
	for _, kind := range s.PKI.Kinds() {
		if !slices.Contains(step.Secrets, kind.SecretName(s.Cluster.Name)) {
			continue
		}
		content, err := a.generateSecretContent(ctx, s, kind, contents)
		if err != nil {
			return err
		}
		if err := a.writeSecret(ctx, s.Cluster, kind, content, live[kind]); err != nil {
			return err
		}
		contents[kind] = content
	}
	return nil
}

// readSecrets reads all Secrets of the cluster from the API server.
func (a *Actor) readSecrets(ctx context.Context, s *Scope) (map[pki.Kind]pki.Content, map[pki.Kind]*corev1.Secret, error) {
	contents, live := map[pki.Kind]pki.Content{}, map[pki.Kind]*corev1.Secret{}
	for _, kind := range s.PKI.Kinds() {
		secret, err := a.readSecret(ctx, s, kind.SecretName(s.Cluster.Name))
		if err != nil {
			return nil, nil, err
		}
		if secret != nil {
			contents[kind], live[kind] = usertext.DecodeSecret(secret.Data), secret
		}
	}
	if err := a.readSourceSecrets(ctx, s, contents); err != nil {
		return nil, nil, err
	}
	return contents, live, nil
}

// readSecret reads a Secret from the API server. It returns nil if the Secret does not exist.
func (a *Actor) readSecret(ctx context.Context, s *Scope, name string) (*corev1.Secret, error) {
	key, secret := types.NamespacedName{Namespace: s.Cluster.Namespace, Name: name}, &corev1.Secret{}
	a.InvalidateSecret(key) // Even if this action fails, the next decision must use the live Secret.
	switch err := a.APIReader.Get(ctx, key, secret); {
	case apierrors.IsNotFound(err):
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("read Secret %q: %w", key, err)
	}
	return secret, nil
}

// generateSecretContent returns the new content of one Secret. It creates a CA only if its Secret does not exist, and
// neither the status nor any PVC shows that the cluster has formed. contents has an entry for each Secret that exists.
func (a *Actor) generateSecretContent(ctx context.Context, s *Scope, kind pki.Kind, contents map[pki.Kind]pki.Content) (pki.Content, error) {
	if !kind.IsCA() {
		content, err := pki.Issue(s.PKI, kind, contents, a.Now())
		if err != nil {
			return nil, fmt.Errorf("issue %s: %w", kind.SecretName(s.Cluster.Name), err)
		}
		return content, nil
	}
	if existing, exists := contents[kind]; exists {
		return existing, nil // Only its owner is wrong, or it was supplied after the observation. Even an unusable CA is kept.
	}
	if err := a.checkNeverFormed(ctx, s.Cluster); err != nil {
		return nil, fmt.Errorf("create the authority %s: %w", kind.SecretName(s.Cluster.Name), err)
	}
	content, err := pki.NewCA(s.PKI, kind, a.Now())
	if err != nil {
		return nil, fmt.Errorf("create the authority %s: %w", kind.SecretName(s.Cluster.Name), err)
	}
	return content, nil
}

// writeSecret creates the Secret if live is nil. Otherwise it updates the Secret, provided that it belongs to this
// cluster and is unchanged since it was read.
func (a *Actor) writeSecret(ctx context.Context, c *v1alpha1.EtcdCluster, kind pki.Kind, content pki.Content, live *corev1.Secret) error {
	want := resource.Secret(c, kind, content)
	defer a.InvalidateSecret(client.ObjectKeyFromObject(want))
	if live == nil {
		if err := a.Client.Create(ctx, want, client.FieldOwner(FieldManager)); err != nil {
			return fmt.Errorf("create Secret %q: %w", want.Name, err)
		}
		return nil
	}
	retained := kind.IsCA() && metav1.GetControllerOf(live) == nil && resource.HasLabels(live, resource.Labels(c.Name))
	if !retained && !metav1.IsControlledBy(live, c) {
		return fmt.Errorf("write Secret %q: it is not this cluster's", want.Name)
	}
	want.ResourceVersion, want.UID = live.ResourceVersion, live.UID
	if err := a.Client.Update(ctx, want, client.FieldOwner(FieldManager)); err != nil {
		if ptr.Deref(live.Immutable, false) && !kind.IsCA() {
			err = AdvisedError{err, advice.ReissueSecrets.With("secrets", want.Name)}
		}
		return fmt.Errorf("update Secret %q: %w", want.Name, err)
	}
	return nil
}

// readSourceSecrets adds the Secrets that certificates are copied from to contents. It also checks again whether any
// pod exists that may have loaded the current CAs, and updates s.PKI.CAsLoaded.
func (a *Actor) readSourceSecrets(ctx context.Context, s *Scope, contents map[pki.Kind]pki.Content) error {
	for _, kind := range s.PKI.Sources.Kinds() {
		secret, err := a.readSecret(ctx, s, s.PKI.Sources[kind])
		if err != nil {
			return err
		}
		if secret != nil {
			contents[kind] = usertext.DecodeSecret(secret.Data)
		}
	}
	if len(s.PKI.Sources) == 0 || s.PKI.CAsLoaded || a.checkNeverFormed(ctx, s.Cluster) == nil {
		return nil
	}
	pods, err := a.listPods(ctx, s.Cluster)
	if err != nil {
		return err
	}
	s.PKI.CAsLoaded = len(pods) > 0
	return nil
}
