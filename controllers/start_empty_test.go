//go:build envtest

package controllers

import (
	"slices"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/cure"
)

// newLookAlikeFixture returns a new cluster whose Job has found no backup of it, but backups with its name in these namespaces.
func newLookAlikeFixture(t *testing.T, policy v1alpha1.NoBackupPolicy, namespaces ...string) (*clusterFixture, client.ObjectKey) {
	t.Helper()
	f := newBootstrapFixture(t)
	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Bootstrap.IfNoBackup = policy })
	f.createStore(mainStore, "volume://backups")
	f.collectEvents()

	key := keyIn(f.cluster, resource.SendJobName(f.cluster))
	if request := backuppod.RequestOf(getAs[batchv1.Job](t, key)); !request.Send.FindLookAlikes {
		t.Fatalf("the Job has the request %s", request.Encode())
	}
	result := backupformat.Result{Fetch: backupformat.FetchResult{StoreEmpty: true}}
	for _, namespace := range namespaces {
		lookAlike := backupformat.LookAlike{Namespace: namespace, Cluster: "demo", LastBackup: time.Now()}
		result.Fetch.LookAlikes.Accepted = append(result.Fetch.LookAlikes.Accepted, lookAlike)
	}
	finishJob(t, key, true, result)
	return f, key
}

// wantEmptyStart checks that the cluster begins without a backup, and returns the Event of this type that says so.
func (f *clusterFixture) wantEmptyStart(eventType string) string {
	f.t.Helper()
	f.reconcile(f.t, f.cluster)
	if record := getCluster(f.t, f.cluster).Status.Record.Bootstrap; record == nil || record.Restore != nil {
		f.t.Fatalf("status.record.bootstrap is %+v", record)
	}

	var recorded []string
	for queue := f.Recorder.(*events.FakeRecorder).Events; len(queue) > 0; {
		recorded = append(recorded, <-queue)
	}
	i := slices.IndexFunc(recorded, func(e string) bool { return strings.HasPrefix(e, eventType+" Forming") })
	if i < 0 {
		f.t.Fatalf("no such Event among %q", recorded)
	}
	return recorded[i]
}

// TestEmptyStartBesideOrphans verifies that orphans stop an empty start until the user gives them up.
func TestEmptyStartBesideOrphans(t *testing.T) {
	t.Parallel()
	tenant := createCluster(t, nil).Namespace
	f, key := newLookAlikeFixture(t, v1alpha1.NoBackupStartEmpty, "lost", tenant)

	f.wantStalled("OrphanedBackupsFound", "lost/demo")
	m := f.readMessage(v1alpha1.ConditionStalled)
	if getCluster(t, f.cluster).Status.Record.Bootstrap != nil || m.Advice[0].Name != advice.RecoverOrphans.Name || strings.Contains(m.String(), tenant) {
		t.Fatalf("the cluster has started, or has the wrong message: %s", m)
	}

	startEmpty := cure.Follow(t, advice.StartEmpty).Reached(m)
	runCommand(t, startEmpty.Command())
	f.settle(t, f.cluster)
	if request := backuppod.RequestOf(getAs[batchv1.Job](t, key)); request.Send.FindLookAlikes || !request.Send.AllowEmpty {
		t.Fatalf("the Job has the request %s", request.Encode())
	}
	finishJob(t, key, true, backupformat.Result{Fetch: backupformat.FetchResult{StoreEmpty: true}})
	f.wantEmptyStart(corev1.EventTypeNormal)
	startEmpty.Cured("")
}

// TestConsentNamesTheObject verifies that only the UID of this very EtcdCluster allows an empty start, and only on a new answer of the store.
func TestConsentNamesTheObject(t *testing.T) {
	t.Parallel()
	f, key := newLookAlikeFixture(t, "")
	f.wantStalled("NoBackupFound", "volume://backups/"+f.cluster.Namespace+"/demo")
	answered := getAs[batchv1.Job](t, key)

	for _, copied := range []string{string(createCluster(t, nil).UID), "true", ""} {
		f.updateCluster(func(c *v1alpha1.EtcdCluster) {
			c.Annotations = map[string]string{v1alpha1.AnnotationStartEmpty: copied}
		})
		f.wantStalled("NoBackupFound", "does not name the UID")
	}

	m := f.readMessage(v1alpha1.ConditionStalled)
	if m.Advice[0].Name != advice.CorrectStoreURL.Name || m.Advice[1].Name != advice.StartEmpty.Name {
		t.Fatalf("the message is: %s", m)
	}
	runCommand(t, m.Advice[1].Command)
	if record := f.settle(t, f.cluster).Status.Record.Bootstrap; record != nil || getAs[batchv1.Job](t, key).UID == answered.UID {
		t.Fatalf("the store is not asked again; status.record.bootstrap is %+v", record)
	}
	finishJob(t, key, true, backupformat.Result{Fetch: backupformat.FetchResult{StoreEmpty: true}})
	f.wantEmptyStart(corev1.EventTypeNormal)
}

// TestMistypedNameFindsSibling verifies that the first advice selects the backups of a cluster that has vanished from the same namespace,
// and never those of one that exists.
func TestMistypedNameFindsSibling(t *testing.T) {
	t.Parallel()
	f, key := newLookAlikeFixture(t, "")
	create(t, &v1alpha1.EtcdCluster{Namespace: f.cluster.Namespace, Name: "running", Spec: f.cluster.Spec})
	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Bootstrap.Restore.StoreName = mainStore }) // This replaces the Job.
	f.settle(t, f.cluster)

	siblings := backupformat.LookAlikes{Siblings: []string{"running", "production"}}
	finishJob(t, key, true, backupformat.Result{Fetch: backupformat.FetchResult{StoreEmpty: true, LookAlikes: siblings}})
	f.wantStalled("NoBackupFound", "does not exist: "+f.cluster.Namespace+"/production.")

	runCommand(t, f.readMessage(v1alpha1.ConditionStalled).Advice[0].Command)
	f.settle(t, f.cluster)
	if request := backuppod.RequestOf(getAs[batchv1.Job](t, key)); request.Selection.Cluster != "production" {
		t.Errorf("the next Job has the request %s", request.Encode())
	}
}

// TestRecoveryNamesOrphan verifies that a manifest without ifNoBackup gets the command for the former namespace first.
func TestRecoveryNamesOrphan(t *testing.T) {
	t.Parallel()
	tenant := createCluster(t, nil).Namespace
	f, key := newLookAlikeFixture(t, "", "lost", tenant)

	f.wantStalled("OrphanedBackupsFound", "lost/demo")
	m := f.readMessage(v1alpha1.ConditionStalled)
	if m.Advice[0].Name != advice.RecoverOrphans.Name || strings.Contains(m.String(), tenant) {
		t.Fatalf("the message is: %s", m)
	}
	runCommand(t, m.Advice[0].Command)
	f.settle(t, f.cluster)
	if request := backuppod.RequestOf(getAs[batchv1.Job](t, key)); request.Selection.Namespace != "lost" {
		t.Errorf("the next Job has the request %s", request.Encode())
	}
}

// TestEmptyStartNamesNoTenant verifies that the backups of a running cluster give only a Warning without its namespace.
func TestEmptyStartNamesNoTenant(t *testing.T) {
	t.Parallel()
	tenant := createCluster(t, nil).Namespace
	f, _ := newLookAlikeFixture(t, v1alpha1.NoBackupStartEmpty, tenant)

	warning := f.wantEmptyStart(corev1.EventTypeWarning)
	if !strings.Contains(warning, "with this name in other namespaces") || strings.Contains(warning, tenant) {
		t.Errorf("the Event is %q", warning)
	}
}
