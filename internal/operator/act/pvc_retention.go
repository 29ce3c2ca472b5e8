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

// retain removes the EtcdCluster's owner reference from the PVCs and CA Secrets that must outlive it. The EtcdCluster
// may be deleted as soon as that is recorded, so retain reads all of them from the API server, not only the observed ones.
func (a *Actor) retain(ctx context.Context, s *Scope, step action.Retain) error {
	if len(resource.VolumeOwnerRefs(s.Cluster)) > 0 {
		return fmt.Errorf("spec.storage.whenDeleted is not Retain any more")
	}
	live, err := a.ListPVCs(ctx, s.Cluster)
	if err != nil {
		return err
	}
	pvcNames := slices.Clone(step.PVCs) // An observed PVC may lack the labels, and so be missing from the list.
	for i := range live {
		pvcNames = append(pvcNames, live[i].Name)
	}
	for _, name := range pvcNames {
		if err := a.removeOwnerRef(ctx, s, &corev1.PersistentVolumeClaim{}, name); err != nil {
			return err
		}
	}
	for _, kind := range s.PKI.Kinds() {
		if !kind.IsCA() {
			continue
		}
		if err := a.removeOwnerRef(ctx, s, &corev1.Secret{}, kind.SecretName(s.Cluster.Name)); err != nil {
			return err
		}
	}
	return a.recordIntent(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) { status.Record.VolumesOwned = false })
}

func (a *Actor) removeOwnerRef(ctx context.Context, s *Scope, live client.Object, name string) error {
	key := client.ObjectKey{Namespace: s.Cluster.Namespace, Name: name}
	defer a.InvalidateSecret(key)
	found, err := a.getLive(ctx, key, live)
	refersToCluster := func(r metav1.OwnerReference) bool { return r.UID == s.Cluster.UID }
	if err != nil || !found || !slices.ContainsFunc(live.GetOwnerReferences(), refersToCluster) {
		return err
	}
	base := live.DeepCopyObject().(client.Object)
	live.SetOwnerReferences(slices.DeleteFunc(live.GetOwnerReferences(), refersToCluster))
	if err := a.Patch(ctx, base, live); err != nil {
		return fmt.Errorf("remove the ownerReference of %s: %w", name, err)
	}
	return nil
}

// ownOldVolumes adds the EtcdCluster as the owner of PVCs from before a restore. It checks the live state of each PVC
// first.
func (a *Actor) ownOldVolumes(ctx context.Context, s *Scope, step action.OwnOldVolumes) error {
	pvcs, err := a.listMemberPVCs(ctx, s)
	if err != nil {
		return err
	}
	for i := range pvcs {
		pvc := &pvcs[i]
		if !slices.Contains(step.PVCs, pvc.Name) || !resource.OldPVCNeedsOwner(s.Cluster, pvc) {
			continue
		}
		if err := a.SetPVCOwner(ctx, s.Cluster, pvc); err != nil {
			return err
		}
	}
	return nil
}

// SetPVCOwner sets the EtcdCluster as the owner of a PVC if spec.storage.whenDeleted is Delete.
func (a *Actor) SetPVCOwner(ctx context.Context, c *v1alpha1.EtcdCluster, pvc *corev1.PersistentVolumeClaim) error {
	base := pvc.DeepCopy()
	pvc.OwnerReferences = resource.VolumeOwnerRefs(c)
	if err := a.Patch(ctx, base, pvc); err != nil {
		return fmt.Errorf("make %s the owner of PVC %s: %w", c.Name, pvc.Name, err)
	}
	return nil
}
