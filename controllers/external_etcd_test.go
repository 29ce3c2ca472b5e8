//go:build envtest

package controllers

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	builders "github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/cure"
)

// createExternalSecret creates the Secret of an external etcd, which allows one endpoint and the main store.
func (f *clusterFixture) createExternalSecret(endpoint string) {
	f.t.Helper()
	create(f.t, &corev1.Secret{
		Namespace: f.cluster.Namespace, Name: "kube", StringData: map[string]string{"endpoints": endpoint, "stores": mainStore},
	})
}

// TestExternalSecretListsStores verifies that the data of an external etcd goes only to a store that its Secret names.
func TestExternalSecretListsStores(t *testing.T) {
	t.Parallel()
	s := newExternalScheduleFixture(t)
	s.setSecretKey("kube", "stores", "other")
	b := s.createBlockedBackup(s.advanceToNextRun())
	s.wantScheduleCondition(v1alpha1.ConditionScheduled, metav1.ConditionFalse, "SecretInvalid", `does not list EtcdBackupStore "main"`)
	wantNotFound[batchv1.Job](t, keyIn(s.cluster, builders.SaveJobName(b.backup.Name)))
	correct := cure.Follow(t, advice.CorrectExternalSecret).Reached(b.backupMessage(v1alpha1.ConditionComplete))
	s.setSecretKey("kube", "stores", "other, main")
	correct.Cured(b.backupReason())
}

// TestExternalSchedule follows the schedule of an external etcd from an endpoint that its Secret does not allow, through
// a backup and retention, to a drill. The metrics follow, and end with the schedule.
func TestExternalSchedule(t *testing.T) {
	t.Parallel()
	const allowed = "https://10.0.0.1:2379"
	s := newScheduleFixture(t, func(o *v1alpha1.EtcdBackupSchedule) {
		o.Spec.ClusterName, o.Spec.Retention = "", &v1alpha1.BackupRetention{KeepLast: 1}
		o.Spec.External = &v1alpha1.ExternalEtcd{Endpoints: []string{"https://evil.example:2379"}, SecretName: "kube", VerifyWith: "3.6"}
		o.Spec.Template.Job.NodeSelector = map[string]string{"role": "backup"}
	})
	wantHealthy := func(want float64) {
		t.Helper()
		key := mapToExternalEtcd(t.Context(), s.schedule)[0]
		source := &metav1.PartialObjectMetadata{Namespace: key.Namespace, Name: key.Name}
		reconcileOnce(t, &externalEtcdReconciler{s.Operator}, source)
		if got := s.readGauge(t, source, "quorate_cluster_backup_healthy"); got != want {
			t.Errorf("backup_healthy is %v, want %v", got, want)
		}
	}
	s.wantScheduleCondition(v1alpha1.ConditionScheduled, metav1.ConditionFalse, "SecretInvalid", `no Secret "kube"`)
	s.createExternalSecret(allowed)
	first := timetable.Name("often", s.advanceToNextRun())
	s.wantScheduleCondition(v1alpha1.ConditionScheduled, metav1.ConditionFalse, "SecretInvalid", "does not list https://evil.example:2379")
	s.backupFixtureFor(first).wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "SecretInvalid", "does not list")
	wantHealthy(0)

	s.updateSchedule(func(o *v1alpha1.EtcdBackupSchedule) { o.Spec.External.Endpoints = []string{allowed} })
	s.settleSchedule()
	backup := s.backupFixtureFor(first)
	backup.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "Running", "/external.kube/"+first)
	pod := getAs[batchv1.Job](t, keyIn(s.cluster, builders.SaveJobName(first))).Spec.Template
	if p := pod.Spec; p.HostNetwork || p.ServiceAccountName != "" || *p.AutomountServiceAccountToken || pod.Labels[v1alpha1.LabelConnectsTo] != "" ||
		!strings.Contains(p.Containers[0].Args[0], `["`+allowed+`"]`) || !strings.Contains(p.Containers[1].Image, "3.6.") || len(p.Containers[1].VolumeMounts) != 1 {
		t.Errorf("the pod is %v", pod.String())
	}
	result := successfulResult()
	result.Save.Manifest.Cluster.ID = clusterID.String()
	backup.finishJob(builders.SaveJobName(first), true, result)
	backup.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionTrue, "Complete", "")

	second := s.getBackup(s.runBackup(true))
	s.deleteExpiredNow()
	s.wantBackups(second.Name)
	s.wantSteadyState()
	wantHealthy(1)

	second.Status.EtcdVersion = "3.5.21" // No member image has this patch release.
	updateStatus(t, second)
	s.updateSchedule(func(o *v1alpha1.EtcdBackupSchedule) {
		o.Spec.Drill = &v1alpha1.BackupDrill{Timeout: &v1alpha1.Duration{Duration: drillTimeout}}
	})
	spec := (&drillFixture{scheduleFixture: s}).wantDrillStarted().Spec
	if !strings.HasPrefix(spec.Version, "3.5.") || spec.Version == "3.5.21" || spec.PodTemplate.NodeSelector["role"] != "backup" {
		t.Errorf("the drill's cluster is %+v", spec)
	}
	remove(t, s.schedule)
	wantHealthy(-1)
}

// TestRestoredControlPlaneKeepsItsBackup resumes a backup whose Job was running two days ago. It completes with its
// original time. If such a backup fails nevertheless, retention leaves its data in the store.
func TestRestoredControlPlaneKeepsItsBackup(t *testing.T) {
	t.Parallel()
	const endpoint = "https://10.0.0.1:2379"
	s := newScheduleFixture(t, func(o *v1alpha1.EtcdBackupSchedule) {
		o.Spec.ClusterName, o.Spec.Retention = "", &v1alpha1.BackupRetention{KeepLast: 1, KeepFailed: 1}
		o.Spec.Template.WhenExpired = v1alpha1.ExpiryDelete
		o.Spec.External = &v1alpha1.ExternalEtcd{Endpoints: []string{endpoint}, SecretName: "kube", VerifyWith: "3.6"}
	})
	s.createExternalSecret(endpoint)
	s.settleSchedule()
	name := timetable.Name("often", s.advanceToNextRun())
	s.settleSchedule()
	backup := s.backupFixtureFor(name)
	storedAs := builders.BackupName(backup.settleBackup())
	job := getAs[batchv1.Job](t, keyIn(s.cluster, builders.SaveJobName(name)))
	job.Status.StartTime = new(metav1.NewTime(time.Now().Add(-48 * time.Hour)))
	for _, c := range []batchv1.JobConditionType{batchv1.JobFailureTarget, batchv1.JobFailed} {
		job.Status.Conditions = append(job.Status.Conditions, batchv1.JobCondition{Type: c, Status: corev1.ConditionTrue, Reason: batchv1.JobReasonDeadlineExceeded})
	}
	updateStatus(t, job)

	backup.wantBackupCondition(v1alpha1.ConditionFailed, metav1.ConditionFalse, "FindingData", string(storedAs))
	find := backup.wantJobArg(builders.FindJobName(name), fmt.Sprintf(`"name":%q}`, storedAs))
	if !slices.Contains(find.Env, corev1.EnvVar{Name: "JOB_UID", Value: string(job.UID)}) {
		t.Errorf("the Job cannot check the signature: %v", find.Env)
	}
	result := foundResult()
	result.Find.Manifest.CreatedAt = job.Status.StartTime.Time
	backup.finishJob(builders.FindJobName(name), true, result)
	if at := backup.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionTrue, "Complete", "").Status.CompletionTime; time.Since(at.Time) < time.Hour {
		t.Errorf("the old backup counts as completed at %s", at)
	}

	s.runBackup(false)
	s.wantBackups(name, s.runBackup(false))
}
