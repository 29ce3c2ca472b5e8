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

// apply creates what is missing by POST and applies what drifted, each only
// while its controller is this very EtcdCluster. One that is refused keeps no other from it.
func (a *Actor) apply(ctx context.Context, s *Scope, step action.Apply) error {
	var failures []error
	for _, want := range s.Wanted {
		name := kindAndName(want)
		if !slices.Contains(step.Objects, name) {
			continue
		}
		if err := a.applyOne(ctx, s.Cluster, want); err != nil {
			failures = append(failures, fmt.Errorf("apply %s: %w", name, err))
		}
	}
	return errors.Join(failures...)
}

func (a *Actor) applyOne(ctx context.Context, owner, want client.Object) error {
	live := resource.EmptyLike(want)
	err := a.Live.Get(ctx, client.ObjectKeyFromObject(want), live)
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
	patch, err := applyPatch(withSize(want, live), live.GetUID())
	if err != nil {
		return err
	}
	foreign := foreignParts(live, want)
	if len(foreign) == 0 {
		if err = a.ssa(ctx, patch); !apierrors.IsInvalid(err) {
			return err
		}
	}
	// Apply leaves alone what others have added. And where somebody changed the key of a list's entry (a
	// port's number), it adds ours beside theirs, and both bear one name. A merge patch replaces lists, and
	// takes away fields; apply then owns it again.
	merge := patch.DeepCopy()
	for _, part := range foreign {
		if field := strings.TrimPrefix(part[0], "f:"); len(part) == 1 {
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
	return a.ssa(ctx, patch)
}

// foreignParts are what others have put into a StatefulSet's pods: what only admission may do.
func foreignParts(live, want client.Object) [][]string {
	set, ok := live.(*appsv1.StatefulSet)
	if !ok {
		return nil
	}
	return resource.AddedByOthers(set, want.(*appsv1.StatefulSet))
}

// kindAndName names an object as actions do.
func kindAndName(o client.Object) string {
	return o.GetObjectKind().GroupVersionKind().Kind + "/" + o.GetName()
}

// withSize leaves the number of pods as it is: what was rendered rests on a
// cache, and only Resize changes it.
func withSize(want, live client.Object) client.Object {
	set, ok := want.(*appsv1.StatefulSet)
	have, alike := live.(*appsv1.StatefulSet)
	if !ok || !alike {
		return want
	}
	return resource.WithReplicas(set, ptr.Deref(have.Spec.Replicas, 1))
}

func (a *Actor) ssa(ctx context.Context, patch *unstructured.Unstructured) error {
	return a.Client.Apply(ctx, client.ApplyConfigurationFromUnstructured(patch.DeepCopy()), client.FieldOwner(FieldManager), client.ForceOwnership)
}

// applyUpon applies to the very object that was read, and nothing that has
// changed since.
func (a *Actor) applyUpon(ctx context.Context, live, want client.Object) error {
	if err := a.adoptFields(ctx, live); err != nil {
		return err
	}
	patch, err := applyPatch(want, live.GetUID())
	if err != nil {
		return err
	}
	patch.SetResourceVersion(live.GetResourceVersion())
	return a.ssa(ctx, patch)
}

// adoptFields makes server-side apply the owner of what POST created: without
// it a field that is no longer wanted would stay for ever.
func (a *Actor) adoptFields(ctx context.Context, live client.Object) error {
	patch, err := csaupgrade.UpgradeManagedFieldsPatch(live, sets.New(FieldManager), FieldManager)
	if err != nil || len(patch) == 0 {
		return err
	}
	return a.Client.Patch(ctx, live, client.RawPatch(types.JSONPatchType, patch))
}

// applyPatch turns an object into an apply configuration for the object of
// that UID and no other.
func applyPatch(want client.Object, uid types.UID) (*unstructured.Unstructured, error) {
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
