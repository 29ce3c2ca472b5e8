package plugin

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// restoreInPlace leaves no EtcdRestore that waits: it would begin later, and replace what was written meanwhile.
func (k *kube) restoreInPlace(ctx context.Context, c *v1alpha1.EtcdCluster, options restoreOptions, agreed consent, w waiting) error {
	if err := active(c); err != nil {
		return err
	}
	// It is made as a preview: where the answer is lost, nothing stays that begins later.
	r := &v1alpha1.EtcdRestore{
		ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Labels: ownLabels},
		Spec:       v1alpha1.EtcdRestoreSpec{ClusterName: c.Name, Source: v1alpha1.RestoreFromSurvivor, LostMembers: options.lost, DryRun: true},
	}
	if !options.survivor {
		r.Spec.Source, r.Spec.Backup = v1alpha1.RestoreFromBackup, &v1alpha1.RestoreSource{BackupName: options.backup}
	}
	if err := k.inTheWay(ctx, r); err != nil {
		return err
	}
	if err := k.dropPreviews(ctx, c); err != nil {
		return err
	}
	if !agreed.yes || agreed.dryRun {
		said, err := k.preview(ctx, r.DeepCopy())
		if err != nil {
			return err
		}
		if goOn, err := k.agree(ctx, agreed, said); !goOn {
			return err
		}
	}
	if err := k.createDated(ctx, r, c.Name); err != nil {
		return err
	}
	if err := k.carryOut(ctx, r); err != nil {
		return k.withdraw(ctx, r, err)
	}
	err := k.followRestore(ctx, w, r)
	if exitCode(err) == exitStalled {
		return k.withdraw(ctx, r, err)
	}
	return err
}

// carryOut makes a preview the real thing, unless somebody else was faster, or does the same in this moment.
func (k *kube) carryOut(ctx context.Context, r *v1alpha1.EtcdRestore) error {
	if err := k.inTheWay(ctx, r); err != nil {
		return err
	}
	before := r.DeepCopy()
	r.Spec.DryRun = false
	if err := k.Patch(ctx, r, client.MergeFrom(before)); err != nil {
		return err
	}
	return k.inTheWay(ctx, r)
}

func (k *kube) followRestore(ctx context.Context, w waiting, r *v1alpha1.EtcdRestore) error {
	goesOn := fmt.Sprintf("The restore continues in the background: kubectl get etcdrestore %s. To roll it back before the cluster has formed: kubectl delete etcdrestore %s", r.Name, r.Name)
	began := time.Now()
	return k.followObject(ctx, r, w, goesOn, func(context.Context) (string, bool, error) {
		if r.Status.ObservedGeneration < r.Generation {
			return unseen(began), false, nil
		}
		return conditionText(r.Status.Conditions, v1alpha1.ConditionComplete), meta.IsStatusConditionTrue(r.Status.Conditions, v1alpha1.ConditionComplete), stalledRestore(r)
	})
}

func stalledRestore(r *v1alpha1.EtcdRestore) error {
	if c := meta.FindStatusCondition(r.Status.Conditions, v1alpha1.ConditionComplete); c != nil && c.Reason == reasonNextUp {
		return endWith(exitStalled, "the restore cannot start: %s", c.Message)
	}
	if s := trueCondition(r.Status.Conditions, v1alpha1.ConditionStalled); s != nil {
		return endWith(exitStalled, "the restore cannot continue (%s): %s", s.Reason, s.Message)
	}
	return nil
}
