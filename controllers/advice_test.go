//go:build envtest

package controllers

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/advice"
)

// The tests in this file follow advice through the API server, so that its validation must accept each edit.

// readCondition returns the reason and the message of a condition, in the form that an advice.Cure takes.
func readCondition(conditions []metav1.Condition, conditionType string) (reason, message string) {
	if c := meta.FindStatusCondition(conditions, conditionType); c != nil {
		return c.Reason, c.Message
	}
	return "no condition " + conditionType, ""
}

func (f *clusterFixture) readBackupHealth() (reason, message string) {
	return readCondition(f.settle(f.t, f.cluster).Status.Conditions, v1alpha1.ConditionBackupHealthy)
}

func (s *scheduleFixture) readSchedule(conditionType string) (reason, message string) {
	return readCondition(s.settleSchedule().Status.Conditions, conditionType)
}

func (f *usersFixture) readUser(name string) (reason, message string) {
	return readCondition(getAs[v1alpha1.EtcdUser](f.t, keyIn(f.cluster, name)).Status.Conditions, v1alpha1.ConditionReady)
}

func (o *testOperator) readCertificates(t *testing.T, c *v1alpha1.EtcdCluster) (reason, message string) {
	return readCondition(o.settle(t, c).Status.Conditions, v1alpha1.ConditionCertificatesValid)
}

// adviceStep is a problem, and what the user does about it.
type adviceStep struct {
	cure          *advice.Cure
	cause, follow func()
}

// TestWaitingBackupAdvice leads one EtcdBackup through each cause for which it waits.
func TestWaitingBackupAdvice(t *testing.T) {
	t.Parallel()
	s := newBackupFixture(t, nil)
	read := func() (string, string) {
		return readCondition(s.settleBackup().Status.Conditions, v1alpha1.ConditionComplete)
	}
	s.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Hibernated, c.Spec.Jobs.ServiceAccountName = true, "backups" })
	c := getCluster(t, s.cluster)
	meta.SetStatusCondition(&c.Status.Conditions, metav1.Condition{Type: v1alpha1.ConditionQuorumAvailable, Status: metav1.ConditionFalse, Reason: "QuorumLost"})
	updateStatus(t, c)
	remove(t, s.getStore())
	steps := []adviceStep{
		{cure: advice.Follow(t, "backup/ClusterNotReady", "spec.hibernated to false"), follow: func() {
			s.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Hibernated = false })
		}},
		{cure: advice.Follow(t, "backup/QuorumLost", "set spec.withoutQuorum to true"), follow: func() {
			b := s.settleBackup()
			b.Spec.WithoutQuorum = true
			update(t, b)
		}},
		{cure: advice.Follow(t, "store/StoreNotFound", "Create it"), follow: func() {
			s.createStore(mainStore, "volume://backups")
			s.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.ReadOnly = true })
		}},
		{cure: advice.Follow(t, "store/StoreReadOnly", "Set it to false"), follow: func() {
			s.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.ReadOnly = false })
		}},
		{cure: advice.Follow(t, "backup/StoreVolumeMissing", "Create it"), follow: s.createBackupPVC},
		{cure: advice.Follow(t, "backup/SecretInvalid", `no ServiceAccount "backups"`), follow: func() {
			create(t, &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{
				Namespace: c.Namespace, Name: "backups", Annotations: map[string]string{v1alpha1.AnnotationBackups: "true"},
			}})
		}},
	}
	for _, step := range steps {
		step.cure.Reached(read())
		step.follow()
	}
	s.settleBackup()
	s.finishJob(resource.SaveJobName(s.backup.Name), true, successfulResult())
	for _, step := range steps {
		step.cure.Cured(read())
	}
}

// TestScheduleAdvice follows the advice of the condition Scheduled, and then that of BackupHealthy.
func TestScheduleAdvice(t *testing.T) {
	if testing.Short() {
		t.Skip("breaks and repairs a schedule many times")
	}
	t.Parallel()
	s := newScheduleFixtureWithoutSecret(t, nil)
	suspend := func(value bool) func() {
		return func() { s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Suspend = value }) }
	}
	setZone := func(zone string) func() {
		return func() { s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.TimeZone = zone }) }
	}
	hibernate := func(value bool) func() {
		return func() { s.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Hibernated = value }) }
	}
	setReadOnly := func(value bool) func() {
		return func() { s.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.ReadOnly = value }) }
	}
	usePVC := func(name string) func() { return func() { s.recreateStore("volume://" + name) } }
	for _, step := range []adviceStep{
		{advice.Follow(t, "schedule/SecretInvalid", `no Secret "s3"`), func() {}, s.createStoreSecret},
		{advice.Follow(t, "schedule/Suspended", "Set it to false"), suspend(true), suspend(false)},
		{advice.Follow(t, "schedule/BadSchedule", "leave it out for UTC"), setZone("Europe/Atlantis"), setZone("")},
		{advice.Follow(t, "schedule/ClusterNotReady", "spec.hibernated is false"), hibernate(true), hibernate(false)},
		{advice.Follow(t, "schedule/StoreReadOnly", "Set it to false"), setReadOnly(true), setReadOnly(false)},
		{advice.Follow(t, "schedule/StoreVolumeMissing", "Create it"), usePVC("backups"), s.createBackupPVC},
		{advice.Follow(t, "schedule/MembersVolume", "on another PVC"), usePVC(s.getPVC(0).Name), usePVC("backups")},
		{advice.Follow(t, "schedule/StoreNotFound", "Create it"), func() { remove(t, s.getStore()) }, func() { s.createStore(mainStore, bucketURL) }},
	} {
		step.cause()
		step.cure.Reached(s.readSchedule(v1alpha1.ConditionScheduled))
		step.follow()
		step.cure.Cured(s.readSchedule(v1alpha1.ConditionScheduled))
	}
	s = newScheduleFixture(t, nil) // The new stores have started a backup.
	backUp := func() { s.runBackup(true) }
	for _, step := range []adviceStep{
		{advice.Follow(t, "cluster/NoBackup", "makes one"), func() {}, backUp},
		{advice.Follow(t, "cluster/BackupFailed", "has failed: The store is full"), func() { s.runBackup(false) }, backUp},
		{advice.Follow(t, "cluster/BackupBlocked", "Set it to false"), setReadOnly(true), setReadOnly(false)},
		{advice.Follow(t, "cluster/BackupOverdue", "apply or resume one"),
			func() { suspend(true)(); s.settleSchedule(); s.now = s.now.Add(8 * 24 * time.Hour) }, func() { suspend(false)(); s.settleSchedule(); backUp() }},
	} {
		step.cause()
		s.settleSchedule()
		step.cure.Reached(s.readBackupHealth())
		step.follow()
		s.settleSchedule()
		step.cure.Cured(s.readBackupHealth())
	}
}

// TestStoreAdvice follows the advice for a store that is not checked, and for a check whose pod fails.
func TestStoreAdvice(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 1, nil)
	f.createBackupPVC()
	f.createStore(mainStore, "volume://backups")
	read := func(conditionType string) (string, string) {
		for range 3 {
			reconcileOnce(t, &EtcdBackupStoreReconciler{f.Operator}, f.getStore())
		}
		return readCondition(f.getStore().Status.Conditions, conditionType)
	}
	unused := advice.Follow(t, "store/NotUsed", "names it").Reached(read(v1alpha1.ConditionStoreChecked))
	f.updateCluster(setStore)
	read(v1alpha1.ConditionReady)
	finishJob(t, f.probeJobKey(), false, backupformat.Result{})
	failed := advice.Follow(t, "store/CheckFailed", "correct spec.job").Reached(read(v1alpha1.ConditionReady))
	f.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.Job.NodeSelector = map[string]string{"role": "backup"} })
	read(v1alpha1.ConditionReady)
	finishJob(t, f.probeJobKey(), true, backupformat.Result{})
	unused.Cured(read(v1alpha1.ConditionReady))
	failed.Cured(read(v1alpha1.ConditionReady))
}

// passDrill lets the drill that is due succeed, and returns the condition DrillSucceeded.
func (s *drillFixture) passDrill() (reason, message string) {
	s.t.Helper()
	s.etcd.SetHash(expectedHash)
	s.makeClusterReady(s.wantDrillStarted())
	return s.readSchedule(v1alpha1.ConditionDrillSucceeded)
}

// TestDrillAdvice verifies that the next drill succeeds after each problem of a drill.
func TestDrillAdvice(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many drills")
	}
	t.Parallel()
	s := newDrillFixture(t)
	valid := *s.getSchedule().Spec.Drill
	setDrill := func(d v1alpha1.BackupDrill) {
		s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Drill = &d })
	}
	setDrill(v1alpha1.BackupDrill{Schedule: "0 0 31 2 *"})
	corrected := advice.Follow(t, "schedule/BadDrill", "until you correct it").Reached(s.readSchedule(v1alpha1.ConditionDrillSucceeded))
	setDrill(valid)
	health := advice.Follow(t, "cluster/DrillFailed", "Fix that")
	for _, step := range []adviceStep{
		{advice.Follow(t, "schedule/DrillNameTaken", "Delete it"), func() {
			name := timetable.DrillName(s.schedule.Name, s.getSchedule().CreationTimestamp.Time)
			create(t, &v1alpha1.EtcdCluster{ObjectMeta: metav1.ObjectMeta{Namespace: s.cluster.Namespace, Name: name}, Spec: s.cluster.Spec})
		}, func() { remove(t, &s.listDrillClusters()[0]) }},
		{advice.Follow(t, "schedule/DrillFailed", "Fix that"), func() {
			c := s.wantDrillStarted()
			job := resource.SendJob(c, c, resource.RestoreFrom{Store: s.getStore().Spec}, nil, resource.JobInputs{BackupImage: "backup:test"})
			create(t, job)
			finishJob(t, keyIn(c, job.Name), false, badCredentials)
			s.settleSchedule()
			health.Reached(s.readBackupHealth())
		}, func() { s.setSecretKey("s3", "secret-access-key", "corrected") }},
		{advice.Follow(t, "schedule/DrillTimedOut", "raise the timeout"), func() {
			s.wantDrillStarted()
			setDrill(v1alpha1.BackupDrill{Interval: valid.Interval, Timeout: &v1alpha1.Duration{Duration: 10 * time.Minute}})
		}, func() { setDrill(valid) }},
		{advice.Follow(t, "schedule/DrillDifferent", "make another"), func() {
			other := expectedHash
			other.Hash++
			s.etcd.SetHash(other)
			s.makeClusterReady(s.wantDrillStarted())
		}, func() {}},
	} {
		step.cause()
		step.cure.Reached(s.readSchedule(v1alpha1.ConditionDrillSucceeded))
		step.follow()
		if s.settleSchedule().Status.Drill == nil {
			s.now = s.now.Add(time.Hour)
		}
		step.cure.Cured(s.passDrill())
		s.now = s.now.Add(time.Hour)
	}
	corrected.Cured(s.passDrill())
	health.Cured(s.readBackupHealth())
}

// TestRestoreAdvice follows the advice for each EtcdRestore that does not start, until the cluster begins the restore.
func TestRestoreAdvice(t *testing.T) {
	t.Parallel()
	f := newBackupFixture(t, func(b *v1alpha1.EtcdBackup) { b.Name = "first" })
	f.completeBackup()
	c := getCluster(t, f.cluster)
	origin := c.Status.Timeline
	origin.Lineage, origin.Ancestors, origin.ForkRevision, origin.FirstRevision = "dead", []string{"dead"}, 1, 2
	origin.Request.Kind, origin.Request.Name, origin.Request.UID = "EtcdRestore", "back", "earlier"
	updateStatus(t, c)
	r := f.newRestore("back", v1alpha1.RestoreSourceBackup, "dead")
	r.Spec.ClusterName = "typo"
	create(t, r)
	read := func() (string, string) {
		reconcileOnce(t, f.NewRestoreReconciler(), r)
		get(t, keyIn(r, r.Name), r)
		return readCondition(r.Status.Conditions, v1alpha1.ConditionComplete)
	}
	reapply := func(name, replaces string, dryRun bool) func() {
		return func() {
			remove(t, r)
			r = f.newRestore(name, v1alpha1.RestoreSourceBackup, replaces)
			r.Spec.DryRun = dryRun
			create(t, r)
		}
	}
	steps := []adviceStep{
		{cure: advice.Follow(t, "restore/ClusterNotFound", "apply a corrected one"), follow: reapply("back", "dead", false)},
		{cure: advice.Follow(t, "restore/AlreadyRestored", "apply a new one"), follow: reapply("again", "beef", true)},
		{cure: advice.Follow(t, "restore/DryRunBlocked", "a new EtcdRestore without it"), follow: reapply("again", "", true)},
		{cure: advice.Follow(t, "restore/DryRun", `replacesTimeline: "`+clusterID.String()), follow: func() {
			r.Spec.DryRun, r.Spec.ReplacesTimeline = false, clusterID.String()
			update(t, r)
		}},
	}
	for _, step := range steps {
		step.cure.Reached(read())
		step.follow()
	}
	f.settle(t, f.cluster)
	result := successfulResult()
	result.Manifest.Name, result.Plain = resource.BackupName(f.settleBackup()), &backupformat.Content{Size: 1 << 20, SHA256: "abc"}
	finishJob(t, keyIn(r, resource.VerificationJobName(r.Name)), true, result)
	c = f.settle(t, f.cluster)
	if c.Status.Record.Restore == nil {
		t.Fatal(read())
	}
	c.Status.Record.Restore.CompletionTime = new(metav1.Now()) // No kubelet runs here. The planner's stories show the remaining steps.
	updateStatus(t, c)
	for _, step := range steps {
		step.cure.Cured(read())
	}
}
