package controllers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/backupplan"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/internal/operator/status"
)

// EtcdBackupReconciler reconciles EtcdBackups.
type EtcdBackupReconciler struct{ Operator }

// Reconcile looks at one backup and takes at most one step.
func (r *EtcdBackupReconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	b := &v1alpha1.EtcdBackup{}
	if err := r.Client.Get(ctx, req.NamespacedName, b); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	sight, err := r.Observer.Backup(ctx, b)
	if err != nil {
		return ctrl.Result{}, fmt.Errorf("observe: %w", err)
	}
	if !r.ours(sight.Cluster, b.Status.Operator) {
		return ctrl.Result{}, nil
	}
	decision := backupplan.Next(sight.Observation)
	failure := r.act(ctx, b, sight, decision)
	switch {
	case apierrors.IsConflict(failure), errors.Is(failure, act.ErrNotYet):
		return ctrl.Result{RequeueAfter: notYetPause}, nil
	case apierrors.HasStatusCause(failure, corev1.NamespaceTerminatingCause):
		return ctrl.Result{}, nil // nothing can be made any more, and the data stays
	case decision.Action == backupplan.Start && (apierrors.IsInvalid(failure) || apierrors.IsForbidden(failure)):
		decision = backupplan.Refused(quote(failure), apierrors.IsInvalid(failure))
	case decision.Action == backupplan.Erase && refused(failure):
		decision = sight.Observation.EraseRefused(quote(failure))
	case failure != nil:
		return ctrl.Result{}, fmt.Errorf("%s: %w", decision.Action, failure)
	case decision.Action == backupplan.Remove:
		return ctrl.Result{}, nil // the object tells of itself, if it is still there
	}
	if err := r.publish(ctx, b, sight, decision); err != nil {
		return ctrl.Result{}, err
	}
	return ctrl.Result{RequeueAfter: r.again(decision)}, nil
}

func (r *EtcdBackupReconciler) act(ctx context.Context, b *v1alpha1.EtcdBackup, s *observe.BackupSight, d backupplan.Decision) error {
	if d.Action == backupplan.None {
		return nil
	}
	images := resource.BackupImages{Backup: r.Actor.BackupImage}
	if s.Cluster != nil {
		images.Member = r.Observer.Renderer.Image(cmp.Or(s.Cluster.Status.Version, s.Cluster.Spec.Version))
	}
	err := r.Actor.Backup(ctx, &act.BackupSituation{Backup: b, Cluster: s.Cluster, Saving: s.Saving, Images: images}, d.Action)
	if err != nil {
		return err
	}
	log.FromContext(ctx).Info(d.Message, "action", d.Action, "reason", d.Reason)
	r.event(b, nil, d.Warn, string(d.Reason), string(d.Action), d.Message)
	return nil
}

// publish applies the status where it differs, and tells how a backup has ended.
func (r *EtcdBackupReconciler) publish(ctx context.Context, b *v1alpha1.EtcdBackup, s *observe.BackupSight, d backupplan.Decision) error {
	var began metav1.Time
	if s.Saving != nil {
		began = s.Saving.CreationTimestamp
	}
	want := status.Backup(b, s.Observation, d, r.Observer.Self, began, r.now())
	if s.Saving != nil && want.JobUID == "" {
		want.JobUID = string(s.Saving.UID)
	}
	if equality.Semantic.DeepEqual(b.Status, want) {
		return nil
	}
	if _, err := r.applyStatus(ctx, v1alpha1.KindEtcdBackup, b, want); client.IgnoreNotFound(err) != nil {
		return err
	}
	if d.Outcome != "" && s.Observation.Outcome != d.Outcome {
		log.FromContext(ctx).Info(d.Message, "reason", d.Reason, "outcome", d.Outcome)
		r.event(b, nil, d.Outcome == backupplan.OutcomeFailed, string(d.Reason), string(d.Outcome), d.Message)
	}
	return nil
}

// again says when to look next: Jobs and clusters are watched, Secrets and what
// hinders a pod are not.
func (r *EtcdBackupReconciler) again(d backupplan.Decision) time.Duration {
	switch {
	case d.Reason == "" || d.Outcome != "":
		return 0
	case d.Reason == backupplan.ReasonRunning || d.Reason == backupplan.ReasonPodTrouble:
		return pollBlocked
	}
	return pollSteady
}

// unfinished reports whether something is still to be done with a backup.
func unfinished(o client.Object) bool {
	b := o.(*v1alpha1.EtcdBackup)
	return b.Status.CompletedAt == nil || b.Annotations[v1alpha1.AnnotationDeleteData] != ""
}

// SetupWithManager registers the reconciler and what it watches.
func (r *EtcdBackupReconciler) SetupWithManager(mgr ctrl.Manager) error {
	return ctrl.NewControllerManagedBy(mgr).
		For(&v1alpha1.EtcdBackup{}).
		Owns(&batchv1.Job{}).
		Watches(&corev1.Pod{}, named(v1alpha1.LabelBackup)).
		Watches(&v1alpha1.EtcdCluster{}, r.ofCluster(&v1alpha1.EtcdBackupList{}, "backups", unfinished), builder.WithPredicates(quorumChange())).
		WithOptions(limits()).
		Complete(fairly(r, r.Room, nil))
}
