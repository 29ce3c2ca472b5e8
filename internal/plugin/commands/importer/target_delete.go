package importer

import (
	"cmp"
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/admission"
	"github.com/quorate/quorate/internal/plugin/commands/importer/moveplan"
)

// latePVCTime is how long after the deletion of a target an unrecorded PVC with its label counts as one of its own. A target that
// was just created may still get them. No later cluster with that name comes and goes so fast.
const latePVCTime = 30 * time.Second

func (t *target) listPVCs(ctx context.Context) ([]corev1.PersistentVolumeClaim, error) {
	pvcs := &corev1.PersistentVolumeClaimList{}
	err := t.Session.List(ctx, pvcs, client.InNamespace(t.Session.Namespace), client.MatchingLabels{v1alpha1.LabelCluster: t.Manifest.Name})
	return pvcs.Items, err
}

// cancel records the cancellation with the target's PVCs. Before the target, no PVC had its label.
func (t *target) cancel(ctx context.Context, progress moveplan.Record) error {
	pvcs, err := t.listPVCs(ctx)
	if err != nil {
		return err
	}

	return t.writeRecord(ctx, progress, func(r *record, _ *v1alpha1.EtcdCluster) {
		r.PVCs = nil
		for _, pvc := range pvcs {
			r.PVCs = append(r.PVCs, pvc.UID)
		}
	})
}

// delete is a session.PollFunc that deletes the target, unless that has changed since it was observed.
func (t *target) delete(ctx context.Context) (progress string, done bool, _ error) {
	if t.object.DeletionTimestamp != nil {
		return "Waiting for the finalizers of EtcdCluster " + t.object.Name + ".", false, nil
	}

	unchanged := client.Preconditions{UID: &t.object.UID, ResourceVersion: &t.object.ResourceVersion}
	err := client.IgnoreNotFound(t.Session.Delete(ctx, t.object, unchanged, client.PropagationPolicy(metav1.DeletePropagationBackground)))
	if apierrors.IsConflict(err) {
		return "", false, nil
	}

	t.deletedAt = time.Now().Round(0) // The monotonic clock stands still while a laptop sleeps.
	return "", err == nil, err
}

// deleteVolumes is a session.PollFunc that deletes the PVCs and CAs of the deleted target, and waits until its name is free. It leaves
// everything to a later cluster with that name.
func (t *target) deleteVolumes(ctx context.Context) (progress string, done bool, _ error) {
	if err := t.Session.Get(ctx, client.ObjectKeyFromObject(t.Manifest), &v1alpha1.EtcdCluster{}); !apierrors.IsNotFound(err) {
		return "", err == nil, err
	}
	pvcs, err := t.listPVCs(ctx)
	if err != nil {
		return "", false, err
	}
	for _, pvc := range pvcs {
		if slices.Contains(t.record.PVCs, pvc.UID) {
			continue
		}
		if time.Since(t.deletedAt) > latePVCTime {
			return "", true, nil
		}
		t.record.PVCs = append(t.record.PVCs, pvc.UID)
	}

	for _, pvc := range pvcs {
		if pvc.DeletionTimestamp == nil {
			err = cmp.Or(err, t.Session.DeleteByUID(ctx, &pvc))
		}
	}
	for _, name := range t.record.NewCAs {
		ca := &corev1.Secret{Namespace: t.Session.Namespace, Name: name}
		err = cmp.Or(err, client.IgnoreNotFound(t.Session.Delete(ctx, ca)))
	}
	if admission.IsDenial(err) { // The policies that guard PVCs and CAs read from a cache, which may still have the EtcdCluster.
		return err.Error(), false, nil
	}
	return "Deleting the volumes of " + t.Manifest.Name + ".", err == nil && t.Session.CheckNameAvailable(ctx, t.Manifest) == nil, err
}
