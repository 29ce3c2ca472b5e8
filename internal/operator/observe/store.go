package observe

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/resource"
)

// defaultAccount is the ServiceAccount of pods that name none.
const defaultAccount = "default"

// needs says what a Job that reaches a store lacks: a Secret, or the right to run as it shall.
func (o *Observer) needs(ctx context.Context, namespace string, store v1alpha1.BackupStore, job v1alpha1.JobTemplate, keys ...wantedKeys) (string, error) {
	missing, err := o.storeSecrets(ctx, namespace, store, keys...)
	if missing != "" || err != nil {
		return missing, err
	}
	return o.forbidden(ctx, namespace, store, job)
}

// forbidden says why a Job may not run under its ServiceAccount; empty where it may.
func (o *Observer) forbidden(ctx context.Context, namespace string, store v1alpha1.BackupStore, job v1alpha1.JobTemplate) (string, error) {
	name, why := job.ServiceAccountName, ""
	if name == "" {
		if uses, err := o.usesIdentity(ctx, namespace, store); !uses || err != nil {
			return "", err
		}
		name, why = defaultAccount, ", and the store has no credentials in a Secret"
	}
	account := &corev1.ServiceAccount{}
	switch found, err := read(ctx, o.Live, "ServiceAccount", namespace, name, account); {
	case err != nil:
		return "", err
	case !found:
		return fmt.Sprintf("There is no ServiceAccount %q in this namespace%s", name, why), nil
	case account.Annotations[v1alpha1.AnnotationBackups] != "true":
		return fmt.Sprintf("ServiceAccount %q does not allow backups to use it%s. Allow it: kubectl -n %s annotate serviceaccount %s %s=true", name, why, namespace, name, v1alpha1.AnnotationBackups), nil
	}
	return "", nil
}

// usesIdentity reports whether a Job reaches a store by the identity that a cloud gives to its ServiceAccount.
func (o *Observer) usesIdentity(ctx context.Context, namespace string, store v1alpha1.BackupStore) (bool, error) {
	if store.SecretName == "" {
		return resource.StoreClaim(store) == "", nil // a volume asks for none
	}
	secret, err := o.Secrets.Get(ctx, types.NamespacedName{Namespace: namespace, Name: store.SecretName})
	return secret != nil && placeOnly(secret.Data), err
}

// membersVolume names the cluster whose member has the volume that a backup is to lie on; empty for none.
func (o *Observer) membersVolume(ctx context.Context, b *v1alpha1.EtcdBackup) (string, error) {
	name := resource.StoreClaim(b.Spec.Store)
	if name == "" {
		return "", nil
	}
	claim := &corev1.PersistentVolumeClaim{}
	err := o.Cached.Get(ctx, types.NamespacedName{Namespace: b.Namespace, Name: name}, claim) // shows those alone that bear our labels
	if client.IgnoreNotFound(err) != nil {
		return "", fmt.Errorf("read claim %s: %w", name, err)
	}
	return claim.Labels[v1alpha1.LabelCluster], nil
}

// wantedKeys are those that a Secret must have.
type wantedKeys struct {
	secret string
	keys   []string
}

func ageKeys(e *v1alpha1.BackupEncryption, keys ...string) wantedKeys {
	if e == nil {
		return wantedKeys{}
	}
	return wantedKeys{e.SecretName, keys}
}

func signingKeys(s *v1alpha1.BackupSigning) wantedKeys {
	if s == nil {
		return wantedKeys{}
	}
	return wantedKeys{s.SecretName, []string{"private-key"}}
}

// storeSecrets says which Secret, or key of one, is missing.
func (o *Observer) storeSecrets(ctx context.Context, namespace string, store v1alpha1.BackupStore, more ...wantedKeys) (string, error) {
	wanted := map[string][][]string{}
	if name := store.SecretName; name != "" {
		wanted[name] = nil
	}
	for _, of := range more {
		for _, key := range of.keys {
			wanted[of.secret] = append(wanted[of.secret], []string{key})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(wanted)) {
		secret, err := o.Secrets.Get(ctx, types.NamespacedName{Namespace: namespace, Name: name})
		if err != nil {
			return "", err
		}
		if secret == nil {
			return fmt.Sprintf("There is no Secret %q in this namespace", name), nil
		}
		groups := wanted[name]
		if name == store.SecretName && !placeOnly(secret.Data) {
			groups = append(groups, storeKeys(store.URL)...)
		}
		for _, anyOf := range groups {
			if !slices.ContainsFunc(anyOf, func(key string) bool { return len(secret.Data[key]) > 0 }) {
				o.Secrets.Forget(types.NamespacedName{Namespace: namespace, Name: name})
				return fmt.Sprintf("Secret %q lacks the key %s", name, strings.Join(anyOf, " or ")), nil
			}
		}
	}
	return "", nil
}

// placeOnly reports whether a store's Secret says where it is, and leaves the credentials to the
// identity that the cloud gives.
func placeOnly(data map[string][]byte) bool {
	credentials := []string{"access-key-id", "secret-access-key", "service-account.json", "account-key", "sas-token"}
	return !slices.ContainsFunc(credentials, func(key string) bool { return len(data[key]) > 0 }) &&
		(len(data["endpoint"]) > 0 || len(data["account-name"]) > 0)
}

// storeKeys are the keys that a store's Secret must have, of each group one.
func storeKeys(url string) [][]string {
	switch scheme, _, _ := strings.Cut(url, "://"); scheme {
	case "s3":
		return [][]string{{"access-key-id"}, {"secret-access-key"}}
	case "gs":
		return [][]string{{"service-account.json"}}
	case "azblob":
		return [][]string{{"account-name"}, {"account-key", "sas-token"}}
	}
	return nil
}
