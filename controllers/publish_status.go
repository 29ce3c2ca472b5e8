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

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/internal/operator/status"
	"github.com/quorate/quorate/internal/operator/stores"
)

// statusFieldManager owns the status fields that inform users. act.FieldManager owns the fields in which the operator
// records its own state.
const statusFieldManager = "quorate-status"

// updateStatus updates the metrics, and applies the status if it has changed.
func (r *EtcdClusterReconciler) updateStatus(
	ctx context.Context, cluster *v1alpha1.EtcdCluster, observed *observe.Result, d decision.Decision, actionErr error,
) error {
	unchosenStore, err := stores.FindWithoutEncryptionChoice(ctx, r.Observer.CacheReader(), cluster)
	if err != nil {
		return err
	}

	view := status.View{
		Namespace: cluster.Namespace, Name: cluster.Name,
		Generation: cluster.Generation, Desired: observed.Desired, Observation: observed.Observation, Decision: d, Backups: observed.Backups,
		Selector:    labels.SelectorFromSet(resource.Selector(cluster.Name)).String(),
		ServiceName: names.ClientService(cluster.Name), OldNamesProblem: observed.OldNames.Problem, StoreWithoutEncryptionChoice: unchosenStore,
	}
	view.Observation.Record.ClusterID = recordedClusterID(cluster, observed)
	if actionErr != nil {
		view.Failure = classifyActionError(actionErr)
	}

	progress := plan.ProgressOf(observed.Desired, observed.Observation, d)
	var jobProgress backupformat.Progress
	if source := observed.Observation.BackupSource; source != nil && source.State == state.JobRunning {
		jobProgress = r.Observer.ReadJobProgress(ctx, cluster.Namespace, source.Job)
	}
	if progress.Position != "" && jobProgress.Step != "" { // No member sees a Job advance through the archive.
		progress.Position += fmt.Sprint(jobProgress.Step, jobProgress.Done)
	}
	view.NoProgress = r.progressTrackerOf(cluster).isStalled(cluster, progress, r.Observer.Now())

	current := withoutAuth(withoutRecord(cluster.Status))
	desired := status.ForCluster(view, current.Conditions, r.now())
	desired.Record.MemberImage = observed.ImageRecord
	desired.Progress = status.WithJobProgress(status.ProgressOf(observed.Observation.RunningTransfer(), current.Progress), jobProgress)
	metrics := &r.clusters.of(cluster).metrics
	metrics.update(observed, d, desired)
	metrics.markObserved(r.Observer.Now())

	if equality.Semantic.DeepEqual(current, desired) || d.Outcome == decision.OutcomeAct && actionErr == nil && equalExceptMessages(current, desired) {
		return nil
	}
	applied, err := r.applyStatus(ctx, v1alpha1.KindEtcdCluster, cluster, desired)
	if err != nil {
		return client.IgnoreNotFound(err)
	}
	r.reportConditionChanges(cluster, observed, desired)
	// Keep the complete response, because it includes concurrent changes. The most important one is a change of
	// status.operator.
	updated := &v1alpha1.EtcdCluster{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(applied.Object, updated); err != nil {
		return fmt.Errorf("read the status that was applied: %w", err)
	}
	*cluster = *updated
	r.clusters.of(cluster).lastWritten.store(cluster)
	return nil
}

// equalExceptMessages reports whether two statuses differ only in their messages and diagnoses. That saves status writes during a
// quick series of actions: each action has its Event, and the messages are updated when the operator next waits.
func equalExceptMessages(a, b v1alpha1.EtcdClusterStatus) bool {
	return equality.Semantic.DeepEqual(withoutMessages(a), withoutMessages(b))
}

func withoutMessages(s v1alpha1.EtcdClusterStatus) v1alpha1.EtcdClusterStatus {
	s.Conditions, s.Members, s.Diagnoses = slices.Clone(s.Conditions), slices.Clone(s.Members), nil
	for i := range s.Conditions {
		s.Conditions[i].Message = ""
	}
	for i := range s.Members {
		s.Members[i].Message = ""
	}
	return s
}

// withoutRecord returns the status without the fields that actions write. Of status.record, only the fields that
// follow from an observation remain.
func withoutRecord(s v1alpha1.EtcdClusterStatus) v1alpha1.EtcdClusterStatus {
	s.Operator, s.ClusterID, s.Timeline, s.Request = "", "", nil, nil
	s.Record = v1alpha1.ClusterRecord{
		OutvotedMembers: s.Record.OutvotedMembers, Rewind: s.Record.Rewind, Fence: s.Record.Fence, Move: s.Record.Move, MemberImage: s.Record.MemberImage,
		DataCheck: s.Record.DataCheck,
	}
	return s
}

// withoutAuth returns the status without the public fields that usersFieldManager owns.
func withoutAuth(s v1alpha1.EtcdClusterStatus) v1alpha1.EtcdClusterStatus {
	s.Auth, s.Conditions = nil, slices.Clone(s.Conditions)
	meta.RemoveStatusCondition(&s.Conditions, v1alpha1.ConditionAuthReady)
	s.Diagnoses = slices.DeleteFunc(slices.Clone(s.Diagnoses), func(d v1alpha1.Diagnosis) bool { return d.Condition == v1alpha1.ConditionAuthReady })
	return s
}

// recordedClusterID returns the cluster ID from the status, which the action may have set after the observation.
func recordedClusterID(cluster *v1alpha1.EtcdCluster, observed *observe.Result) (id etcd.ClusterID) {
	if err := id.UnmarshalText([]byte(cluster.Status.ClusterID)); err != nil {
		return observed.Observation.Record.ClusterID
	}
	return id
}

// reportConditionChanges emits an Event when the cluster becomes Ready or stops being Ready, for a nearly full
// database, for an expiring client, for a setting without effect, for broken old names, and for each new reason of Stalled.
// Any other spec change causes no Warning.
func (r *EtcdClusterReconciler) reportConditionChanges(cluster *v1alpha1.EtcdCluster, observed *observe.Result, desired v1alpha1.EtcdClusterStatus) {
	oldConditions := cluster.Status.Conditions
	ready := meta.FindStatusCondition(desired.Conditions, v1alpha1.ConditionReady)
	switch isReady, wasReady := ready.Status == metav1.ConditionTrue, meta.IsStatusConditionTrue(oldConditions, v1alpha1.ConditionReady); {
	case isReady && !wasReady:
		r.reportCondition(cluster, nil, false, ready, "Ready")
	case wasReady && !isReady:
		pod := firstUnhealthyPod(observed)
		hasNewSpec := meta.FindStatusCondition(oldConditions, v1alpha1.ConditionReady).ObservedGeneration != cluster.Generation
		r.reportCondition(cluster, pod, pod != nil || !hasNewSpec, ready, "Unready")
	}
	if old := meta.FindStatusCondition(oldConditions, ready.Type); ready.Reason == string(reason.DatabaseNearlyFull) && old != nil && old.Reason != ready.Reason {
		r.reportCondition(cluster, nil, true, ready, "Warn")
	}
	for _, warningType := range []string{v1alpha1.ConditionClientCertificateExpiring, v1alpha1.ConditionSettingIneffective, v1alpha1.ConditionOldNamesBroken} {
		if c := meta.FindStatusCondition(desired.Conditions, warningType); c != nil && meta.FindStatusCondition(oldConditions, warningType) == nil {
			r.reportCondition(cluster, nil, true, c, "Warn")
		}
	}
	stalled := meta.FindStatusCondition(desired.Conditions, v1alpha1.ConditionStalled)
	previous := meta.FindStatusCondition(oldConditions, v1alpha1.ConditionStalled)
	if stalled.Status == metav1.ConditionTrue && (previous == nil || previous.Status != stalled.Status || previous.Reason != stalled.Reason) {
		r.reportCondition(cluster, firstUnhealthyPod(observed), true, stalled, "Stall")
	}
}

// reportCondition reports a changed condition in the log and as an Event.
func (r *EtcdClusterReconciler) reportCondition(cluster *v1alpha1.EtcdCluster, related runtime.Object, warn bool, c *metav1.Condition, action string) {
	ctrl.Log.WithName("etcdcluster").Info(c.Message, "namespace", cluster.Namespace, "name", cluster.Name,
		"condition", c.Type, "status", c.Status, "reason", c.Reason)
	r.recordEvent(cluster, related, warn, c.Reason, action, c.Message)
}

// leaveToOtherOperator forgets a cluster that another operator manages, and states that in an Event, once for each
// cause. It does not write to the EtcdCluster.
func (r *EtcdClusterReconciler) leaveToOtherOperator(cluster *v1alpha1.EtcdCluster, d decision.Decision) {
	previous := r.clusters.of(cluster)
	r.forgetCluster(client.ObjectKeyFromObject(cluster))
	kept := r.clusters.of(cluster)
	kept.otherOperatorMessage, kept.lastWritten = printFor(cluster, d.Message), previous.lastWritten // The cache may not show the handover yet.
	if previous.otherOperatorMessage != kept.otherOperatorMessage {
		r.recordEvent(cluster, nil, false, string(d.Reason), "StandBack", kept.otherOperatorMessage)
	}
}

// printFor returns the text of a message about a cluster, for an Event or the log.
func printFor(cluster *v1alpha1.EtcdCluster, m message.Message) string {
	return m.In(advice.Scope{Namespace: cluster.Namespace, Cluster: cluster.Name}).String()
}

// actionTargetPod returns the pod of the action's member. It returns nil unless the action targets exactly one member
// that has a pod.
func actionTargetPod(observed *observe.Result, d decision.Decision) runtime.Object {
	members := action.Describe(d.Action).Members
	if len(members) != 1 || observed.Pods[members[0]] == nil {
		return nil
	}
	return observed.Pods[members[0]]
}

// firstUnhealthyPod returns the pod of the first unhealthy member that has one, or nil.
func firstUnhealthyPod(observed *observe.Result) runtime.Object {
	for _, m := range observed.Observation.Members {
		if pod := observed.Pods[m.Name]; pod != nil && !m.IsHealthy() {
			return pod
		}
	}
	return nil
}
