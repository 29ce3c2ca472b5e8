package plugin

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
)

// restoreInPlace replaces the data of c. It deletes an EtcdRestore that cannot start, which could otherwise start
// later and overwrite newer data.
func (k *kube) restoreInPlace(ctx context.Context, c *v1alpha1.EtcdCluster, options restoreOptions, confirmation confirmOptions, w waitOptions) error {
	if err := checkActive(c); err != nil {
		return err
	}
	// The EtcdRestore is created as a dry run, so that it is harmless if the response to Create is lost.
	r := &v1alpha1.EtcdRestore{
		ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Labels: createdByLabels},
		Spec:       v1alpha1.EtcdRestoreSpec{ClusterName: c.Name, Source: v1alpha1.RestoreFromSurvivor, LostMembers: options.lostMembers, DryRun: true},
	}
	if !options.survivor {
		r.Spec.Source, r.Spec.Backup = v1alpha1.RestoreFromBackup, &v1alpha1.RestoreSource{BackupName: options.backup}
	}
	if err := k.checkNoEarlierRestore(ctx, r); err != nil {
		return err
	}
	if err := k.deleteStalePreviews(ctx, c); err != nil {
		return err
	}
	if !confirmation.yes || confirmation.dryRun {
		description, err := k.previewRestore(ctx, r.DeepCopy())
		if err != nil {
			return err
		}
		if proceed, err := k.confirm(ctx, confirmation, description); !proceed {
			return err
		}
	}
	if err := k.createTimestamped(ctx, r, c.Name); err != nil {
		return err
	}
	if err := k.startRestore(ctx, r); err != nil {
		return k.cancelRestore(ctx, r, err)
	}
	err := k.waitForRestore(ctx, w, r)
	if exitCode(err) == exitStalled {
		return k.cancelRestore(ctx, r, err)
	}
	return err
}

// startRestore clears spec.dryRun. It checks for a competing restore both before and after, to detect a concurrent command.
func (k *kube) startRestore(ctx context.Context, r *v1alpha1.EtcdRestore) error {
	if err := k.checkNoEarlierRestore(ctx, r); err != nil {
		return err
	}
	before := r.DeepCopy()
	r.Spec.DryRun = false
	if err := k.Patch(ctx, r, client.MergeFrom(before)); err != nil {
		return err
	}
	return k.checkNoEarlierRestore(ctx, r)
}

func (k *kube) waitForRestore(ctx context.Context, w waitOptions, r *v1alpha1.EtcdRestore) error {
	detachMessage := fmt.Sprintf("The restore continues in the background: kubectl get etcdrestore %s. To roll it back before the cluster has formed: kubectl delete etcdrestore %s", r.Name, r.Name)
	start := time.Now()
	return k.waitForObject(ctx, r, w, detachMessage, func(context.Context) (string, bool, error) {
		if r.Status.ObservedGeneration < r.Generation {
			return unobservedHint(start), false, nil
		}
		return formatCondition(r.Status.Conditions, v1alpha1.ConditionComplete), meta.IsStatusConditionTrue(r.Status.Conditions, v1alpha1.ConditionComplete), checkRestoreNotStalled(r)
	})
}

func checkRestoreNotStalled(r *v1alpha1.EtcdRestore) error {
	if c := meta.FindStatusCondition(r.Status.Conditions, v1alpha1.ConditionComplete); c != nil && c.Reason == string(reason.WaitingForOtherRestore) {
		return exitErrorf(exitStalled, "the restore cannot start: %s", c.Message)
	}
	if s := findTrueCondition(r.Status.Conditions, v1alpha1.ConditionStalled); s != nil {
		return exitErrorf(exitStalled, "the restore cannot continue (%s): %s", s.Reason, s.Message)
	}
	return nil
}
