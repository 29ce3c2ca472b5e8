//go:build envtest

package controllers

import (
	"fmt"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestStoreProbe follows a store from a missing Secret, through wrong credentials and their correction, to its deletion.
func TestStoreProbe(t *testing.T) {
	t.Parallel()
	f := newClusterWithStore(t, 1)
	other := newTestOperator("system/b")
	other.wantWrites(t, 0, "the other operator", func() { reconcileOnce(t, &EtcdBackupStoreReconciler{other.Operator}, f.getStore()) })
	f.wantStoreReady(metav1.ConditionFalse, "SecretInvalid", `no Secret "s3"`)
	f.createStoreSecret()
	f.wantStoreReady(metav1.ConditionUnknown, "Checking", `EtcdCluster "demo"`)
	finishJob(t, f.probeJobKey(), false, badCredentials)
	f.wantStoreReady(metav1.ConditionFalse, "BadCredentials", badCredentials.Message)

	f.setSecretKey("s3", "secret-access-key", "corrected")
	f.wantStoreReady(metav1.ConditionUnknown, "Checking")
	finishJob(t, f.probeJobKey(), true, backupformat.Result{})
	f.wantStoreReady(metav1.ConditionTrue, "Writable")
	f.advanceClock(24 * time.Hour)
	f.wantWrites(t, 0, "a day without changes", func() { f.wantStoreReady(metav1.ConditionTrue, "Writable") })
	wantNotFound[batchv1.Job](t, f.probeJobKey())

	f.setSecretKey("s3", "endpiont", "https://minio.example")
	f.wantStoreReady(metav1.ConditionFalse, "SecretInvalid", "unknown key endpiont")
	store := f.getStore()
	remove(t, store)
	wantNotFound[v1alpha1.EtcdBackupStore](t, client.ObjectKeyFromObject(store))
	f.wantWrites(t, 0, "a deleted store", func() { reconcileOnce(t, &EtcdBackupStoreReconciler{f.Operator}, store) })
}

// TestStoreCheckCountsForItsInputs verifies that the status has nothing of an earlier check once the spec, the credentials, the keys,
// the cloud identity or the volume has changed.
func TestStoreCheckCountsForItsInputs(t *testing.T) {
	t.Parallel()
	f := newClusterWithStore(t, 1)
	f.createStoreSecret()
	f.passStoreCheck()
	wantNewCheck := func(changed string) {
		t.Helper()
		reconcileOnce(t, &EtcdBackupStoreReconciler{f.Operator}, f.getStore())
		if status := f.getStore().Status; reasonOf(status.Conditions, v1alpha1.ConditionReady) != "Checking" || status.LastCheckTime != nil {
			t.Fatalf("after a change of %s, the status is %+v", changed, status)
		}
		f.passStoreCheck()
	}

	f.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.Region = "eu-west-1" })
	wantNewCheck("the spec")
	f.setSecretKey("s3", "secret-access-key", "renewed")
	wantNewCheck("the credentials")
	f.rotateRecipient()
	wantNewCheck("the encryption")
	f.rotateRecipient()
	wantNewCheck("the keys")

	account := &corev1.ServiceAccount{Namespace: f.cluster.Namespace, Name: "default", Annotations: map[string]string{v1alpha1.AnnotationBackups: "true"}}
	create(t, account)
	f.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.SecretName, s.Encryption = "", nil })
	wantNewCheck("the Secret's name")
	account.Annotations["eks.amazonaws.com/role-arn"] = "another"
	update(t, account)
	wantNewCheck("the cloud identity")

	f.recreateStore("volume://backups")
	for range 2 {
		pvc := &corev1.PersistentVolumeClaim{Namespace: f.cluster.Namespace, Name: "backups", Spec: f.getPVC(0).Spec}
		create(t, pvc)
		wantNewCheck("the volume")
		pvc.Finalizers = nil
		update(t, pvc)
		remove(t, pvc)
	}
}

// TestStoreIsCheckedAfterFailedScheduleCheck verifies that a store does not stay Writable during an outage that a schedule reports.
func TestStoreIsCheckedAfterFailedScheduleCheck(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, nil)
	s.wantStoreReady(metav1.ConditionUnknown, "Checking")
	finishJob(t, s.probeJobKey(), true, backupformat.Result{})
	s.wantStoreReady(metav1.ConditionTrue, "Writable")
	store, schedule := s.getStore(), s.getSchedule()
	schedule.Status.LastStoreCheckTime = store.Status.LastCheckTime.DeepCopy()
	store.Status.LastCheckTime = new(metav1.NewTime(store.Status.LastCheckTime.Add(-time.Hour)))
	updateStatus(t, store)
	s.wantStoreReady(metav1.ConditionTrue, "Writable")
	wantNotFound[batchv1.Job](t, s.probeJobKey())

	schedule.Status.Conditions = []metav1.Condition{
		{Type: v1alpha1.ConditionStoreChecked, Status: metav1.ConditionFalse, Reason: "StoreCheckFailed", LastTransitionTime: metav1.Now()},
	}
	updateStatus(t, schedule)
	s.wantStoreReady(metav1.ConditionTrue, "Writable")
	finishJob(t, s.probeJobKey(), false, badCredentials)
	s.wantStoreReady(metav1.ConditionFalse, "BadCredentials")
}

// TestStoreIsCheckedAfterRefusedBackup verifies that a store does not stay Writable once it has refused a backup, and is checked only once for that.
// A backup that fails for another cause starts no check.
func TestStoreIsCheckedAfterRefusedBackup(t *testing.T) {
	t.Parallel()
	for cause, isChecked := range map[backupformat.Reason]bool{backupformat.AccessDenied: true, backupformat.NoQuorum: false} {
		s := newBackupFixture(t, nil)
		s.createStoreSecret()
		s.passStoreCheck()
		store := s.getStore()
		store.Status.LastCheckTime = new(metav1.NewTime(store.Status.LastCheckTime.Add(-time.Hour)))
		updateStatus(t, store)

		s.settleBackup()
		s.finishJob(resource.SaveJobName(s.backup.Name), false, backupformat.Result{Reason: cause, Message: "it has failed"})
		s.settleBackup()
		s.wantStoreReady(metav1.ConditionTrue, "Writable")
		if isChecked {
			finishJob(t, s.probeJobKey(), true, backupformat.Result{})
			s.wantStoreReady(metav1.ConditionTrue, "Writable")
		}
		wantNotFound[batchv1.Job](t, s.probeJobKey())
	}
}

// TestStoreReportsJobSettings verifies that even an unused store that is not ready has the image and the proxy, and no password.
func TestStoreReportsJobSettings(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 1, nil)
	f.Actor.ProxyEnv = resource.ProxyEnv(func(name string) string {
		return map[string]string{"https_proxy": "http://user:hunter2@proxy:3128"}[name]
	})
	f.createStore(mainStore, bucketURL)
	f.wantStoreReady(metav1.ConditionFalse, "SecretInvalid")
	got := f.getStore().Status
	jobs := got.Record.Jobs
	if jobs.Image != f.Actor.BackupImage || jobs.Proxy["HTTPS_PROXY"] != "http://proxy:3128" || strings.Contains(fmt.Sprint(got), "hunter2") {
		t.Errorf("the status is %+v", got)
	}
}

// TestStoreProbeRunsAsItsUser verifies that a store without credentials waits for a user, and takes its identity and placement.
func TestStoreProbeRunsAsItsUser(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 1, func(c *v1alpha1.EtcdCluster) {
		c.Spec.Jobs.ServiceAccountName, c.Spec.PodTemplate.NodeSelector = "cloud", map[string]string{"role": "etcd"}
	})
	f.createStore(mainStore, bucketURL)
	f.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.SecretName, s.Job.PriorityClassName = "", "backups" })
	f.wantStoreReady(metav1.ConditionUnknown, "NotUsed")
	f.updateCluster(setStore)
	f.wantStoreReady(metav1.ConditionFalse, "SecretInvalid", `no ServiceAccount "cloud"`)
	wantNotFound[batchv1.Job](t, f.probeJobKey())
	create(t, &corev1.ServiceAccount{
		Namespace: f.cluster.Namespace, Name: "cloud", Annotations: map[string]string{v1alpha1.AnnotationBackups: "true"},
	})
	wantPod := func(user, role string) {
		t.Helper()
		f.wantStoreReady(metav1.ConditionUnknown, "Checking", user)
		pod := getAs[batchv1.Job](t, f.probeJobKey()).Spec.Template.Spec
		if pod.ServiceAccountName != "cloud" || pod.NodeSelector["role"] != role || pod.PriorityClassName != "backups" {
			t.Errorf("the pod for %s is %s", user, pod.String())
		}
	}
	wantPod(`EtcdCluster "demo"`, "etcd")
	s := newHourlySchedule(f.cluster)
	s.Spec.Template.Job.NodeSelector = map[string]string{"role": "backup"}
	create(t, s)
	wantPod(`EtcdBackupSchedule "often"`, "backup")
}

// TestStoreProbeWithMalformedResult verifies that the status reports a result whose reason is invalid, missing or not that of a Job.
func TestStoreProbeWithMalformedResult(t *testing.T) {
	t.Parallel()
	f := newClusterWithStore(t, 1)
	f.createStoreSecret()
	for _, reason := range []string{"not a reason!", strings.Repeat("A", 2000), "", "NotUsed"} {
		f.setSecretKey("s3", "session-token", reason)
		f.wantStoreReady(metav1.ConditionUnknown, "Checking")
		finishJob(t, f.probeJobKey(), false, backupformat.Result{Reason: backupformat.Reason(reason), Message: "out of memory %s"})
		f.wantStoreReady(metav1.ConditionFalse, "CheckFailed", "out of memory %s")
	}
}

// TestUsersWaitForTheirStore verifies that backups, schedules and restores wait for a missing store, but not for its check.
func TestUsersWaitForTheirStore(t *testing.T) {
	t.Parallel()
	const message = `no EtcdBackupStore "main"`
	s := newScheduleFixture(t, nil)
	manual := &v1alpha1.EtcdBackup{Namespace: s.cluster.Namespace, Name: "manual"}
	manual.Spec.ClusterName = s.cluster.Name
	create(t, manual)
	b := s.backupFixtureFor(manual.Name)
	remove(t, s.getStore())
	b.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "StoreNotFound", message)
	s.wantScheduleCondition(v1alpha1.ConditionScheduled, metav1.ConditionFalse, "StoreNotFound", message)
	wantCondition(t, s.settle(t, s.cluster).Status.Conditions, v1alpha1.ConditionBackupHealthy, metav1.ConditionFalse, "BackupBlocked", message)
	r := s.newRestore("back", v1alpha1.RestoreSourceBackup, clusterID.String())
	r.Spec.Backup = &v1alpha1.BackupSelector{}
	create(t, r)
	s.wantRestoreCondition(r, "StoreNotFound", message)

	wantVerification := func() {
		t.Helper()
		s.settle(t, s.cluster)
		removeJob(t, getAs[batchv1.Job](t, keyIn(r, resource.VerificationJobName(r.Name))))
	}
	s.createStore(mainStore, bucketURL)
	s.wantStoreReady(metav1.ConditionUnknown, "Checking")
	wantVerification()
	finishJob(t, s.probeJobKey(), false, badCredentials)
	s.wantStoreReady(metav1.ConditionFalse, "BadCredentials")
	wantVerification()
	b.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "Running", "")
	s.wantScheduleCondition(v1alpha1.ConditionScheduled, metav1.ConditionTrue, "Scheduled", "")
}

// TestDeletionNeedsTheOriginalStore verifies that data is deleted only through a writable store with the backup's URL.
func TestDeletionNeedsTheOriginalStore(t *testing.T) {
	t.Parallel()
	s := newBackupFixture(t, nil)
	s.completeBackup()
	s.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.ReadOnly = true })
	s.annotateDeleteData("true")
	s.wantBackupCondition(v1alpha1.ConditionDataDeleted, metav1.ConditionFalse, "DeletionPending", "spec.readOnly")
	s.recreateStore("s3://another")
	s.wantBackupCondition(v1alpha1.ConditionDataDeleted, metav1.ConditionFalse, "DeletionPending", "with the URL "+bucketURL)
	s.wantNoEraseJob()
	s.createStore("former", bucketURL)
	s.settleBackup()
	s.wantJobArg(resource.EraseJobName(s.backup.Name), fmt.Sprintf(`"url":%q`, bucketURL))
}

// TestStoreRefusesWrites verifies that nothing is written to a read-only store, or by a copy to its original under any name.
func TestStoreRefusesWrites(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Immediate = true })
	b := s.backupFixtureFor(s.settleSchedule().Status.LastBackup)
	wantRefused := func(message string) {
		t.Helper()
		b.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "StoreReadOnly", message)
		s.wantScheduleCondition(v1alpha1.ConditionScheduled, metav1.ConditionFalse, "StoreReadOnly", message)
		wantNotFound[batchv1.Job](t, keyIn(s.cluster, resource.SaveJobName(b.backup.Name)))
		wantNotFound[batchv1.Job](t, s.storeCheckJobKey())
	}
	s.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.ReadOnly = true })
	wantRefused("spec.readOnly")
	s.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.ReadOnly = false })
	s.updateCluster(func(c *v1alpha1.EtcdCluster) {
		c.Spec.Bootstrap = &v1alpha1.Bootstrap{Copy: true, Restore: &v1alpha1.BackupSelector{StoreName: s.createStore("original", bucketURL+"/").Name}}
	})
	wantRefused("is a copy")
	s.recreateStore("s3://bucket/staging")
	b.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "Running", "s3://bucket/staging")
}
