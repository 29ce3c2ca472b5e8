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
	"github.com/quorate/quorate/internal/operator/backupplan/schedule"
)

// A webhook refuses the Service for clients, as most do: with code 400 and no reason. The
// NetworkPolicy comes back all the same, and the condition says what is refused.
func TestRefusedObjectStopsNothing(t *testing.T) {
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
			f := newFormed(t, 3, nil)
			failCreation[*corev1.Service](f.operator, failure)
			remove(t, getAs[corev1.Service](t, keyIn(f.c, "demo-client")))
			remove(t, getAs[networkingv1.NetworkPolicy](t, keyIn(f.c, "demo")))
			f.stalls(string(reason.Forbidden), "Service/demo-client: ", name, "Everything else continues")
			get(t, keyIn(f.c, "demo"), &networkingv1.NetworkPolicy{})
		})
	}
}

// Who has corrected the spec is not told the refusal of the former one for another minute.
func TestRefusalEndsWithItsSpec(t *testing.T) {
	t.Parallel()
	f := newFormed(t, 3, nil)
	failCreation[*corev1.Service](f.operator, apierrors.NewBadRequest("a label is missing"))
	remove(t, getAs[corev1.Service](t, keyIn(f.c, "demo-client")))
	f.stalls(string(reason.Forbidden), "a label is missing")
	f.before = nil
	f.scale(5)
	f.settle(t, f.c)
	get(t, keyIn(f.c, "demo-client"), &corev1.Service{})
}

// A ResourceQuota refuses the next EtcdBackup. The schedule says so, and its retention makes room.
func TestScheduleAtItsQuota(t *testing.T) {
	t.Parallel()
	s := newSchedules(t, nil)
	first, second := s.run(true), s.run(true)
	s.before = func(verb string, o runtime.Object) error {
		if b, ok := o.(*v1alpha1.EtcdBackup); ok && verb == "create" && len(s.there()) >= 2 {
			return apierrors.NewForbidden(v1alpha1.GroupVersion.WithResource("etcdbackups").GroupResource(), b.Name, errors.New("exceeded quota"))
		}
		return nil
	}
	third := schedule.Name("often", s.turn())
	for range 2 {
		if result, err := s.pass(); err != nil || result.RequeueAfter == 0 {
			t.Errorf("a pass returns %v, and looks again after %s", err, result.RequeueAfter)
		}
	}
	s.want(first, second)
	wantCondition(t, s.read().Status.Conditions, v1alpha1.ConditionScheduled, metav1.ConditionFalse, "BackupRefused", "exceeded quota")
	s.change(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Retention = &v1alpha1.BackupRetention{KeepLast: 1} })
	s.look()
	s.want(second, third)
	wantCondition(t, s.read().Status.Conditions, v1alpha1.ConditionScheduled, metav1.ConditionTrue, "Scheduled", "")
}

// A quota refuses the Job that checks the store, and the cluster of a drill. The status tells both, and both come once it allows them.
func TestRefusedDrillAndStoreCheck(t *testing.T) {
	t.Parallel()
	s := newDrills(t)
	s.credentials()
	failCreation[client.Object](s.operator, apierrors.NewForbidden(v1alpha1.GroupVersion.WithResource("any").GroupResource(), "any", errors.New("exceeded quota")))
	s.now = time.Now().Add(8 * 24 * time.Hour)
	if result, err := s.pass(); err != nil || result.RequeueAfter == 0 || result.RequeueAfter > time.Minute {
		t.Errorf("a pass returns %v, and looks again after %s", err, result.RequeueAfter)
	}
	read := s.read()
	wantCondition(t, read.Status.Conditions, v1alpha1.ConditionDrillSucceeded, metav1.ConditionUnknown, "DrillRefused", "exceeded quota")
	wantCondition(t, read.Status.Conditions, v1alpha1.ConditionScheduled, metav1.ConditionTrue, "Scheduled", "refuses the Job that checks the store")
	s.before = nil
	s.begins()
	getAs[batchv1.Job](t, s.storeCheckJob())
}
