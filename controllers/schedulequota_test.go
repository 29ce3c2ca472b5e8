package controllers

import (
	"errors"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/snapshot/schedule"
)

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
