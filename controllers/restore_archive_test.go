//go:build envtest

package controllers

import (
	"fmt"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member/memberapi"
	builders "github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/simcluster"
)

const reachedTime = "2026-01-31T12:00:00.25Z"

// mergedResult returns the result of a Job that has merged the archive up to a revision.
func mergedResult(revision int64, sha256 string) backupformat.Result {
	result := fetchedResult()
	result.Fetch.Manifest.Name, result.Fetch.Manifest.Timeline = "prod/demo/base.u1", timeline.Origin{}.Begin(clusterID, 0)
	result.Fetch.Plain = &backupformat.Content{Size: 1, SHA256: sha256}
	result.Fetch.Point = &backupformat.Point{Revision: revision, Time: time.Date(2026, 1, 31, 12, 0, 0, 25e7, time.UTC), LastSegment: "last.seg"}
	return result
}

func wantJobArgs(t *testing.T, job *batchv1.Job, want ...string) {
	t.Helper()
	for _, arg := range want {
		if args := job.Spec.Template.Spec.Containers[0].Args; !strings.Contains(args[0], arg) {
			t.Errorf("Job %s has the arguments %v, which lack %s", job.Name, args, arg)
		}
	}
}

// TestRestoreFromArchive verifies that a dry run reports its own selection, that the real restore selects again, and that every later
// Job repeats that merge, even without the first one's result.
func TestRestoreFromArchive(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	r := &v1alpha1.EtcdRestore{Namespace: f.cluster.Namespace, Name: "back", Spec: v1alpha1.EtcdRestoreSpec{
		ClusterName: "demo", Source: v1alpha1.RestoreSourceBackup, ReplacesClusterID: clusterID.String(), DryRun: true,
		Backup: &v1alpha1.BackupSelector{StoreName: f.createStore(mainStore, "volume://backups").Name},
	}}
	for _, a := range f.agents {
		a.UpdateReport(func(r *memberapi.Report) { r.Etcd.Revision = 100 })
	}
	create(t, r)
	f.wantRestoreCondition(r, "VerifyingBackup", "Selecting the backup")
	wantJobArgs(t, getAs[batchv1.Job](t, keyIn(f.cluster, builders.PreviewJobName(r.Name))), `"selectOnly":true`)
	finishJob(t, keyIn(f.cluster, builders.PreviewJobName(r.Name)), true, mergedResult(70, "earlier"))
	for _, want := range []string{"archive up to " + reachedTime + " (revision 70)", "lost: 30 revisions", "anyone who can write to it"} {
		f.wantRestoreCondition(r, "DryRun", want)
	}
	if c := f.settle(t, f.cluster); c.Status.Record.Restore != nil || r.Status.Reached == nil || r.Status.Reached.Revision != 70 {
		t.Fatalf("after the dry run: %+v and %+v", c.Status.Record.Restore, r.Status)
	}

	r.Spec.DryRun = false
	update(t, r)
	f.settle(t, f.cluster)
	key := keyIn(f.cluster, builders.VerificationJobName(r.Name))
	finishJob(t, key, true, mergedResult(90, restoredSHA256))
	pinned := []string{
		`"name":"prod/demo/base.u1","point":{"revision":90,"time":"` + reachedTime + `","lastSegment":"last.seg"`,
		`"sha256":"` + restoredSHA256, `"scratch":`,
	}
	_, from, err := f.Observer.ObserveRestore(t.Context(), getCluster(t, f.cluster), r)
	if err != nil {
		t.Fatal(err)
	}
	wantJobArgs(t, builders.VerificationJob(r, *from, builders.JobInputs{}), pinned...)
	c := f.settle(t, f.cluster)
	removeJob(t, getAs[batchv1.Job](t, key))
	_, from, err = f.Observer.ObserveRestore(t.Context(), c, r)
	if err != nil {
		t.Fatal(err)
	}
	wantJobArgs(t, builders.SendJob(c, r, *from, nil, builders.JobInputs{}), pinned...)

	c.Status.Record.Restore.CompletionTime = new(metav1.Now())
	updateStatus(t, c)
	if f.wantRestoreCondition(r, "Complete", "up to "+reachedTime+", revision 90"); r.Status.Reached == nil || r.Status.Reached.Revision != 90 {
		t.Errorf("the status is %+v", r.Status)
	}
}

// TestDryRunOfSelectedState verifies that the plugin's selection saves the dry run its Job, and has no effect on the real restore.
func TestDryRunOfSelectedState(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	for _, a := range f.agents {
		a.UpdateReport(func(r *memberapi.Report) { r.Etcd.Revision = 100 })
	}

	r := &v1alpha1.EtcdRestore{Namespace: f.cluster.Namespace, Name: "back", Spec: v1alpha1.EtcdRestoreSpec{
		ClusterName: "demo", Source: v1alpha1.RestoreSourceBackup, ReplacesClusterID: clusterID.String(), DryRun: true,
		Backup: &v1alpha1.BackupSelector{StoreName: f.createStore(mainStore, "volume://backups").Name, Revision: 70},
	}}
	selected := backupformat.SelectedState{Base: "prod/demo/base.u1", Timeline: clusterID, Point: *mergedResult(70, "").Fetch.Point}
	r.Annotations = map[string]string{backupformat.AnnotationSelectedState: selected.Encode()}
	create(t, r)
	for _, want := range []string{"archive up to " + reachedTime + " (revision 70)", "lost: 30 revisions"} {
		f.wantRestoreCondition(r, "DryRun", want)
	}

	r.Spec.DryRun = false
	update(t, r)
	c := f.settle(t, f.cluster)
	request := backuppod.RequestOf(getAs[batchv1.Job](t, keyIn(f.cluster, builders.VerificationJobName(r.Name))))
	if c.Status.Record.Restore != nil || request.Selection.IsNamed() {
		t.Errorf("the restore has the record %+v, and verifies %+v", c.Status.Record.Restore, request.Selection)
	}
}

// TestRestoreAfterStoreChanged verifies that neither a dry run nor a verification counts for another store, so that no member stops
// for a backup that is not there.
func TestRestoreAfterStoreChanged(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	r := &v1alpha1.EtcdRestore{Namespace: f.cluster.Namespace, Name: "back", Spec: v1alpha1.EtcdRestoreSpec{
		ClusterName: "demo", Source: v1alpha1.RestoreSourceBackup, ReplacesClusterID: clusterID.String(), DryRun: true,
		Backup: &v1alpha1.BackupSelector{StoreName: f.createStore(mainStore, "volume://backups/first").Name},
	}}
	create(t, r)
	preview := keyIn(f.cluster, builders.PreviewJobName(r.Name))
	for _, revision := range []int64{70, 60} {
		f.wantRestoreCondition(r, "VerifyingBackup", "Selecting the backup")
		f.wantRestoreCondition(r, "VerifyingBackup", "Selecting the backup") // The former Job is deleted first.
		finishJob(t, preview, true, mergedResult(revision, "earlier"))
		f.wantRestoreCondition(r, "DryRun", fmt.Sprintf("(revision %d)", revision))
		f.recreateStore(fmt.Sprint("volume://backups/", revision))
	}

	r.Spec.DryRun = false
	update(t, r)
	for _, name := range []string{builders.VerificationJobName(r.Name), builders.SecondVerificationJobName(r.Name)} {
		f.settle(t, f.cluster)
		finishJob(t, keyIn(f.cluster, name), true, mergedResult(90, restoredSHA256))
		f.recreateStore("volume://backups/" + name)
		if record := f.settle(t, f.cluster).Status.Record.Restore; record != nil {
			t.Fatalf("after Job %s, the restore has begun: %+v", name, record)
		}
	}
	f.wantRestoreCondition(r, "RestoreFailed", "have changed since it was verified")
}

// TestDryRunMissesTarget verifies that a dry run shows if it cannot reach the requested moment.
func TestDryRunMissesTarget(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	preview := func(name string, source v1alpha1.BackupSelector, arg string, result backupformat.Result) *v1alpha1.EtcdRestore {
		r := &v1alpha1.EtcdRestore{Namespace: f.cluster.Namespace, Name: name}
		source.StoreName = f.createStore(name, "volume://backups").Name
		r.Spec = v1alpha1.EtcdRestoreSpec{ClusterName: "demo", Source: v1alpha1.RestoreSourceBackup, DryRun: true, Backup: &source}
		create(t, r)
		f.wantRestoreCondition(r, "VerifyingBackup", "")
		key := keyIn(f.cluster, builders.PreviewJobName(name))
		wantJobArgs(t, getAs[batchv1.Job](t, key), arg)
		finishJob(t, key, result.Reason == "", result)
		return r
	}
	refusal, onlyBackup := backupformat.Result{Reason: backupformat.NotArchived, Message: "the nearest is 90"}, mergedResult(0, "abc")
	onlyBackup.Fetch.Point = nil
	f.wantRestoreCondition(preview("gap", v1alpha1.BackupSelector{Revision: 95}, `"revision":95`, refusal), "DryRunBlocked", refusal.Message)
	f.wantRestoreCondition(preview("old", v1alpha1.BackupSelector{At: reachedTime}, `"at":"`+reachedTime, onlyBackup), "DryRun", "revision 42; no archive has")
}

// TestBootstrapFromGrowingArchive verifies that no cluster forms while its volumes have different merges, and that the status
// names the merge that all of them finally have.
func TestBootstrapFromGrowingArchive(t *testing.T) {
	t.Parallel()
	c := createCluster(t, func(c *v1alpha1.EtcdCluster) {
		c.Spec.Replicas, c.Spec.Bootstrap = 3, &v1alpha1.Bootstrap{Restore: &v1alpha1.BackupSelector{StoreName: mainStore}}
	})
	f := &clusterFixture{t: t, testOperator: newTestOperator("system/a"), cluster: c}
	f.createStore(mainStore, "volume://backups")
	f.settle(t, c)
	for n := range 3 {
		f.addPVC(n, nil)
		f.addPod(n, simcluster.WaitingReport(f.memberName(n), "vol-"+string(f.memberName(n))))
		f.agents[n].UpdateReport(setSnapshotStaged)
	}
	f.settle(t, c)
	key, earlier := keyIn(c, builders.SendJobName(c)), strings.Repeat("e", 64)
	job := getAs[batchv1.Job](t, key)
	f.agents[0].UpdateReport(func(r *memberapi.Report) { r.Snapshot.SHA256 = earlier })
	finishJob(t, key, true, mergedResult(70, earlier))
	if b := f.settle(t, c).Status.Record.Bootstrap; b != nil {
		t.Fatalf("a bootstrap from different snapshots was authorized: %+v", b)
	}
	removeJob(t, job)
	f.settle(t, c)
	f.agents[0].UpdateReport(setSnapshotStaged)
	finishJob(t, key, true, mergedResult(90, restoredSHA256))
	for i := 0; i < 3 && getCluster(t, c).Status.Record.Bootstrap == nil; i++ {
		f.reconcile(t, c)
	}
	b := getCluster(t, c).Status.Record.Bootstrap
	if b == nil || b.Restore.SHA256 != restoredSHA256 || b.Restore.Reached == nil || b.Restore.Reached.Revision != 90 {
		t.Errorf("status.record.bootstrap is %+v", b)
	}
}
