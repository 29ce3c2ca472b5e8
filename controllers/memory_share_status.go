package controllers

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
)

// withheld shows on a cluster that nothing is done for it: see Room. What was known of its members may
// be wrong by now, and is no longer shown.
func (r *EtcdClusterReconciler) withheld(ctx context.Context, name types.NamespacedName, missing string) error {
	cluster := &v1alpha1.EtcdCluster{}
	if err := r.Observer.Live.Get(ctx, name, cluster); err != nil {
		return client.IgnoreNotFound(err)
	}
	if by := cluster.Status.Operator; by != "" && by != r.Observer.Self {
		return nil
	}
	said := metav1.Condition{
		Reason: string(reason.NamespaceTooLarge), ObservedGeneration: cluster.Generation,
		Message: fmt.Sprintf("Quorate does nothing in namespace %q: its objects take too much of the operator's memory, and there is no room for %s. Delete what is not needed, or make it smaller. If this message then still names an object, add any annotation to that object, so that Quorate reads it again. Repeat that for each object that it names next.", name.Namespace, missing),
	}
	var want v1alpha1.EtcdClusterStatus
	for _, kind := range []string{v1alpha1.ConditionReady, v1alpha1.ConditionStalled} {
		if have := meta.FindStatusCondition(cluster.Status.Conditions, kind); have != nil {
			want.Conditions = append(want.Conditions, *have)
		}
	}
	before := want.DeepCopy()
	said.Type, said.Status = v1alpha1.ConditionReady, metav1.ConditionUnknown
	meta.SetStatusCondition(&want.Conditions, said)
	said.Type, said.Status = v1alpha1.ConditionStalled, metav1.ConditionTrue
	meta.SetStatusCondition(&want.Conditions, said)
	if equality.Semantic.DeepEqual(*before, want) {
		return nil
	}
	_, err := r.applyStatus(ctx, v1alpha1.KindEtcdCluster, cluster, want)
	return client.IgnoreNotFound(err)
}
