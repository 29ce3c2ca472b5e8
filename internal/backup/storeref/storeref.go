// Package storeref decides which EtcdBackupStore an object uses, for the operator and the plugin. It reads nothing.
package storeref

import (
	"cmp"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Name returns the store that an object names, or else the store of its cluster, or "". c may be nil.
func Name(named string, c *v1alpha1.EtcdCluster) string {
	if c == nil {
		return named
	}
	return cmp.Or(named, c.Spec.StoreName)
}

// OfBackup is Name for a backup. Once it has started, a change of the cluster's store no longer applies to it.
func OfBackup(b *v1alpha1.EtcdBackup, c *v1alpha1.EtcdCluster) string {
	return cmp.Or(b.Status.StoreName, Name(b.Spec.StoreName, c))
}

// OfSource is Name for the source of a restore. It returns "" for an EtcdBackup and for a file on a PVC. s may be nil.
func OfSource(s *v1alpha1.BackupSelector, c *v1alpha1.EtcdCluster) string {
	if s == nil || s.BackupName != "" || s.ClaimName != "" {
		return ""
	}
	return Name(s.StoreName, c)
}

// OfBootstrap returns the store that a cluster reads when it is created, or "". c may be nil.
func OfBootstrap(c *v1alpha1.EtcdCluster) string {
	if c == nil || c.Spec.Bootstrap == nil {
		return ""
	}
	return OfSource(c.Spec.Bootstrap.Restore, c)
}

// OfRecovery returns the store from which a cluster continues after a disaster. It returns "" for a copy. c may be nil.
func OfRecovery(c *v1alpha1.EtcdCluster) string {
	if name := OfBootstrap(c); name != "" && !c.Spec.Bootstrap.Copy {
		return name
	}
	return ""
}

// URL returns the URL of a store without a final slash, as status.storeURL of a backup has it. It returns "" for nil.
func URL(store *v1alpha1.EtcdBackupStore) string {
	if store == nil {
		return ""
	}
	return strings.TrimSuffix(store.Spec.URL, "/")
}

// EncryptionSecret returns the name of the Secret with the keys that decrypt the backups of a store, or "". store may be nil.
func EncryptionSecret(store *v1alpha1.EtcdBackupStore) string {
	if store == nil || store.Spec.Encryption == nil {
		return ""
	}
	return store.Spec.Encryption.SecretName
}

// Holding returns the store with the data of a backup that has started, or nil. The URL decides, because a store may have
// been recreated for another bucket. Of several, it prefers the one with the recorded name, and then the first by name.
func Holding(b *v1alpha1.EtcdBackup, stores []v1alpha1.EtcdBackupStore) (found *v1alpha1.EtcdBackupStore) {
	for i := range stores {
		switch s := &stores[i]; {
		case URL(s) != b.Status.StoreURL:
		case s.Name == b.Status.StoreName:
			return s
		case found == nil || s.Name < found.Name:
			found = s
		}
	}
	return found
}
