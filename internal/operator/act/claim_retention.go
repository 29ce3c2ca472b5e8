package act

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// retain takes the EtcdCluster off what is to outlive it. It may be deleted once that is recorded,
// so all of them are read live, not only those that were observed.
func (a *Actor) retain(ctx context.Context, s *Scope, step action.Retain) error {
	if len(resource.RetainedOwners(s.Cluster)) > 0 {
		return fmt.Errorf("spec.storage.whenDeleted is not Retain any more")
	}
	live, err := a.claims(ctx, s.Cluster)
	if err != nil {
		return err
	}
	claims := slices.Clone(step.Claims) // one may lack the labels
	for i := range live {
		claims = append(claims, live[i].Name)
	}
	for _, name := range claims {
		if err := a.disown(ctx, s, &corev1.PersistentVolumeClaim{}, name); err != nil {
			return err
		}
	}
	for _, kind := range s.PKI.Kinds() {
		if !kind.IsCA() {
			continue
		}
		if err := a.disown(ctx, s, &corev1.Secret{}, kind.SecretName(s.Cluster.Name)); err != nil {
			return err
		}
	}
	return a.record(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) { status.VolumesOwned = false })
}

func (a *Actor) disown(ctx context.Context, s *Scope, live client.Object, name string) error {
	key := client.ObjectKey{Namespace: s.Cluster.Namespace, Name: name}
	defer a.Forget(key)
	found, err := a.found(ctx, key, live)
	ours := func(r metav1.OwnerReference) bool { return r.UID == s.Cluster.UID }
	if err != nil || !found || !slices.ContainsFunc(live.GetOwnerReferences(), ours) {
		return err
	}
	base := live.DeepCopyObject().(client.Object)
	live.SetOwnerReferences(slices.DeleteFunc(live.GetOwnerReferences(), ours))
	if err := a.patch(ctx, base, live); err != nil {
		return fmt.Errorf("remove the ownerReference of %s: %w", name, err)
	}
	return nil
}

// ownOldVolumes has claims from before a restore go with the EtcdCluster, each as it is read now.
func (a *Actor) ownOldVolumes(ctx context.Context, s *Scope, step action.OwnOldVolumes) error {
	claims, err := a.epochClaims(ctx, s)
	if err != nil {
		return err
	}
	for i := range claims {
		claim := &claims[i]
		if !slices.Contains(step.Claims, claim.Name) || !resource.OldClaimUnowned(s.Cluster, claim) {
			continue
		}
		if err := a.own(ctx, s.Cluster, claim); err != nil {
			return err
		}
	}
	return nil
}

// own makes a claim go with an EtcdCluster whose volumes are not retained.
func (a *Actor) own(ctx context.Context, c *v1alpha1.EtcdCluster, claim *corev1.PersistentVolumeClaim) error {
	base := claim.DeepCopy()
	claim.OwnerReferences = resource.RetainedOwners(c)
	if err := a.patch(ctx, base, claim); err != nil {
		return fmt.Errorf("make %s the owner of PVC %s: %w", c.Name, claim.Name, err)
	}
	return nil
}
