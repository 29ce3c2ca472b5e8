//go:build envtest

package controllers

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
)

// TestRejectedObjectDoesNotBlockOthers verifies that the NetworkPolicy is repaired while a webhook rejects the client
// Service, and that the condition reports the rejection. Most webhooks reject with code 400 and no reason.
func TestRejectedObjectDoesNotBlockOthers(t *testing.T) {
	t.Parallel()
	for name, failure := range map[string]*apierrors.StatusError{
		`admission webhook "policies" denied the request: a label is missing`: {ErrStatus: metav1.Status{
			Status: metav1.StatusFailure, Code: http.StatusBadRequest, Message: `admission webhook "policies" denied the request: a label is missing`,
		}},
		`failed calling webhook "policies": connection refused`: apierrors.NewInternalError(errors.New(`failed calling webhook "policies": connection refused`)),
		"a long answer  [2J": apierrors.NewBadRequest("a long answer \x1b[2J" + strings.Repeat(" and more", 5000)),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newClusterFixture(t, 3, nil)
			failCreation[*corev1.Service](f.testOperator, failure)
			remove(t, getAs[corev1.Service](t, keyIn(f.cluster, "demo-client")))
			remove(t, getAs[networkingv1.NetworkPolicy](t, keyIn(f.cluster, "demo")))
			f.wantStalled(string(reason.Forbidden), "Service/demo-client: ", name, "Everything else continues")
			get(t, keyIn(f.cluster, "demo"), &networkingv1.NetworkPolicy{})
		})
	}
}

// TestSpecChangeClearsRejection verifies that a rejected action is retried right after a spec change, without the
// delay of one minute.
func TestSpecChangeClearsRejection(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	failCreation[*corev1.Service](f.testOperator, apierrors.NewBadRequest("a label is missing"))
	remove(t, getAs[corev1.Service](t, keyIn(f.cluster, "demo-client")))
	f.wantStalled(string(reason.Forbidden), "a label is missing")
	f.beforeWrite = nil
	f.scale(5)
	f.settle(t, f.cluster)
	get(t, keyIn(f.cluster, "demo-client"), &corev1.Service{})
}

// TestScheduleAtItsQuota verifies that a schedule reports a ResourceQuota that rejects the next EtcdBackup, and that
// retention still runs and frees quota.
func TestScheduleAtItsQuota(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, nil)
	first, second := s.runBackup(true), s.runBackup(true)
	s.beforeWrite = func(verb string, o runtime.Object) error {
		if b, ok := o.(*v1alpha1.EtcdBackup); ok && verb == "create" && len(s.listBackupNames()) >= 2 {
			return apierrors.NewForbidden(v1alpha1.GroupVersion.WithResource("etcdbackups").GroupResource(), b.Name, errors.New("exceeded quota"))
		}
		return nil
	}
	third := timetable.Name("often", s.advanceToNextRun())
	for range 2 {
		if result, err := s.reconcileSchedule(); err != nil || result.RequeueAfter == 0 {
			t.Errorf("Reconcile returned %v and RequeueAfter %s", err, result.RequeueAfter)
		}
	}
	s.wantBackups(first, second)
	wantCondition(t, s.getSchedule().Status.Conditions, v1alpha1.ConditionScheduled, metav1.ConditionFalse, "BackupRefused",
		"exceeded quota", "describe resourcequota")
	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Retention = &v1alpha1.BackupRetention{KeepLast: 1} })
	for range 2 {
		reconcileOnce(t, s.controller, s.schedule)
	}
	wantCondition(t, s.getSchedule().Status.Conditions, v1alpha1.ConditionScheduled, metav1.ConditionFalse, "BackupRefused", "delete-expired-until")
	s.updateSchedule(func(o *v1alpha1.EtcdBackupSchedule) {
		o.Annotations = map[string]string{v1alpha1.AnnotationDeleteExpiredUntil: s.getBackup(first).Status.DeletionTime.Format(time.RFC3339)}
	})
	s.settleSchedule()
	s.wantBackups(second, third)
	wantCondition(t, s.getSchedule().Status.Conditions, v1alpha1.ConditionScheduled, metav1.ConditionTrue, "Scheduled", "")
}

// TestRefusedDrillAndStoreCheck verifies that the status reports a quota that rejects the store check Job and the
// drill cluster. Both are created once the quota allows it.
func TestRefusedDrillAndStoreCheck(t *testing.T) {
	t.Parallel()
	s := newDrillFixture(t)
	failCreation[client.Object](s.testOperator,
		apierrors.NewForbidden(v1alpha1.GroupVersion.WithResource("any").GroupResource(), "any", errors.New("exceeded quota")))
	s.now = time.Now().Add(8 * 24 * time.Hour)
	if result, err := s.reconcileSchedule(); err != nil || result.RequeueAfter == 0 || result.RequeueAfter > time.Minute {
		t.Errorf("Reconcile returned %v and RequeueAfter %s", err, result.RequeueAfter)
	}
	current := s.getSchedule()
	wantCondition(t, current.Status.Conditions, v1alpha1.ConditionDrillSucceeded, metav1.ConditionUnknown, "DrillRefused", "exceeded quota")
	wantCondition(t, current.Status.Conditions, v1alpha1.ConditionScheduled, metav1.ConditionFalse, "DrillRefused", "refuses the Job that checks the store")
	s.beforeWrite = nil
	s.wantDrillStarted()
	getAs[batchv1.Job](t, s.storeCheckJobKey())
}
