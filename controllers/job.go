package controllers

import (
	"context"
	"fmt"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/resource"
)

// JobReconciler ends an attempt of a Job when Quorate's own containers have decided it. Kubernetes would wait for all
// containers, and count the exit codes of sidecars. See decision 0060.
type JobReconciler struct{ Operator }

// Reconcile completes the Job or stops one of its pods, if that is needed. It deletes a Job without an owner, and
// finished pods that hold the PVC of a deleted store.
func (r *JobReconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	job := &batchv1.Job{}
	if err := r.Client.Get(ctx, req.NamespacedName, job); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if resource.IsOwnerless(job) { // It would repeat an old request, and occupy the name of a new Job.
		err := r.Client.Delete(ctx, job, client.Preconditions{UID: &job.UID}, client.PropagationPolicy(metav1.DeletePropagationBackground))
		if err == nil {
			r.recordEvent(job, nil, false, string(reason.Stopping), "DeleteJob", "The Job has lost its owner, as in a restore of the namespace. Deleting it.")
		}
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	pods, err := r.Observer.ListJobPods(ctx, job)
	if err != nil {
		return ctrl.Result{}, err
	}
	observed, desired, message := planJobEnd(job, pods)
	if desired == nil {
		return r.releaseStorePVC(ctx, job, pods)
	}
	if operator, err := r.findOperator(ctx, job); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	} else if operator != r.Observer.Self {
		return ctrl.Result{RequeueAfter: steadyPollInterval}, nil // The owner is not watched, and may be handed over.
	}
	err = r.Client.Patch(ctx, desired, client.MergeFromWithOptions(observed, client.MergeFromWithOptimisticLock{}), client.FieldOwner(act.FieldManager))
	switch {
	case apierrors.IsConflict(err), apierrors.IsNotFound(err):
		return ctrl.Result{RequeueAfter: conflictRetryDelay}, nil
	case err != nil:
		r.recordEvent(job, nil, true, string(reason.FailedStop), "StopContainers", "The remaining containers cannot be stopped: "+sanitizeError(err))
		return ctrl.Result{}, fmt.Errorf("stop the remaining containers: %w", err)
	}
	r.recordEvent(job, nil, false, string(reason.Stopping), "StopContainers", message)
	return ctrl.Result{}, nil
}

// planJobEnd returns the Job or the pod to change, and its desired state. They are nil if nothing must change.
func planJobEnd(job *batchv1.Job, pods []observe.JobPod) (observed, desired client.Object, message string) {
	if _, completed := resource.RecordedResult(job); completed || job.DeletionTimestamp != nil {
		return nil, nil, ""
	}
	for _, pod := range pods {
		switch {
		case pod.HidesSuccess():
			return job, resource.CompletedJob(job, pod.Result), fmt.Sprintf("Quorate's containers in pod %q have succeeded. Completing the Job.", pod.Name)
		case pod.HidesFailure() && ptr.Deref(pod.Spec.ActiveDeadlineSeconds, 0) != 1:
			// Unlike a deletion, an expired deadline preserves the pod with its logs and its termination messages.
			expired := pod.DeepCopy()
			expired.Spec.ActiveDeadlineSeconds = new(int64(1))
			return pod.Pod, expired, fmt.Sprintf("One of Quorate's containers in pod %q has failed. Stopping the other containers.", pod.Name)
		}
	}
	return nil, nil, ""
}

// findOperator returns the operator that manages the Job's owner, or "" if the owner is not of one of Quorate's kinds.
func (r *JobReconciler) findOperator(ctx context.Context, job *batchv1.Job) (string, error) {
	owner := ptr.Deref(metav1.GetControllerOf(job), metav1.OwnerReference{})
	key := client.ObjectKey{Namespace: job.Namespace, Name: owner.Name}
	switch owner.Kind {
	case v1alpha1.KindEtcdBackup:
		backup := &v1alpha1.EtcdBackup{}
		err := r.Client.Get(ctx, key, backup)
		return backup.Status.Operator, err
	case v1alpha1.KindEtcdBackupSchedule:
		schedule := &v1alpha1.EtcdBackupSchedule{}
		err := r.Client.Get(ctx, key, schedule)
		return schedule.Status.Operator, err
	case v1alpha1.KindEtcdBackupStore:
		store := &v1alpha1.EtcdBackupStore{}
		err := r.Client.Get(ctx, key, store)
		return store.Status.Operator, err
	case v1alpha1.KindEtcdCluster, v1alpha1.KindEtcdRestore:
		cluster := &v1alpha1.EtcdCluster{}
		key.Name = job.Labels[v1alpha1.LabelCluster]
		err := r.Client.Get(ctx, key, cluster)
		return cluster.Status.Operator, err
	}
	return "", nil
}

// SetupWithManager registers the reconciler and its watches.
func (r *JobReconciler) SetupWithManager(mgr ctrl.Manager) error {
	return ctrl.NewControllerManagedBy(mgr).
		For(&batchv1.Job{}).
		Owns(&corev1.Pod{}).
		Watches(&v1alpha1.EtcdBackupStore{}, handler.EnqueueRequestsFromMapFunc(r.mapStoreToJobs), builder.WithPredicates(specChanged())).
		WithOptions(controllerOptions()).
		Complete(newFairReconciler(r, r.CacheBudget, nil))
}
