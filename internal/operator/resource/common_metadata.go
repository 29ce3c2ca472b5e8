package resource

import (
	"encoding/json"

	"github.com/quorate/quorate/api/v1alpha1"
)

// annotationCommonMetadata holds, as JSON, the spec.commonMetadata that a PVC or Secret last got. These objects are not
// applied, so nothing else shows which of their entries Quorate must remove later.
const annotationCommonMetadata = v1alpha1.GroupName + "/common-metadata"

// HasCommonMetadata reports whether a PVC or Secret has got the current spec.commonMetadata. It does not compare the
// entries themselves, because admission may have changed them.
func HasCommonMetadata(o Object, c *v1alpha1.EtcdCluster) bool {
	return o.GetAnnotations()[annotationCommonMetadata] == encodeMetadata(c.Spec.CommonMetadata)
}

// SetCommonMetadata adds spec.commonMetadata to a PVC or Secret, and removes the entries that the spec no longer has.
func SetCommonMetadata(o Object, c *v1alpha1.EtcdCluster) { SetMetadata(o, c.Spec.CommonMetadata) }

// SetMetadata is SetCommonMetadata for an object that gets further entries. m has all of them.
func SetMetadata(o Object, m v1alpha1.Metadata) {
	record := encodeMetadata(m)
	if o.GetAnnotations()[annotationCommonMetadata] == record {
		return
	}
	var old v1alpha1.Metadata
	_ = json.Unmarshal([]byte(o.GetAnnotations()[annotationCommonMetadata]), &old) // Without a valid record, nothing is removed.
	annotations := replaceEntries(o.GetAnnotations(), old.Annotations, m.Annotations)
	delete(annotations, annotationCommonMetadata)
	if record != "" {
		annotations[annotationCommonMetadata] = record
	}
	o.SetAnnotations(annotations)
	o.SetLabels(replaceEntries(o.GetLabels(), old.Labels, m.Labels))
}

func encodeMetadata(m v1alpha1.Metadata) string {
	if len(m.Labels)+len(m.Annotations) > 0 {
		return string(mustMarshal(m))
	}
	return ""
}
