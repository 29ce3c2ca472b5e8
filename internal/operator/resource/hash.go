package resource

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"maps"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/quorate/quorate/api/v1alpha1"
)

// restartInputs holds the user's settings that a member reads at startup. A new field must be omitted from the JSON
// while it is unset. Otherwise an operator upgrade restarts every member of every cluster.
type restartInputs struct {
	Version     string                     `json:"version"`
	Etcd        v1alpha1.EtcdConfiguration `json:"etcd,omitzero"`
	QuotaBytes  int64                      `json:"quotaBytes"`
	PodTemplate v1alpha1.PodTemplate       `json:"podTemplate,omitzero"`
	securityInputs
	// Restart is the number of the last requested restart.
	Restart int64 `json:"restart,omitempty"`
}

// RestartHash returns a hash of the settings whose change requires a pod restart. It covers only the user's inputs.
// Values that the operator renders from them are excluded: the image repository, labels, probes and arguments.
func RestartHash(spec v1alpha1.EtcdClusterSpec) string { return hashJSON(newRestartInputs(spec)) }

func (in Inputs) restartInputs() restartInputs {
	inputs := newRestartInputs(in.Cluster.Spec)
	inputs.Restart = in.Restart
	return inputs
}

func newRestartInputs(spec v1alpha1.EtcdClusterSpec) restartInputs {
	in := restartInputs{
		Version:     spec.Version,
		Etcd:        *spec.Etcd.DeepCopy(),
		QuotaBytes:  QuotaBackendBytes(spec),
		PodTemplate: spec.PodTemplate,
	}
	in.securityInputs = newSecurityInputs(spec)
	// These fields are updated on running pods. See inPlaceInputs.
	in.PodTemplate.Metadata, in.PodTemplate.Resources = v1alpha1.Metadata{}, corev1.ResourceRequirements{}
	in.Etcd.QuotaBackend = nil // QuotaBytes holds the normalized value.
	if c := in.Etcd.AutoCompaction; c != nil {
		c.Mode = compactionMode(c.Mode)
	}
	return in
}

// ContentHash returns a hash of the built fields of an object, so that a field that is no longer built also shows up
// as drift.
//
// For a Secret it covers the keys but not the values. Package pki checks the values, and a hash of a private key must
// not be exposed. For a StatefulSet it omits the immutable volume claim templates, which a builder may copy from the
// live object together with the API server's defaults.
func ContentHash(obj Object) string {
	content := builtFields(obj)
	delete(nestedMap(content, "spec"), "volumeClaimTemplates")
	annotations := nestedMap(nestedMap(content, "metadata"), "annotations")
	delete(annotations, v1alpha1.AnnotationAppliedHash)
	if len(annotations) == 0 {
		delete(nestedMap(content, "metadata"), "annotations")
	}
	for key := range nestedMap(content, secretDataField) {
		nestedMap(content, secretDataField)[key] = ""
	}
	return hashJSON(content)
}

// secretDataField is the field of a Secret that holds its content.
const secretDataField = "data"

// setAppliedHash stores the ContentHash of an object in its annotations.
func setAppliedHash[T Object](obj T) T {
	obj.SetAnnotations(mergeMaps(obj.GetAnnotations(), map[string]string{v1alpha1.AnnotationAppliedHash: ContentHash(obj)}))
	return obj
}

// builtFields returns the fields of an object that a builder sets. It drops the status, the type, and all metadata
// except labels, annotations and owner references.
func builtFields(obj Object) map[string]any {
	if u, ok := obj.(*unstructured.Unstructured); ok {
		obj = u.DeepCopy() // The converter does not copy the content of an Unstructured.
	}
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(obj)
	if err != nil {
		panic(err) // Unreachable: every Kubernetes type can be converted.
	}
	meta := nestedMap(content, "metadata")
	maps.DeleteFunc(meta, func(field string, _ any) bool {
		return field != "labels" && field != "annotations" && field != "ownerReferences"
	})
	delete(content, "status")
	delete(content, "kind")
	delete(content, "apiVersion")
	return content
}

func nestedMap(m map[string]any, field string) map[string]any {
	sub, _ := m[field].(map[string]any)
	return sub
}

// hashJSON returns the first 128 bits of the SHA-256 of v's JSON, which is enough to distinguish versions of one
// object. The result is deterministic, because encoding/json sorts map keys.
func hashJSON(v any) string {
	sum := sha256.Sum256(mustMarshal(v))
	return hex.EncodeToString(sum[:16])
}

func mustMarshal(v any) []byte {
	encoded, err := json.Marshal(v)
	if err != nil {
		panic(err) // Unreachable: callers pass only plain values of Kubernetes types.
	}
	return encoded
}
