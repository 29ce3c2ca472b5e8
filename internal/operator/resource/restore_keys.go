package resource

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
)

// maxRestoreKeys is the number of completed EtcdRestores that are recorded for a cluster.
const maxRestoreKeys = 32

// RestoreKey identifies an EtcdRestore as "name/hash". The hash covers the cluster name and the source of the data.
func RestoreKey(r *v1alpha1.EtcdRestore) string {
	spec := v1alpha1.EtcdRestoreSpec{ClusterName: r.Spec.ClusterName, Source: r.Spec.Source, Backup: r.Spec.Backup.DeepCopy()}
	if spec.Backup != nil {
		spec.Backup.Job = nil // The Job template is mutable, and does not affect which data is restored.
	}
	sum := sha256.Sum256(mustMarshal(spec))
	return r.Name + "/" + hex.EncodeToString(sum[:6])
}

// AppendRestoreKey returns a copy of keys with key appended. It drops an earlier key with the same name, and keeps
// only the newest maxRestoreKeys keys.
func AppendRestoreKey(keys []string, key string) []string {
	name, _, _ := strings.Cut(key, "/")
	keys = slices.DeleteFunc(slices.Clone(keys), func(k string) bool { return strings.HasPrefix(k, name+"/") })
	keys = append(keys, key)
	return keys[max(0, len(keys)-maxRestoreKeys):]
}

// MatchRestoreKey reports whether keys has a completed EtcdRestore with the name of r, and whether that also restored
// the same data.
func MatchRestoreKey(keys []string, r *v1alpha1.EtcdRestore) (sameName, sameSpec bool) {
	if r.Spec.Source == v1alpha1.RestoreFromSurvivor {
		return false, false // A survivor restore is safe to repeat: it changes nothing while the cluster has quorum.
	}
	return slices.ContainsFunc(keys, func(k string) bool { return strings.HasPrefix(k, r.Name+"/") }), slices.Contains(keys, RestoreKey(r))
}

// GetRestoreKeys returns the restore keys in a PVC's annotations.
func GetRestoreKeys(annotations map[string]string) []string {
	return strings.Fields(annotations[v1alpha1.AnnotationRestored])
}

// SetRestoreKeys stores restore keys in a PVC's annotations, where they outlive the EtcdCluster. It does nothing if
// keys is empty.
func SetRestoreKeys(annotations map[string]string, keys []string) {
	if len(keys) > 0 {
		annotations[v1alpha1.AnnotationRestored] = strings.Join(keys, " ")
	}
}
