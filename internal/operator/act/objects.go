package act

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// adoptOrphans sets this EtcdCluster as the owner of objects that a deleted EtcdCluster with the same name left
// behind. Each object is read again and patched with optimistic locking.
func (a *Actor) adoptOrphans(ctx context.Context, s *Scope, step action.Adopt) error {
	for _, o := range s.adoptableObjects() {
		name := resource.KindAndName(o)
		if !slices.Contains(step.Objects, name) {
			continue
		}
		live := resource.EmptyLike(o)
		if found, err := a.getLive(ctx, client.ObjectKeyFromObject(o), live); err != nil || !found {
			return err
		}
		if !resource.IsOrphan(live, s.Cluster) {
			return fmt.Errorf("%s has an owner by now", name)
		}
		base := live.DeepCopyObject().(client.Object)
		live.SetOwnerReferences(append(live.GetOwnerReferences(), resource.OwnerRefs(s.Cluster)...))
		if err := a.Patch(ctx, base, live); err != nil {
			return fmt.Errorf("adopt %s: %w", name, err)
		}
		if secret, ok := live.(*corev1.Secret); ok {
			a.InvalidateSecret(client.ObjectKeyFromObject(secret))
		}
	}
	return nil
}

// adoptableObjects returns the objects that the cluster may own: the desired objects and the PKI Secrets.
func (s *Scope) adoptableObjects() []client.Object {
	objects := slices.Clone(s.DesiredObjects)
	for _, kind := range s.PKI.Kinds() {
		objects = append(objects, &corev1.Secret{
			TypeMeta:  metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"},
			Namespace: s.Cluster.Namespace, Name: kind.SecretName(s.Cluster.Name),
		})
	}
	return objects
}

// deleteObjects deletes objects that the cluster controls but no longer needs.
func (a *Actor) deleteObjects(ctx context.Context, s *Scope, step action.DeleteObjects) error {
	for _, object := range step.Objects {
		if slices.ContainsFunc(s.DesiredObjects, func(o client.Object) bool { return resource.KindAndName(o) == object }) {
			return fmt.Errorf("the cluster shall have %s", object)
		}
		if err := a.pruneObject(ctx, s, object); err != nil {
			return err
		}
	}
	return nil
}

func (a *Actor) pruneObject(ctx context.Context, s *Scope, object string) error {
	kind, name, _ := strings.Cut(object, "/")
	live := newPrunableObject(kind)
	if live == nil {
		return fmt.Errorf("no %s is ever pruned", kind)
	}
	found, err := a.getLive(ctx, client.ObjectKey{Namespace: s.Cluster.Namespace, Name: name}, live)
	if err != nil || !found || live.GetDeletionTimestamp() != nil {
		return err
	}
	// This check also protects member pods, whose controller is the StatefulSet.
	if !metav1.IsControlledBy(live, s.Cluster) {
		return fmt.Errorf("%s is not this cluster's any more", object)
	}
	return a.deleteIfUnchanged(ctx, live)
}

// newPrunableObject returns an empty object of the given kind, or nil if that kind is never pruned. Kinds that store
// data must not be added here.
func newPrunableObject(kind string) client.Object {
	switch kind {
	case "Pod":
		return &corev1.Pod{}
	case "PodDisruptionBudget":
		return &policyv1.PodDisruptionBudget{}
	case "NetworkPolicy":
		return &networkingv1.NetworkPolicy{}
	case "Service":
		return &corev1.Service{}
	case resource.CertificateKind.Kind:
		certificate := &unstructured.Unstructured{}
		certificate.SetGroupVersionKind(resource.CertificateKind)
		return certificate
	default:
		return nil
	}
}
