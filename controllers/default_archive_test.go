//go:build envtest

package controllers

import (
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	quantity "k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// newDefaultArchiveFixture returns a schedule without spec.archive that no operator has seen, of a cluster that recovers from its store.
func newDefaultArchiveFixture(t *testing.T) *scheduleFixture {
	t.Helper()
	s := newScheduleFixture(t, func(s *v1alpha1.EtcdBackupSchedule) {
		s.Spec.Schedule, s.Spec.Immediate = "0 0 1 "+time.Now().AddDate(0, 6, 0).Format("1")+" *", true
	})
	s.updateCluster(setBootstrapStore)
	return s
}

// wantArchives reconciles a schedule, and checks whether it has an archive.
func (s *scheduleFixture) wantArchives(schedule *v1alpha1.EtcdBackupSchedule, want bool, situation string) {
	s.t.Helper()
	for range 2 { // The first reconcile may only take ownership.
		reconcileOnce(s.t, s.controller, schedule)
	}
	current := getAs[v1alpha1.EtcdBackupSchedule](s.t, client.ObjectKeyFromObject(schedule))
	condition := meta.FindStatusCondition(current.Status.Conditions, v1alpha1.ConditionArchiving)
	if (condition != nil) != want || (current.EffectiveArchive() != nil) != want {
		s.t.Errorf("%s: want an archive: %t; the condition is %+v, and the record %+v", situation, want, condition, current.Status.Record)
	}
}

// createExclusiveStore returns the name of a new store whose PVC only one pod can mount.
func (s *scheduleFixture) createExclusiveStore() string {
	s.t.Helper()
	create(s.t, &corev1.PersistentVolumeClaim{
		Namespace: s.cluster.Namespace, Name: "exclusive",
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOncePod},
			Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: quantity.MustParse("1Gi")}},
		},
	})
	return s.createStore("exclusive", "volume://exclusive").Name
}

// TestArchiveByDefault verifies that a new schedule archives as with `archive: {}`, until a value turns that off.
func TestArchiveByDefault(t *testing.T) {
	t.Parallel()
	s := newDefaultArchiveFixture(t)
	byDefault := s.settleSchedule().EffectiveArchive()
	s.wantArchiverAccess(true)
	s.startArchive()

	if policy := s.plan().Prune.Observation.Policy; policy.ArchiveFor != 7*24*time.Hour {
		t.Errorf("retention does not keep the bases of the archive: %+v", policy)
	}

	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Archive = &v1alpha1.Archive{} })
	if explicit := s.getSchedule().Spec.Archive; !equality.Semantic.DeepEqual(explicit, byDefault) {
		t.Errorf("the default is %+v, and the CRD has %+v", byDefault, explicit)
	}

	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Archive.Disabled = true })
	s.wantArchives(s.schedule, false, "disabled")
	wantNotFound[batchv1.Job](t, keyIn(s.cluster, "often-archive"))
	s.wantArchiverAccess(false)
}

// TestExistingScheduleDoesNotArchive verifies that an upgrade of the operator leaves a schedule as it is.
func TestExistingScheduleDoesNotArchive(t *testing.T) {
	t.Parallel()
	s := newDefaultArchiveFixture(t)
	existing := s.getSchedule()
	existing.Status.Record.ObservedSchedule = &v1alpha1.ObservedSchedule{Slots: "as an earlier operator has recorded them"}
	updateStatus(t, existing)

	s.wantArchives(s.schedule, false, "after the upgrade")
	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Schedule = "0 0 29 2 *" })
	s.wantArchives(s.schedule, false, "after an edit")
	s.wantArchiverAccess(false)
}

// TestDefaultArchiveExceptions verifies each situation in which a new schedule has no archive, and that it is no fault.
func TestDefaultArchiveExceptions(t *testing.T) {
	t.Parallel()
	s := newDefaultArchiveFixture(t)
	exclusive, other := s.createExclusiveStore(), s.createStore("other", "s3://other").Name

	for situation, change := range map[string]func(*v1alpha1.EtcdCluster){
		"no bootstrap":           func(c *v1alpha1.EtcdCluster) { c.Spec.Bootstrap = nil },
		"a copy":                 func(c *v1alpha1.EtcdCluster) { c.Spec.Bootstrap.Copy = true },
		"another store":          func(c *v1alpha1.EtcdCluster) { c.Spec.Bootstrap.Restore.StoreName = other },
		"a PVC for a single pod": func(c *v1alpha1.EtcdCluster) { c.Spec.StoreName = exclusive },
	} {
		s.updateCluster(change)
		s.wantArchives(s.schedule, false, situation)
		s.updateCluster(setBootstrapStore)
		s.wantArchives(s.schedule, true, "without "+situation)
	}

	second := newHourlySchedule(s.cluster)
	second.Name = "second"
	create(t, second)
	s.wantArchives(second, false, "the younger of two schedules")
	s.wantArchives(s.schedule, true, "the older of two schedules")

	get(t, client.ObjectKeyFromObject(second), second)
	second.Spec.Archive = &v1alpha1.Archive{}
	update(t, second)
	s.wantArchives(second, true, "a schedule with spec.archive")
	if c := meta.FindStatusCondition(getAs[v1alpha1.EtcdBackupSchedule](t, client.ObjectKeyFromObject(second)).Status.Conditions,
		v1alpha1.ConditionArchiving); c.Reason == "OtherScheduleArchives" {
		t.Errorf("the default displaces spec.archive: %+v", c)
	}
	s.wantArchives(s.schedule, false, "beside a schedule with spec.archive")
}
