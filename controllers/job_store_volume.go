package controllers

import (
	"context"
	"fmt"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/operator/observe"
)

// unusedPVCPollInterval is how often a PVC is read that a finished Job holds, and that no store names. Such PVCs are not watched.
const unusedPVCPollInterval = 30 * time.Second

// releaseStorePVC deletes the pods of a finished Job once they only keep the PVC of a deleted store from being deleted. While a store
// names the PVC, its deletion may be an accident, and the pods leave time to rescue the backups. See decision 0060.
func (r *JobReconciler) releaseStorePVC(ctx context.Context, job *batchv1.Job, pods []observe.JobPod) (ctrl.Result, error) {
	name := backuppod.MountedPVCName(job)
	pods = slices.DeleteFunc(pods, func(p observe.JobPod) bool { return p.DeletionTimestamp != nil })
	if name == "" || len(pods) == 0 || !isJobFinished(job) {
		return ctrl.Result{}, nil
	}
	if inUse, err := isStorePVC(ctx, r.Client, job.Namespace, name, client.UnsafeDisableDeepCopy); inUse || err != nil {
		return ctrl.Result{}, err
	}
	pvc := &corev1.PersistentVolumeClaim{}
	if err := r.Observer.Live.Get(ctx, client.ObjectKey{Namespace: job.Namespace, Name: name}, pvc); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if operator, err := r.findOperator(ctx, job); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	} else if pvc.DeletionTimestamp == nil || operator != r.Observer.Self {
		return ctrl.Result{RequeueAfter: unusedPVCPollInterval}, nil
	}
	return ctrl.Result{}, r.deletePodsHoldingPVC(ctx, job, pods, name)
}

// deletePodsHoldingPVC first confirms with the API server that no store names the PVC, because its data is lost with the pods.
func (r *JobReconciler) deletePodsHoldingPVC(ctx context.Context, job *batchv1.Job, pods []observe.JobPod, pvc string) error {
	const maxStores = 50 // A tenant decides how many there are. The cache has answered for the others.
	if inUse, err := isStorePVC(ctx, r.Observer.Live, job.Namespace, pvc, client.Limit(maxStores)); inUse || err != nil {
		return err
	}
	for _, pod := range pods {
		if err := r.Client.Delete(ctx, pod.Pod, client.Preconditions{UID: &pod.UID}); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("delete pod %q: %w", pod.Name, err)
		}
	}
	r.recordEvent(job, nil, false, string(reason.Stopping), "DeletePods",
		fmt.Sprintf("PVC %q is being deleted, and no EtcdBackupStore names it. Deleting the finished pods that hold it.", pvc))
	return nil
}

func isJobFinished(job *batchv1.Job) bool {
	return slices.ContainsFunc(job.Status.Conditions, func(c batchv1.JobCondition) bool {
		return c.Status == corev1.ConditionTrue && (c.Type == batchv1.JobComplete || c.Type == batchv1.JobFailed)
	})
}

// isStorePVC reports whether an EtcdBackupStore names a PVC.
func isStorePVC(ctx context.Context, reader client.Reader, namespace, pvc string, option client.ListOption) (bool, error) {
	list := &v1alpha1.EtcdBackupStoreList{}
	if err := reader.List(ctx, list, client.InNamespace(namespace), option); err != nil {
		return false, fmt.Errorf("list EtcdBackupStores: %w", err)
	}
	return slices.ContainsFunc(list.Items, func(s v1alpha1.EtcdBackupStore) bool { return backuppod.PVCName(s.Spec) == pvc }), nil
}

// mapStoreToJobs returns the Jobs that mount the PVC of a store.
func (r *JobReconciler) mapStoreToJobs(ctx context.Context, o client.Object) (requests []reconcile.Request) {
	store, ok := o.(*v1alpha1.EtcdBackupStore)
	if !ok || backuppod.PVCName(store.Spec) == "" {
		return nil
	}
	jobs := &batchv1.JobList{}
	if err := r.Client.List(ctx, jobs, client.InNamespace(store.Namespace), client.UnsafeDisableDeepCopy); err != nil {
		log.FromContext(ctx).Error(err, "list the Jobs of a store", "store", store.Name)
	}
	for i := range jobs.Items {
		if job := &jobs.Items[i]; backuppod.MountedPVCName(job) == backuppod.PVCName(store.Spec) {
			requests = append(requests, requestsForName(store, job.Name)...)
		}
	}
	return requests
}
