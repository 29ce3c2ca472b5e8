package act

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/plan"
	"github.com/quorate/quorate/internal/resource"
)

// adoptOrphans makes objects of a former EtcdCluster of this name those of this one. Each is read
// again first, and written only as it was read.
func (a *Actor) adoptOrphans(ctx context.Context, s *Situation, action plan.Adopt) error {
	for _, o := range s.ownable() {
		name := kindAndName(o)
		if !slices.Contains(action.Objects, name) {
			continue
		}
		live := resource.EmptyLike(o)
		if found, err := a.found(ctx, client.ObjectKeyFromObject(o), live); err != nil || !found {
			return err
		}
		if !resource.Orphan(live, s.Cluster) {
			return fmt.Errorf("%s has an owner by now", name)
		}
		base := live.DeepCopyObject().(client.Object)
		live.SetOwnerReferences(append(live.GetOwnerReferences(), resource.Owners(s.Cluster)...))
		if err := a.patch(ctx, base, live); err != nil {
			return fmt.Errorf("take %s back: %w", name, err)
		}
		if secret, ok := live.(*corev1.Secret); ok {
			a.Forget(client.ObjectKeyFromObject(secret))
		}
	}
	return nil
}

// ownable are the objects of a cluster that have it as their owner.
func (s *Situation) ownable() []client.Object {
	all := slices.Clone(s.Wanted)
	for _, kind := range s.PKI.Kinds() {
		all = append(all, &corev1.Secret{
			TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"},
			ObjectMeta: metav1.ObjectMeta{Namespace: s.Cluster.Namespace, Name: kind.SecretName(s.Cluster.Name)},
		})
	}
	return all
}
