package plugin

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// inTheWay is an error where another EtcdRestore of the cluster goes before r.
func (k *kube) inTheWay(ctx context.Context, r *v1alpha1.EtcdRestore) error {
	list := &v1alpha1.EtcdRestoreList{}
	if err := k.List(ctx, list, client.InNamespace(r.Namespace)); err != nil {
		return err
	}
	for _, other := range list.Items {
		if !goesFirst(&other, r) {
			continue
		}
		text := ""
		if said := conditionText(other.Status.Conditions, v1alpha1.ConditionComplete); said != "" {
			text = fmt.Sprintf(" (%s)", strings.TrimSuffix(said, "."))
		}
		return endWith(exitStalled, "EtcdRestore %s of %s has not finished%s, and a second restore would replace the data again. Nothing was changed. Wait for it to finish, or cancel it with `kubectl delete etcdrestore %s`",
			other.Name, r.Spec.ClusterName, text, other.Name)
	}
	return nil
}

// goesFirst reports whether the operator carries out other before r. Once r is more than a preview, the older one is first.
func goesFirst(other, r *v1alpha1.EtcdRestore) bool {
	done := meta.FindStatusCondition(other.Status.Conditions, v1alpha1.ConditionComplete)
	switch {
	case other.Spec.ClusterName != r.Spec.ClusterName, other.Spec.DryRun, other.DeletionTimestamp != nil, r.UID != "" && other.UID == r.UID:
		return false
	case done != nil && (done.Status == "True" || done.Reason == reasonRepeated):
		return false
	case other.Spec.Source == v1alpha1.RestoreFromSurvivor && r.Spec.Source == v1alpha1.RestoreFromBackup:
		return false // a backup takes the place of a survivor
	case r.UID == "" || r.Spec.DryRun:
		return true
	}
	return cmp.Or(other.CreationTimestamp.Compare(r.CreationTimestamp.Time), cmp.Compare(other.Name, r.Name)) < 0
}

// withdraw deletes an EtcdRestore that does not go on, unless the cluster's data was given up for it already. It returns why,
// and what has become of it.
func (k *kube) withdraw(ctx context.Context, r *v1alpha1.EtcdRestore, why error) error {
	text := strings.TrimSuffix(why.Error(), ".")
	c := &v1alpha1.EtcdCluster{}
	err := k.Get(context.WithoutCancel(ctx), client.ObjectKey{Namespace: r.Namespace, Name: r.Spec.ClusterName}, c)
	if err == nil && c.Status.Restore != nil && c.Status.Restore.UID == string(r.UID) {
		return endWith(exitCode(why), "%s.\nEtcdRestore %s has already started, and continues when the cause is fixed", text, r.Name)
	}
	if err == nil {
		err = k.deleteOwn(ctx, r)
	}
	if err != nil {
		return endWith(exitCode(why), "%s.\nEtcdRestore %s still exists and may replace the data later (%w). To prevent that, run `kubectl delete etcdrestore %s`", text, r.Name, err, r.Name)
	}
	return endWith(exitCode(why), "%s.\nEtcdRestore %s was deleted, and nothing was changed. Fix the cause, then run this command again", text, r.Name)
}
