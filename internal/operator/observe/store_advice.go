package observe

import (
	"context"
	"slices"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/resource"
)

// findOnlyStore returns the name of the only store of a namespace that accepts backups, or "". Stores on brokenPVC do not count.
func (o *Observer) findOnlyStore(ctx context.Context, namespace, brokenPVC string) string {
	list := &v1alpha1.EtcdBackupStoreList{}
	_ = o.CacheReader().List(ctx, list, client.InNamespace(namespace), client.UnsafeDisableDeepCopy) // The advice then has a placeholder.

	var suitable []string
	for _, s := range list.Items {
		isBroken := brokenPVC != "" && resource.StorePVCName(s.Spec) == brokenPVC
		if !s.Spec.ReadOnly && !isBroken {
			suitable = append(suitable, s.Name)
		}
	}
	if len(suitable) != 1 {
		return ""
	}
	return suitable[0]
}

// AdviseOnOtherStore returns how to give a cluster a store that works. brokenPVC may be empty.
func (o *Observer) AdviseOnOtherStore(ctx context.Context, namespace, brokenPVC string) advice.Advice {
	if name := o.findOnlyStore(ctx, namespace, brokenPVC); name != "" {
		return advice.UseOnlyStore.With("store", name)
	}
	return advice.NameStore
}

// adviseOnMissingSecret returns how to create a Secret of a store, in the way of docs/production.md if that applies. keys are those that it needs.
func adviseOnMissingSecret(name string, store v1alpha1.EtcdBackupStoreSpec, keys []string) []advice.Advice {
	hasBackupKeys := slices.ContainsFunc(keys, func(key string) bool { return slices.Contains(protectionKeys, key) })
	fromFiles := advice.CreateStoreSecret.With("secret", name, "keys", strings.Join(keys, ", "))

	switch hasCredentials := name == store.SecretName; {
	case hasBackupKeys && hasCredentials:
		return listAdvice(advice.ApplySavedKeys.With("secret", name), fromFiles)
	case hasBackupKeys:
		return listAdvice(advice.ApplySavedKeys.With("secret", name), advice.CreateBackupKeys.With("secret", name).If(!store.ReadOnly))
	default:
		return listAdvice(advice.CreateS3Secret.With("secret", name).If(strings.HasPrefix(store.URL, "s3:")), fromFiles)
	}
}

// shortKeyNames are the names that MinIO and many charts have for a key.
var shortKeyNames = map[string]string{"access-key-id": "access-key", "secret-access-key": "secret-key"}

// findIntendedKey returns the known key that an unknown one stands for, or "". It ignores case, separators and the order of the
// letters. It never returns a key that the Secret has, because the renaming would overwrite that.
func findIntendedKey(unknown string, known []string, data map[string][]byte) string {
	sortLetters := func(key string) string {
		letters := []byte(strings.NewReplacer("-", "", "_", "", ".", "").Replace(strings.ToLower(key)))
		slices.Sort(letters)
		return string(letters)
	}
	for _, key := range known {
		isSame := sortLetters(key) == sortLetters(unknown) || shortKeyNames[key] != "" && sortLetters(shortKeyNames[key]) == sortLetters(unknown)
		if _, isTaken := data[key]; !isTaken && isSame {
			return key
		}
	}
	return ""
}
