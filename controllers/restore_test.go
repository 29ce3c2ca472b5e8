//go:build envtest

package controllers

import (
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member/memberapi"
	builders "github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/simcluster"
)

const restoredSHA256 = "5aa2565aa2565aa2565aa2565aa2565aa2565aa2565aa2565aa2565aa2565aa2"

// TestBootstrapFromBackup verifies that a new cluster waits for its backup, and that one Job sends the snapshot to the
// empty volumes. The bootstrap is authorized only when all volumes have the snapshot.
func TestBootstrapFromBackup(t *testing.T) {
	t.Parallel()
	c := createCluster(t, func(c *v1alpha1.EtcdCluster) {
		c.Spec.Replicas = 3
		c.Spec.Bootstrap = &v1alpha1.Bootstrap{Restore: &v1alpha1.BackupSelector{BackupName: "nightly"}}
	})
	f := &clusterFixture{t: t, testOperator: newTestOperator("system/a"), cluster: c}
	f.settle(t, c)
	for n := range 3 {
		f.addPVC(n, nil)
		f.addPod(n, simcluster.WaitingReport(f.memberName(n), "vol-"+string(f.memberName(n))))
	}
	f.wantStalled("BackupMissing", `no EtcdBackup "nightly"`)

	b := &v1alpha1.EtcdBackup{Namespace: c.Namespace, Name: "nightly"}
	b.Spec.ClusterName, b.Spec.StoreName = "old", f.createStore(mainStore, "volume://backups").Name
	create(t, b)
	conditions := f.settle(t, c).Status.Conditions
	wantCondition(t, conditions, v1alpha1.ConditionReady, metav1.ConditionFalse, "BackupMissing", "not complete")
	wantCondition(t, conditions, v1alpha1.ConditionStalled, metav1.ConditionFalse, "BackupMissing", "")
	meta.SetStatusCondition(&b.Status.Conditions, metav1.Condition{Type: v1alpha1.ConditionComplete, Status: metav1.ConditionTrue, Reason: "Complete"})
	updateStatus(t, b)
	f.settle(t, c)
	key := keyIn(c, builders.SendJobName(c))
	job := getAs[batchv1.Job](t, key)
	args := strings.Join(job.Spec.Template.Spec.Containers[0].Args, " ")
	for _, want := range []string{`"name":"` + c.Namespace + "/old/nightly", `:"vol-demo-0",`, `:"vol-demo-2"}`, `"control":`} {
		if !strings.Contains(args, want) {
			t.Errorf("the Job has the arguments %s, which lack %s", args, want)
		}
	}
	finishJob(t, key, false, backupformat.Result{Reason: backupformat.WrongKey, Message: "the key does not open it"})
	f.wantStalled("RestoreFailed", "the key does not open it", "delete job.batch "+job.Name)
	removeJob(t, job)
	f.settle(t, c)
	get(t, key, job)

	result := backupformat.Result{Fetch: backupformat.FetchResult{
		Plain: &backupformat.Content{Size: 1, SHA256: restoredSHA256}, Manifest: &backupformat.Manifest{EtcdVersion: "3.7.3"},
	}}
	result.Fetch.Manifest.Timeline = timeline.Origin{}.Begin(0xb1, 0)
	for n, a := range f.agents {
		if n > 0 {
			a.UpdateReport(setSnapshotStaged)
		}
	}
	// The Job reports success, but one volume lacks the snapshot, so the Job must run again.
	firstJobUID := job.UID
	finishJob(t, key, true, result)
	f.reconcile(t, c)
	f.settle(t, c)
	if err := apiServer.Get(t.Context(), key, job); err == nil && job.UID == firstJobUID && job.DeletionTimestamp == nil {
		t.Error("the Job was not replaced, although the snapshot is missing from a volume")
	}
	if bootstrap := getCluster(t, c).Status.Record.Bootstrap; bootstrap != nil {
		t.Fatalf("the bootstrap was authorized without the snapshot: %+v", bootstrap)
	}
	removeJob(t, job)
	f.settle(t, c)
	f.agents[0].UpdateReport(setSnapshotStaged)
	finishJob(t, key, true, result)
	for range 3 {
		if getCluster(t, c).Status.Record.Bootstrap == nil {
			f.reconcile(t, c)
		}
	}
	if bootstrap := getCluster(t, c).Status.Record.Bootstrap; bootstrap == nil || bootstrap.Restore == nil ||
		bootstrap.Restore.SHA256 != restoredSHA256 || bootstrap.Origin.MinRevision < timeline.MinRevision(c.CreationTimestamp.Time, 0) ||
		bootstrap.Origin.Parent == nil || bootstrap.Origin.Parent.ID != "b1" || bootstrap.Origin.Request.UID != string(c.UID) {
		t.Errorf("status.record.bootstrap is %+v", bootstrap)
	}
}

// TestRestoreFromAStoreWithAnIdentity verifies that the spec can set the ServiceAccount of the restore Job, but only
// one that permits this by annotation. After the loss of a Kubernetes cluster, no EtcdBackup provides the Job's settings.
func TestRestoreFromAStoreWithAnIdentity(t *testing.T) {
	t.Parallel()
	c := createCluster(t, func(c *v1alpha1.EtcdCluster) {
		c.Spec.Replicas = 1
		c.Spec.Bootstrap = &v1alpha1.Bootstrap{Restore: &v1alpha1.BackupSelector{StoreName: mainStore}}
		c.Spec.Jobs.ServiceAccountName = "cloud"
	})
	account := &corev1.ServiceAccount{Namespace: c.Namespace, Name: "cloud"}
	create(t, account)
	f := &clusterFixture{t: t, testOperator: newTestOperator("system/a"), cluster: c}
	f.settle(t, c)
	f.addPVC(0, nil)
	f.addPod(0, simcluster.WaitingReport(f.memberName(0), "vol-demo-0"))
	f.createStore(mainStore, bucketURL)
	f.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.SecretName = "" })
	f.wantStalled("SecretInvalid", `ServiceAccount "cloud" does not allow`)
	key := keyIn(c, builders.SendJobName(c))
	wantNotFound[batchv1.Job](t, key)

	account.Annotations = map[string]string{v1alpha1.AnnotationBackups: "true"}
	update(t, account)
	f.settle(t, c)
	if got := getAs[batchv1.Job](t, key).Spec.Template.Spec.ServiceAccountName; got != account.Name {
		t.Errorf("the Job runs as %q", got)
	}
}

// setSnapshotStaged makes an agent report that the snapshot is stored on its volume.
func setSnapshotStaged(r *memberapi.Report) {
	r.Snapshot = &memberapi.Snapshot{State: memberapi.SnapshotStaged, SHA256: restoredSHA256, Size: 1, Received: 1}
}

// removeJob deletes a Job and its pods, because envtest has no garbage collector.
func removeJob(t *testing.T, job *batchv1.Job) {
	t.Helper()
	if err := apiServer.Delete(t.Context(), job, client.PropagationPolicy(metav1.DeletePropagationBackground)); err != nil && !apierrors.IsNotFound(err) {
		t.Fatal(err)
	}
	pods := &corev1.PodList{}
	listInto(t, pods, client.InNamespace(job.Namespace), client.MatchingLabels{batchv1.JobNameLabel: job.Name})
	for i := range pods.Items {
		if err := apiServer.Delete(t.Context(), &pods.Items[i], client.GracePeriodSeconds(0)); client.IgnoreNotFound(err) != nil {
			t.Fatal(err)
		}
	}
}
