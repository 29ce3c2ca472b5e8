package resource

import (
	"cmp"
	"reflect"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client" //nolint:depguard // for the interface below, and nothing that acts
)

// Object is any Kubernetes object.
type Object = client.Object

// EmptyLike returns an object of the same type to read into.
func EmptyLike(o Object) Object {
	empty := reflect.New(reflect.TypeOf(o).Elem()).Interface().(Object)
	if u, ok := empty.(*unstructured.Unstructured); ok {
		u.SetGroupVersionKind(o.GetObjectKind().GroupVersionKind())
	}
	return empty
}

// KindOf returns the kind of an object or a list for a message, such as Pod. A typed object often has an empty field Kind.
func KindOf(o runtime.Object) string {
	return cmp.Or(o.GetObjectKind().GroupVersionKind().Kind, reflect.TypeOf(o).Elem().Name())
}
