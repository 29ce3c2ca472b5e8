package kubevalue

import (
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/cbor/direct"
	"k8s.io/apimachinery/pkg/util/json"
)

// TypeOf returns only the Format, APIVersion and Kind of a stored value. Use it for large values, because Read
// allocates many times their size.
func TypeOf(stored []byte) Value {
	v := Value{Format: detectFormat(stored)}
	switch v.Format {
	case Protobuf:
		var envelope runtime.Unknown
		if envelope.Unmarshal(stored[len(protobufPrefix):]) == nil {
			v.APIVersion, v.Kind = envelope.APIVersion, envelope.Kind
		}
	case JSON:
		var object runtime.TypeMeta
		_ = json.Unmarshal(stored, &object) // Fields that are not strings stay empty.
		v.APIVersion, v.Kind = object.APIVersion, object.Kind
	case CBOR:
		var object map[string]any
		if !hasTooManyElements(stored, CBOR) && direct.Unmarshal(stored, &object) == nil {
			v.APIVersion, _ = object["apiVersion"].(string)
			v.Kind, _ = object["kind"].(string)
		}
	}
	return v
}
