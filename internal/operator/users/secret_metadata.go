package users

import (
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/bounds"
)

// admitMetadata returns the entries of spec.secretMetadata that the cluster allows, and the problem if there are others. A key with a
// prefix can make another controller copy the Secret, and the author of an EtcdUser need not have access to Secrets.
func admitMetadata(c *v1alpha1.EtcdCluster, u *v1alpha1.EtcdUser) (v1alpha1.Metadata, Outcome) {
	admitted, refused := *u.Spec.SecretMetadata.DeepCopy(), map[string]bool{}
	for _, entries := range []map[string]string{admitted.Labels, admitted.Annotations} {
		for key := range entries {
			if strings.Contains(key, "/") && !slices.Contains(c.Spec.Auth.UserSecrets.AllowedMetadataKeys, key) {
				refused[key] = true
				delete(entries, key)
			}
		}
	}
	if len(refused) == 0 {
		return admitted, Outcome{}
	}
	keys := slices.Sorted(maps.Keys(refused))
	allowed := slices.Concat(c.Spec.Auth.UserSecrets.AllowedMetadataKeys, keys) // The patch replaces the list.
	return admitted, stalled(reason.SecretMetadataNotAllowed, "EtcdCluster %q does not allow these keys of spec.secretMetadata: %s. Secret %q works without them.",
		c.Name, bounds.SanitizeText(strings.Join(keys, ", ")), u.SecretName()).advise(advice.AllowSecretMetadata.With("keys", strings.Join(allowed, ", ")))
}

// withoutNewMetadata returns a copy of a user whose spec.secretMetadata adds and changes nothing in the Secret, which may be nil.
func withoutNewMetadata(u *v1alpha1.EtcdUser, secret *corev1.Secret) *v1alpha1.EtcdUser {
	u = u.DeepCopy()
	wanted := u.Spec.SecretMetadata
	u.Spec.SecretMetadata = v1alpha1.Metadata{}
	if secret != nil {
		u.Spec.SecretMetadata = v1alpha1.Metadata{Labels: selectKeys(secret.Labels, wanted.Labels), Annotations: selectKeys(secret.Annotations, wanted.Annotations)}
	}
	return u
}

func selectKeys(entries, keys map[string]string) map[string]string {
	selected := map[string]string{}
	for key := range keys {
		if value, found := entries[key]; found {
			selected[key] = value
		}
	}
	return selected
}
