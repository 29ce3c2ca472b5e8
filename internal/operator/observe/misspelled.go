package observe

import (
	"context"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/lib/spelling"
)

// FindIntendedName returns the object of a namespace that was probably meant by a name that none has, or "". list selects the kind.
func (o *Observer) FindIntendedName(ctx context.Context, list client.ObjectList, namespace, typed string) string {
	_ = o.CacheReader().List(ctx, list, client.InNamespace(namespace), client.UnsafeDisableDeepCopy) // The result is only a hint.

	var names []string
	_ = meta.EachListItem(list, func(item runtime.Object) error {
		names = append(names, item.(client.Object).GetName())
		return nil
	})
	return spelling.FindIntended(typed, names)
}
