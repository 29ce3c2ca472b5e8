package resource

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
)

// maxRestored is how many EtcdRestores a cluster remembers.
const maxRestored = 32

// RestoreKey is the name of an EtcdRestore, and a hash of what it asks for.
func RestoreKey(r *v1alpha1.EtcdRestore) string {
	asked := v1alpha1.EtcdRestoreSpec{ClusterName: r.Spec.ClusterName, Source: r.Spec.Source, Backup: r.Spec.Backup.DeepCopy()}
	if asked.Backup != nil {
		asked.Backup.Job = nil // it can change, and says nothing about the data
	}
	sum := sha256.Sum256(encode(asked))
	return r.Name + "/" + hex.EncodeToString(sum[:6])
}

// Remember adds the key of an EtcdRestore that was carried out.
func Remember(keys []string, key string) []string {
	name, _, _ := strings.Cut(key, "/")
	keys = slices.DeleteFunc(slices.Clone(keys), func(k string) bool { return strings.HasPrefix(k, name+"/") })
	keys = append(keys, key)
	return keys[max(0, len(keys)-maxRestored):]
}

// Repeats reports whether an EtcdRestore of this name was carried out before, and
// whether it asked for the same.
func Repeats(keys []string, r *v1alpha1.EtcdRestore) (repeats, same bool) {
	if r.Spec.Source == v1alpha1.RestoreFromSurvivor {
		return false, false // it changes nothing where a quorum holds
	}
	return slices.ContainsFunc(keys, func(k string) bool { return strings.HasPrefix(k, r.Name+"/") }), slices.Contains(keys, RestoreKey(r))
}

// RestoredOn reads the keys that a claim remembers, and MarkRestored writes them.
func RestoredOn(annotations map[string]string) []string {
	return strings.Fields(annotations[v1alpha1.AnnotationRestored])
}

// MarkRestored writes them on a claim: they outlive the EtcdCluster there.
func MarkRestored(annotations map[string]string, keys []string) {
	if len(keys) > 0 {
		annotations[v1alpha1.AnnotationRestored] = strings.Join(keys, " ")
	}
}
