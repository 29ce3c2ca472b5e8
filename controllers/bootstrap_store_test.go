//go:build envtest

package controllers

import (
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	builders "github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/simcluster"
	"github.com/quorate/quorate/test/tier"
)

func setBootstrapStore(c *v1alpha1.EtcdCluster) {
	setStore(c)
	c.Spec.Bootstrap = &v1alpha1.Bootstrap{IfNoBackup: v1alpha1.NoBackupStartEmpty, Restore: &v1alpha1.BackupSelector{}}
}

// newBootstrapFixture returns a cluster whose member waits for the newest backup in a store that does not exist yet.
func newBootstrapFixture(t *testing.T) *clusterFixture {
	t.Helper()
	c := createCluster(t, func(c *v1alpha1.EtcdCluster) { c.Spec.Replicas = 1; setBootstrapStore(c) })
	f := &clusterFixture{t: t, testOperator: newTestOperator("system/a"), cluster: c}
	f.settle(t, c)
	f.addPVC(0, nil)
	f.addPod(0, simcluster.WaitingReport(f.memberName(0), "vol-demo-0"))
	return f
}

// TestBootstrapWithCorrectedStore verifies that a missing store never counts as empty, and that a corrected store or Secret replaces a failed Job.
func TestBootstrapWithCorrectedStore(t *testing.T) {
	t.Parallel()
	f := newBootstrapFixture(t)
	key := keyIn(f.cluster, builders.SendJobName(f.cluster))
	f.wantStalled("StoreNotFound", `no EtcdBackupStore "main"`)
	wantNotFound[batchv1.Job](t, key)
	f.createStore(mainStore, bucketURL)
	f.createStoreSecret()
	f.settle(t, f.cluster)
	for name, correct := range map[string]func(){
		"store": func() { f.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.Region = "eu-central-1" }) },
		"Secret": func() { // The operator's cached copy has not expired.
			secret := getAs[corev1.Secret](t, keyIn(f.cluster, "s3"))
			secret.StringData = map[string]string{"secret-access-key": "corrected"}
			update(t, secret)
		},
	} {
		failed := getAs[batchv1.Job](t, key)
		finishJob(t, key, false, badCredentials)
		f.wantStalled("RestoreFailed", badCredentials.Message)
		correct()
		if f.settle(t, f.cluster); getAs[batchv1.Job](t, key).UID == failed.UID {
			t.Fatalf("the corrected %s has not replaced the Job", name)
		}
	}
	finishJob(t, key, true, backupformat.Result{Fetch: backupformat.FetchResult{StoreEmpty: true}})
	remove(t, f.getStore())
	f.wantStalled("StoreNotFound")
	if record := getCluster(t, f.cluster).Status.Record.Bootstrap; record != nil {
		t.Errorf("the cluster starts without its store: %+v", record)
	}
}

// TestBootstrapFromStore verifies that the Job is replaced after an outage and for a corrected spec, and that only an
// answer for the current spec decides how the cluster starts.
func TestBootstrapFromStore(t *testing.T) {
	tier.Declare(t, 14*tier.Seconds, tier.MainPath)
	t.Parallel()
	for name, answer := range map[string]backupformat.Result{
		"first day": {Fetch: backupformat.FetchResult{StoreEmpty: true}},
		"disaster": {Fetch: backupformat.FetchResult{
			Plain: &backupformat.Content{Size: 1, SHA256: restoredSHA256}, Manifest: &backupformat.Manifest{EtcdVersion: "3.7.3"},
		}},
	} {
		t.Run(name, func(t *testing.T) {
			f := newBootstrapFixture(t)
			f.createStore(mainStore, "volume://backups")
			c := f.cluster
			key, job := keyIn(c, builders.SendJobName(c)), &batchv1.Job{}
			wantNewJob := func(arg string) {
				t.Helper()
				previous, record := job.UID, f.settle(t, c).Status.Record.Bootstrap
				job = getAs[batchv1.Job](t, key)
				if args := job.Spec.Template.Spec.Containers[0].Args; record != nil || job.UID == previous || !strings.Contains(args[0], arg) {
					t.Fatalf("want a new Job with %s; replaced: %t, arguments %q, bootstrap %+v", arg, job.UID != previous, args, record)
				}
			}
			wantNewJob(`"allowEmpty":true`)
			finishJob(t, key, false, backupformat.Result{Reason: backupformat.Unreachable, Message: "no answer"})
			wantNewJob(`"newCluster":"` + c.Namespace + `/demo"`)

			finishJob(t, key, false, backupformat.Result{Reason: backupformat.CompetingTimelines, Message: "2 timelines compete"})
			f.wantStalled("RestoreFailed", "2 timelines compete")
			f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Bootstrap.Restore.Exclude = []string{"b1"} })
			wantNewJob(`"exclude":["b1"]`)

			f.agents[0].UpdateReport(setSnapshotStaged)
			finishJob(t, key, true, answer)
			f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Bootstrap.Restore.ClusterName = "old" })
			wantNewJob(`"cluster":"old"`)

			finishJob(t, key, true, answer)
			f.reconcile(t, c)
			if record := getCluster(t, c).Status.Record.Bootstrap; record == nil || (record.Restore == nil) != answer.Fetch.StoreEmpty ||
				record.Restore != nil && !record.Restore.OriginUnchecked {
				t.Errorf("status.record.bootstrap is %+v", record)
			}
		})
	}
}

// TestBootstrapOfFormedCluster verifies that adding and removing spec.bootstrap writes nothing but the status.
func TestBootstrapOfFormedCluster(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	f.settle(t, f.cluster)
	apply := func(change func(*v1alpha1.EtcdCluster), message string) {
		t.Helper()
		before := f.writes.Load()
		f.updateCluster(change)
		wantCondition(t, f.settle(t, f.cluster).Status.Conditions, v1alpha1.ConditionReady, metav1.ConditionTrue, "Steady", message)
		if writes := f.writes.Load() - before; writes != 1 {
			t.Errorf("%d writes, want one to the status", writes)
		}
	}
	apply(setBootstrapStore, "")
	apply(func(c *v1alpha1.EtcdCluster) { c.Spec.Bootstrap.Restore.ClusterName = "other" }, "the data that its PVCs already had")
	apply(func(c *v1alpha1.EtcdCluster) { c.Spec.Bootstrap = nil }, "")
}
