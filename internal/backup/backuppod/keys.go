package backuppod

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
)

// MountKeys gives a container the keys of a store, and returns the volumes for the pod. The container then encrypts and signs
// new backups as the store says, and refuses to read a backup without that protection.
func MountKeys(store v1alpha1.EtcdBackupStoreSpec, c *corev1.Container) (volumes []corev1.Volume) {
	// The volumes are optional, because no command needs every key. cmd/backup fails if it lacks one that it needs.
	mount := func(flag, secret string, keys ...string) {
		path, volume := "/etc/quorate/"+flag, SecretVolume(flag, secret, keys...)
		volume.Secret.Optional = new(true)
		c.Args = append(c.Args, "--"+flag+"="+path)
		c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: volume.Name, MountPath: path, ReadOnly: true})
		volumes = append(volumes, volume)
	}
	if e := store.Encryption; e != nil {
		mount("age", e.SecretName, backupformat.KeyRecipients, backupformat.KeyIdentities)
		if e.OfflineIdentities {
			c.Args = append(c.Args, "--offline-identities")
		}
	}
	if s := store.Signing; s != nil {
		mount("signing", s.SecretName, backupformat.KeyPrivateKey, backupformat.KeyPublicKeys)
	}
	for _, key := range store.TrustedPublicKeys {
		c.Args = append(c.Args, "--signed-by="+key)
	}
	return volumes
}
