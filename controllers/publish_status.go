package controllers

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/observe/classify"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/internal/operator/status"
)

// statusManager owns the part of the status that is shown. What the operator
// records for itself belongs to act.FieldManager.
const statusManager = "quorate-status"

// publish applies the status when it differs from the one that is there.
func (r *EtcdClusterReconciler) publish(ctx context.Context, cluster *v1alpha1.EtcdCluster, sight *observe.Result, decision plan.Decision, failure error) error {
	view := status.View{
		Generation: cluster.Generation, Desired: sight.Desired, Observation: sight.Observation, Decision: decision, Backups: sight.Backups,
		Selector:    labels.SelectorFromSet(resource.Selector(cluster.Name)).String(),
		ServiceName: resource.ClientService(cluster.Name),
	}
	view.Observation.Record.ClusterID = formedID(cluster, sight)
	if failure != nil {
		view.Failure = classify.APIError(quote(failure))
	}
	want := status.Of(view, cluster.Status.Conditions, r.now())
	setMetrics(cluster, sight, decision, want)

	have := withoutRecord(cluster.Status)
	if equality.Semantic.DeepEqual(have, want) || decision.Outcome == plan.OutcomeAct && failure == nil && sameButMessages(have, want) {
		return nil
	}
	applied, err := r.applyStatus(ctx, v1alpha1.KindEtcdCluster, cluster, want)
	if err != nil {
		return client.IgnoreNotFound(err)
	}
	r.announce(cluster, sight, want)
	// What somebody else has changed meanwhile came back with it: the record above all, which says who acts.
	now := &v1alpha1.EtcdCluster{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(applied.Object, now); err != nil {
		return fmt.Errorf("read the status that was applied: %w", err)
	}
	*cluster = *now
	r.written.remember(cluster)
	return nil
}

// sameButMessages reports whether two statuses differ in nothing but messages. Of one
// action among several that follow each other at once the Event tells; what is
// awaited after them is shown.
func sameButMessages(a, b v1alpha1.EtcdClusterStatus) bool {
	return equality.Semantic.DeepEqual(withoutMessages(a), withoutMessages(b))
}

func withoutMessages(s v1alpha1.EtcdClusterStatus) v1alpha1.EtcdClusterStatus {
	s.Conditions, s.Members = slices.Clone(s.Conditions), slices.Clone(s.Members)
	for i := range s.Conditions {
		s.Conditions[i].Message = ""
	}
	for i := range s.Members {
		s.Members[i].Message = ""
	}
	return s
}

// withoutRecord is what a status shows, without what the operator recorded for itself.
func withoutRecord(s v1alpha1.EtcdClusterStatus) v1alpha1.EtcdClusterStatus {
	s.Operator, s.ClusterID, s.Bootstrap, s.Joining, s.Intent = "", "", nil, nil, nil
	s.Epoch, s.Restore, s.Restored, s.RevisionFloor, s.VolumesOwned = 0, nil, nil, 0, false
	return s
}

// formedID is the cluster ID as recorded by now: the action may just have done it.
func formedID(cluster *v1alpha1.EtcdCluster, sight *observe.Result) (id etcd.ClusterID) {
	if err := id.UnmarshalText([]byte(cluster.Status.ClusterID)); err != nil {
		return sight.Observation.Record.ClusterID
	}
	return id
}

// announce tells each change that a person cares for as one Event: Ready
// reached or left, and each new cause of standing still. A change of the spec is no cause for a Warning.
func (r *EtcdClusterReconciler) announce(cluster *v1alpha1.EtcdCluster, sight *observe.Result, want v1alpha1.EtcdClusterStatus) {
	before := cluster.Status.Conditions
	ready := meta.FindStatusCondition(want.Conditions, v1alpha1.ConditionReady)
	switch is, was := ready.Status == metav1.ConditionTrue, meta.IsStatusConditionTrue(before, v1alpha1.ConditionReady); {
	case is && !was:
		r.tell(cluster, nil, false, ready, "Ready")
	case was && !is:
		pod := troubled(sight)
		asked := meta.FindStatusCondition(before, v1alpha1.ConditionReady).ObservedGeneration != cluster.Generation
		r.tell(cluster, pod, pod != nil || !asked, ready, "Unready")
	}
	stalled := meta.FindStatusCondition(want.Conditions, v1alpha1.ConditionStalled)
	was := meta.FindStatusCondition(before, v1alpha1.ConditionStalled)
	if stalled.Status == metav1.ConditionTrue && (was == nil || was.Status != stalled.Status || was.Reason != stalled.Reason) {
		r.tell(cluster, troubled(sight), true, stalled, "Stall")
	}
}

// tell says a condition's change in the log and as an Event.
func (r *EtcdClusterReconciler) tell(cluster *v1alpha1.EtcdCluster, about runtime.Object, warn bool, c *metav1.Condition, action string) {
	ctrl.Log.WithName("etcdcluster").Info(c.Message, "namespace", cluster.Namespace, "name", cluster.Name, "condition", c.Type, "status", c.Status, "reason", c.Reason)
	r.event(cluster, about, warn, c.Reason, action, c.Message)
}

// standBack says, once for each cause, that another operator acts on the
// cluster. Nothing is written on the cluster itself: it is not ours.
func (r *EtcdClusterReconciler) standBack(cluster *v1alpha1.EtcdCluster, decision plan.Decision) {
	said := string(cluster.UID) + decision.Message
	if last, told := r.stoodBack.Swap(client.ObjectKeyFromObject(cluster), said); told && last == said {
		return
	}
	r.event(cluster, nil, false, string(decision.Reason), "StandBack", decision.Message)
}

// related is the pod that an action is about, when it is about one.
func related(sight *observe.Result, decision plan.Decision) runtime.Object {
	names := action.Describe(decision.Action).Members
	if len(names) != 1 || sight.Pods[names[0]] == nil {
		return nil
	}
	return sight.Pods[names[0]]
}

// troubled is the pod of the first member that does not serve.
func troubled(sight *observe.Result) runtime.Object {
	for _, m := range sight.Observation.Members {
		if pod := sight.Pods[m.Name]; pod != nil && !m.Healthy() {
			return pod
		}
	}
	return nil
}
