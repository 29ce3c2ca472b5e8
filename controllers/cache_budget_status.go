package controllers

import (
	"context"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/message"
)

// reportOverBudget reports in a cluster's conditions and metrics that its namespace exceeds the CacheBudget and is not reconciled.
// It drops the member status, which may be stale.
func (r *EtcdClusterReconciler) reportOverBudget(ctx context.Context, name types.NamespacedName, omitted string) error {
	cluster := &v1alpha1.EtcdCluster{}
	if err := r.Observer.Live.Get(ctx, name, cluster); err != nil {
		if apierrors.IsNotFound(err) {
			r.forgetCluster(name)
		}
		return client.IgnoreNotFound(err)
	}
	if owner := cluster.Status.Operator; owner != "" && owner != r.Observer.Self {
		r.forgetCluster(name)
		return nil
	}
	kept := r.clusters.of(cluster)
	kept.metrics.markUnmanaged()
	r.clusters.setConnected(kept, false)
	r.Observer.Disconnect(name)
	printer := diagnosis.NewPrinter(cluster.Namespace, cluster.Name, nil)
	m := message.Newf("Quorate does nothing in namespace %q: its share of the operator's memory has no room for %s", name.Namespace, omitted).
		Advise(advice.RaiseOperatorMemory, advice.ShrinkNamespace)
	condition := metav1.Condition{Reason: string(reason.NamespaceTooLarge), ObservedGeneration: cluster.Generation, Message: printer.Print(m)}
	var desired v1alpha1.EtcdClusterStatus
	desired.Record.MemberImage = cluster.Status.Record.MemberImage
	for _, conditionType := range []string{v1alpha1.ConditionReady, v1alpha1.ConditionStalled} {
		if existing := meta.FindStatusCondition(cluster.Status.Conditions, conditionType); existing != nil {
			desired.Conditions = append(desired.Conditions, *existing)
		}
	}
	before := desired.DeepCopy()
	condition.Type, condition.Status = v1alpha1.ConditionReady, metav1.ConditionUnknown
	meta.SetStatusCondition(&desired.Conditions, condition)
	condition.Type, condition.Status = v1alpha1.ConditionStalled, metav1.ConditionTrue
	meta.SetStatusCondition(&desired.Conditions, condition)
	if equality.Semantic.DeepEqual(*before, desired) {
		return nil
	}
	desired.Diagnoses = printer.Diagnoses(desired.Conditions)
	_, err := r.applyStatus(ctx, v1alpha1.KindEtcdCluster, cluster, desired)
	return client.IgnoreNotFound(err)
}
