// Package annotation stores the state of a move in the metadata of Kubernetes objects, mostly as JSON in their annotations.
package annotation

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// FieldOwner is the manager of all that a move writes. config/crd/policy/protect_moves.yaml admits its updates.
const FieldOwner = client.FieldOwner(v1alpha1.CreatedByPlugin)

// ErrOutdated means that a write was not made, because its object is no longer what the decision has seen.
var ErrOutdated = errors.New("the object has changed")

// conflictBackoff outlasts a series of status updates by a controller.
var conflictBackoff = wait.Backoff{Steps: 50, Duration: 10 * time.Millisecond, Jitter: 1}

// Read decodes an annotation. It returns the zero value if that is absent or invalid.
func Read[T any](o metav1.Object, key string) (value T) {
	if json.Unmarshal([]byte(o.GetAnnotations()[key]), &value) != nil {
		return *new(T)
	}
	return value
}

// Write encodes an annotation. value must be of a type that can always be encoded.
func Write(o metav1.Object, key string, value any) {
	text, _ := json.Marshal(value)
	o.SetAnnotations(labels.Merge(o.GetAnnotations(), labels.Set{key: string(text)}))
}

// SetReplacedBy sets the label by which an admission policy keeps a deployment from reverting a move. An empty target removes it.
func SetReplacedBy(o metav1.Object, target string) {
	if target == "" {
		delete(o.GetLabels(), v1alpha1.LabelReplacedBy)
		return
	}
	o.SetLabels(labels.Merge(o.GetLabels(), labels.Set{v1alpha1.LabelReplacedBy: target}))
}

// Swap patches an object as it was observed, and returns the result. After a conflict, it reads the object again, and
// tries again if isUnchanged accepts that. Otherwise, or if the object is gone, it returns ErrOutdated.
func Swap[T client.Object](ctx context.Context, api client.Client, observed T, isUnchanged func(T) bool, change func(T)) (T, error) {
	current, changed := observed, observed
	err := retry.RetryOnConflict(conflictBackoff, func() error {
		changed = current.DeepCopyObject().(T)
		change(changed)
		conflict := api.Patch(ctx, changed, client.MergeFromWithOptions(current, client.MergeFromWithOptimisticLock{}), FieldOwner)
		if !apierrors.IsConflict(conflict) {
			return conflict
		}

		current = current.DeepCopyObject().(T)
		if err := api.Get(ctx, client.ObjectKeyFromObject(current), current); err != nil {
			return err
		}
		if current.GetUID() != observed.GetUID() || !isUnchanged(current) {
			return ErrOutdated
		}
		return conflict
	})

	switch {
	case apierrors.IsNotFound(err):
		return observed, ErrOutdated
	case err != nil:
		return observed, err
	}
	return changed, nil
}
