//go:build envtest

package controllers

import (
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/member/memberapi"
)

var lateFinding = &memberapi.Finding{Kind: memberapi.FindingBehind, Witness: memberapi.WitnessStore, Revision: 5, NewestRevision: 9, Late: true}

// setFinding puts a finding on all volumes, or removes it.
func (f *clusterFixture) setFinding(finding *memberapi.Finding) {
	for _, agent := range f.agents {
		agent.UpdateReport(func(r *memberapi.Report) {
			r.Volume.Provenance = &memberapi.Provenance{HasStore: true, Finding: finding}
		})
	}
}

// wantDataCheck reconciles the cluster, and verifies the field, and that a change of it reaches backups and schedules.
func (f *clusterFixture) wantDataCheck(want v1alpha1.DataCheck) {
	f.t.Helper()
	before := getCluster(f.t, f.cluster)
	f.reconcile(f.t, f.cluster) // This may create the Job that asks the store, and then writes no status.
	f.reconcile(f.t, f.cluster)
	after := getCluster(f.t, f.cluster)

	if got := after.Status.Record.DataCheck; got != want {
		f.t.Fatalf("status.record.dataCheck is %q, want %q", got, want)
	}
	if before.Status.Record.DataCheck != want && !clusterAvailabilityChanged().Update(event.UpdateEvent{ObjectOld: before, ObjectNew: after}) {
		f.t.Fatal("the change triggers no reconcile of backups and schedules")
	}
}

// TestFindingPausesSchedule verifies that a late finding stops the archiver, backups and retention, and that they resume.
func TestFindingPausesSchedule(t *testing.T) {
	t.Parallel()
	s := newArchiveFixture(t)
	s.startArchive()
	before := s.listBackupNames()

	s.setFinding(lateFinding)
	s.wantDataCheck(v1alpha1.DataCheckFailed)
	s.rotateRecipient() // This asks for a backup and a check of the store at once.
	s.wantScheduleCondition(v1alpha1.ConditionScheduled, metav1.ConditionFalse, "DataCheckFailed", "no backup is made or deleted")
	s.wantScheduleCondition(v1alpha1.ConditionArchiving, metav1.ConditionFalse, "ArchivePaused", "may not have its newest data")
	s.wantBackupHealth(metav1.ConditionFalse, "BackupBlocked", "may not have its newest data")
	wantNotFound[batchv1.Job](t, keyIn(s.cluster, "often-archive"))
	s.wantBackups(before...)
	s.wantSteadyState()

	s.setFinding(nil)
	s.wantDataCheck("")
	s.startArchive()
	s.wantBackupHealth(metav1.ConditionTrue, "BackupRecent", "archives every write")
}

// TestFindingOutlastsPods verifies that retention does not resume while no agent can report the finding.
func TestFindingOutlastsPods(t *testing.T) {
	t.Parallel()
	f := newClusterWithStore(t, 1)
	f.setFinding(lateFinding)
	f.wantDataCheck(v1alpha1.DataCheckFailed)

	stopped := f.agents[0].Stop()
	f.etcd.SetDown(stopped.Etcd.MemberID, true)
	f.wantDataCheck(v1alpha1.DataCheckFailed)
}

// TestFindingPausesDrills uses a hibernated cluster, because the drills of any other wait for Ready anyway.
func TestFindingPausesDrills(t *testing.T) {
	t.Parallel()
	s := newDrillFixture(t)
	s.setFinding(lateFinding)
	s.wantDataCheck(v1alpha1.DataCheckFailed)
	s.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Hibernated = true })
	s.settleSchedule()
	if clusters := s.listDrillClusters(); len(clusters) > 0 {
		t.Fatalf("drill %s has begun", clusters[0].Name)
	}

	s.setFinding(nil)
	s.wantDataCheck("")
	s.wantDrillStarted()
}

// TestBackupAwaitsColdStart verifies that no Job starts while the members would refuse it.
func TestBackupAwaitsColdStart(t *testing.T) {
	t.Parallel()
	f := newWitnessFixture(t)
	f.createStoreSecret()
	f.startCold("first")
	f.wantDataCheck(v1alpha1.DataCheckPending)

	s := &backupFixture{f.clusterFixture, &EtcdBackupReconciler{f.Operator}, &v1alpha1.EtcdBackup{}}
	s.backup.Namespace, s.backup.Name, s.backup.Spec.ClusterName = f.cluster.Namespace, "nightly", f.cluster.Name
	create(t, s.backup)
	s.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "ClusterNotReady", "once its data is checked")

	f.agents[0].UpdateReport(func(r *memberapi.Report) { r.Etcd.ColdStart.Admitted, r.Etcd.Ready = true, true })
	f.wantDataCheck(v1alpha1.DataCheckStoreSilent)
	s.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "Running", "")

	// A store that is down may still answer. One that refuses the question may do so forever.
	finishJob(t, f.job, false, backupformat.Result{Reason: backupformat.Unreachable, Message: "the connection is refused"})
	f.wantDataCheck(v1alpha1.DataCheckStoreSilent)
	f.now = f.now.Add(time.Minute)
	f.check(true)
	finishJob(t, f.job, false, badCredentials)
	f.wantDataCheck("")
}

// TestArchiveIsKeptUntilChecked verifies that no segment expires before the store has answered.
func TestArchiveIsKeptUntilChecked(t *testing.T) {
	t.Parallel()
	s := newArchiveFixture(t)
	s.startArchive()
	s.agents[0].UpdateReport(func(r *memberapi.Report) {
		r.Volume.Provenance = &memberapi.Provenance{HasStore: true}
		r.Etcd.ColdStart = &memberapi.ColdStart{ID: "first", Revision: r.Etcd.Revision, Admitted: true, UnixMilli: s.now.UnixMilli()}
	})
	s.wantDataCheck(v1alpha1.DataCheckStoreSilent)

	s.now = s.now.Add(25 * time.Hour)
	s.settleSchedule()
	if check := backuppod.RequestOf(getAs[batchv1.Job](t, s.storeCheckJobKey())).Check; check.ExpireArchiveOf != "" {
		t.Errorf("the check is %+v", check)
	}
}
