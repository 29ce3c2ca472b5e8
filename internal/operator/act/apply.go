package act

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/util/csaupgrade"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// apply creates missing objects with POST, and repairs drifted objects with server-side apply if this EtcdCluster
// still controls them. An error for one object does not block the remaining objects.
func (a *Actor) apply(ctx context.Context, s *Scope, step action.Apply) error {
	var failures []error
	for _, want := range s.DesiredObjects {
		name := kindAndName(want)
		if !slices.Contains(step.Objects, name) {
			continue
		}
		if err := a.applyObject(ctx, s.Cluster, want); err != nil {
			failures = append(failures, fmt.Errorf("apply %s: %w", name, err))
		}
	}
	return errors.Join(failures...)
}

func (a *Actor) applyObject(ctx context.Context, owner, want client.Object) error {
	live := resource.EmptyLike(want)
	err := a.APIReader.Get(ctx, client.ObjectKeyFromObject(want), live)
	if apierrors.IsNotFound(err) {
		return a.Client.Create(ctx, want.DeepCopyObject().(client.Object), client.FieldOwner(FieldManager))
	}
	if err != nil {
		return err
	}
	if !metav1.IsControlledBy(live, owner) {
		return fmt.Errorf("it is not this cluster's any more")
	}
	if err := a.adoptFields(ctx, live); err != nil {
		return err
	}
	patch, err := newApplyPatch(withLiveReplicas(want, live), live.GetUID())
	if err != nil {
		return err
	}
	foreign := findForeignFields(live, want)
	if len(foreign) == 0 {
		if err = a.serverSideApply(ctx, patch); !apierrors.IsInvalid(err) {
			return err
		}
	}
	// Server-side apply keeps the fields of other managers. Also, if the key of a list entry was edited (a port
	// number), apply adds a second entry with the same name, which is invalid. A merge patch replaces lists and
	// removes fields. The apply that follows takes ownership again.
	merge := patch.DeepCopy()
	for _, path := range foreign {
		if field := strings.TrimPrefix(path[0], "f:"); len(path) == 1 {
			merge.Object["spec"].(map[string]any)["template"].(map[string]any)["spec"].(map[string]any)[field] = nil
		}
	}
	encoded, err := json.Marshal(merge)
	if err != nil {
		return fmt.Errorf("encode: %w", err)
	}
	if err := a.Client.Patch(ctx, live, client.RawPatch(types.MergePatchType, encoded), client.FieldOwner(FieldManager)); err != nil {
		return err
	}
	return a.serverSideApply(ctx, patch)
}

// findForeignFields returns the pod spec fields that other field managers have added to a StatefulSet. Only admission
// may add such fields. It returns nil for other kinds.
func findForeignFields(live, want client.Object) [][]string {
	sts, ok := live.(*appsv1.StatefulSet)
	if !ok {
		return nil
	}
	return resource.FindForeignPodFields(sts, want.(*appsv1.StatefulSet))
}

// kindAndName returns "Kind/name", the form in which actions refer to objects.
func kindAndName(o client.Object) string {
	return o.GetObjectKind().GroupVersionKind().Kind + "/" + o.GetName()
}

// withLiveReplicas keeps the replica count of a live StatefulSet. The rendered count comes from the cache, and only
// ScaleStatefulSet may change it.
func withLiveReplicas(want, live client.Object) client.Object {
	sts, ok := want.(*appsv1.StatefulSet)
	have, liveOK := live.(*appsv1.StatefulSet)
	if !ok || !liveOK {
		return want
	}
	return resource.WithReplicas(sts, ptr.Deref(have.Spec.Replicas, 1))
}

func (a *Actor) serverSideApply(ctx context.Context, patch *unstructured.Unstructured) error {
	return a.Client.Apply(ctx, client.ApplyConfigurationFromUnstructured(patch.DeepCopy()), client.FieldOwner(FieldManager), client.ForceOwnership)
}

// applyIfUnchanged applies want with the UID and resourceVersion of live as preconditions.
func (a *Actor) applyIfUnchanged(ctx context.Context, live, want client.Object) error {
	if err := a.adoptFields(ctx, live); err != nil {
		return err
	}
	patch, err := newApplyPatch(want, live.GetUID())
	if err != nil {
		return err
	}
	patch.SetResourceVersion(live.GetResourceVersion())
	return a.serverSideApply(ctx, patch)
}

// adoptFields transfers the fields that were created with POST to the server-side apply manager. Otherwise apply would
// never remove a field that is no longer rendered.
func (a *Actor) adoptFields(ctx context.Context, live client.Object) error {
	patch, err := csaupgrade.UpgradeManagedFieldsPatch(live, sets.New(FieldManager), FieldManager)
	if err != nil || len(patch) == 0 {
		return err
	}
	return a.Client.Patch(ctx, live, client.RawPatch(types.JSONPatchType, patch))
}

// newApplyPatch converts an object to an apply configuration that matches only the object with the given UID.
func newApplyPatch(want client.Object, uid types.UID) (*unstructured.Unstructured, error) {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(want)
	if err != nil {
		return nil, fmt.Errorf("convert: %w", err)
	}
	patch := &unstructured.Unstructured{Object: content}
	patch.SetUID(uid)
	unstructured.RemoveNestedField(patch.Object, "status")
	unstructured.RemoveNestedField(patch.Object, "metadata", "creationTimestamp")
	return patch, nil
}
