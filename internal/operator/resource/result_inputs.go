package resource

import (
	"encoding/json"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// annotationInputs on a Job that checks a store or a backup, and on the cluster of a drill, has the inputs at its start as JSON.
const annotationInputs = v1alpha1.GroupName + "/inputs"

// HashStore returns the hash of the fields of a store that decide which backups a Job finds and accepts. Credentials and pod
// settings only decide whether it reaches the store.
func HashStore(spec v1alpha1.EtcdBackupStoreSpec) string {
	isOffline := spec.Encryption != nil && spec.Encryption.OfflineIdentities
	return Scope(strings.TrimSuffix(spec.URL, "/"), spec.Encryption != nil, isOffline, spec.Signing != nil, spec.TrustedPublicKeys)
}

// InputsDiffer reports whether a result with the inputs a has tested something else than b. An empty hash is unknown, and
// differs from no other.
func InputsDiffer(a, b v1alpha1.InputHashes) bool {
	differ := func(x, y string) bool { return x != "" && y != "" && x != y }
	return differ(a.Store, b.Store) || differ(a.Secrets, b.Secrets) || differ(a.Timeline, b.Timeline)
}

// SetInputs records on an object the inputs for which its result will hold.
func SetInputs(o *metav1.ObjectMeta, in v1alpha1.InputHashes) {
	if in == (v1alpha1.InputHashes{}) {
		return
	}
	text, _ := json.Marshal(in) // Strings always encode.
	metav1.SetMetaDataAnnotation(o, annotationInputs, string(text))
}

// InputsOf returns the argument of SetInputs, or zero if the object has none that a status could hold.
func InputsOf(o metav1.Object) (in v1alpha1.InputHashes) {
	const maxHashLength = 32
	err := json.Unmarshal([]byte(o.GetAnnotations()[annotationInputs]), &in)
	if err != nil || max(len(in.Store), len(in.Secrets), len(in.Timeline), len(in.Settings)) > maxHashLength {
		return v1alpha1.InputHashes{}
	}
	return in
}
