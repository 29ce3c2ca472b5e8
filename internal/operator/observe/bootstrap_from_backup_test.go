package observe

import (
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestOriginUnchecked: who restores what anybody may have put into the store is told so for good, be it
// into a new cluster or in place.
func TestOriginUnchecked(t *testing.T) {
	store := &v1alpha1.BackupStore{URL: "volume://backups"}
	for _, c := range []struct {
		name      string
		from      v1alpha1.RestoreSource
		unchecked bool
	}{
		{"an EtcdBackup, which knows the SHA-256", v1alpha1.RestoreSource{BackupName: "nightly"}, false},
		{"the newest in a store", v1alpha1.RestoreSource{Store: store}, true},
		{"an encrypted one: anybody can encrypt", v1alpha1.RestoreSource{Store: store, Encryption: &v1alpha1.BackupEncryption{SecretName: "keys"}}, true},
		{"a file", v1alpha1.RestoreSource{Store: store, File: "db"}, true},
		{"a signed one", v1alpha1.RestoreSource{Store: store, PublicKey: "key"}, false},
	} {
		began := cluster(recordFormed, func(cl *v1alpha1.EtcdCluster) {
			cl.Spec.Bootstrap = &v1alpha1.Bootstrap{Restore: &c.from}
		})
		if got := desired(began, now).OriginUnchecked; got != c.unchecked {
			t.Errorf("a cluster that began with %s: unchecked is %t", c.name, got)
		}
		began.Status.Epoch = 2
		if desired(began, now).OriginUnchecked {
			t.Errorf("a cluster that began with %s says so of the data that came in its place", c.name)
		}

		request, _ := requested(t, cluster(recordFormed), restoreOf(c.from))
		seen := state.Observation{RestoreRequest: request, Record: state.Record{Restore: &state.RestoreRecord{UID: "u1", Completed: true}}}
		said := plan.RestoreStatusOf(state.Desired{}, seen, plan.Decision{})
		if !said.Complete || strings.Contains(said.Message, "was not checked") != c.unchecked {
			t.Errorf("restored from %s: %+v", c.name, said)
		}
	}
}

// TestBackupGoneDuringRestore: a stopped cluster makes no backup, so the restore that stopped it must not wait for one.
func TestBackupGoneDuringRestore(t *testing.T) {
	r := restoreOf(v1alpha1.RestoreSource{BackupName: "nightly"})
	again := &v1alpha1.EtcdBackup{}
	again.Namespace, again.Name = "prod", "nightly"
	account := &corev1.ServiceAccount{}
	account.Namespace, account.Name = "prod", "default"
	account.Annotations = map[string]string{"etcd.quorate.dev/backups": "true"}
	again.Spec.Store.URL = "s3://b"
	stopped := cluster(func(c *v1alpha1.EtcdCluster) { c.Status.Restore = &v1alpha1.RestoreRecord{UID: "u1"} })
	for name, c := range map[string]struct {
		objects []client.Object
		cluster *v1alpha1.EtcdCluster
		passing bool
		says    string
	}{
		"applied again before the restore begins": {[]client.Object{again, account}, cluster(recordFormed), true, "once it is"},
		"applied again after it has begun":        {[]client.Object{again, account}, stopped, false, "was deleted after the restore had begun"},
		"deleted after it has begun":              {nil, stopped, false, "was deleted after the restore had begun"},
	} {
		request, _ := requested(t, c.cluster, r, c.objects...)
		if m := request.BackupSource.Missing; m == nil || m.Transient != c.passing || !strings.Contains(m.Message, c.says) {
			t.Errorf("%s: %+v", name, m)
		}
	}
}

func restoreOf(from v1alpha1.RestoreSource) *v1alpha1.EtcdRestore {
	r := &v1alpha1.EtcdRestore{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "back", UID: "u1"}}
	r.Spec.ClusterName, r.Spec.Source, r.Spec.Backup = "demo", v1alpha1.RestoreFromBackup, &from
	return r
}

// nightly is a complete EtcdBackup, and its manifest.
func nightly(uid types.UID, sha256 string) (*v1alpha1.EtcdBackup, backupformat.Manifest) {
	b := &v1alpha1.EtcdBackup{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "nightly", UID: uid}}
	b.Spec.ClusterName, b.Spec.Store.URL = "demo", "volume://backups"
	b.Status.SHA256, b.Status.EtcdVersion, b.Status.Revision = sha256, "3.7.3", 42
	b.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionComplete, Status: metav1.ConditionTrue}}
	return b, backupformat.Manifest{Name: resource.BackupName(b), EtcdVersion: "3.7.3", Revision: 42, Plain: backupformat.Content{Size: 1, SHA256: sha256}}
}

// hasRead is a Job of a restore that has read a backup through, and its pod.
func hasRead(r *v1alpha1.EtcdRestore, name string, m backupformat.Manifest) []client.Object {
	job := &batchv1.Job{ObjectMeta: ofSave(name, r, "EtcdRestore")}
	job.UID = types.UID(name)
	job.Status.Conditions = []batchv1.JobCondition{{Type: batchv1.JobComplete, Status: corev1.ConditionTrue}}
	pod := &corev1.Pod{ObjectMeta: ofSave(name, job, "Job")}
	pod.Labels[batchv1.JobNameLabel] = name
	told := backupformat.Result{Manifest: &m, Plain: &m.Plain}.Encode()
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: string(told)}}}}
	return []client.Object{job, pod}
}

func requested(t *testing.T, c *v1alpha1.EtcdCluster, r *v1alpha1.EtcdRestore, objects ...client.Object) (*state.RestoreRequest, *resource.RestoreFrom) {
	t.Helper()
	request, from, err := observer(nil, objects...).Request(t.Context(), c, r)
	must(t, err)
	return request, from
}

// TestRestoreTakesOnlyWhatItVerified: the EtcdBackup is deleted after its proof, applied again, and complete again.
func TestRestoreTakesOnlyWhatItVerified(t *testing.T) {
	r := restoreOf(v1alpha1.RestoreSource{BackupName: "nightly"})
	first, verified := nightly("b1", "aaa")
	proof := hasRead(r, resource.VerificationJobName(r.Name), verified)
	stopped := cluster(func(c *v1alpha1.EtcdCluster) {
		c.Status.Restore = &v1alpha1.RestoreRecord{UID: "u1", Backup: verified.Name, SHA256: "aaa"}
	})
	for _, c := range []*v1alpha1.EtcdCluster{cluster(recordFormed), stopped} {
		if got, from := requested(t, c, r, append(proof, first)...); got.Verification.State != state.JobSucceeded || got.BackupSource.Missing != nil || from.Name != verified.Name {
			t.Errorf("the same EtcdBackup: %+v from %+v", got, from)
		}
	}
	for _, sha256 := range []string{"bbb", "aaa"} { // the same data in another place is not verified either
		again, _ := nightly("b2", sha256)
		if got, _ := requested(t, cluster(recordFormed), r, append(proof, again)...); got.Verification.State != state.JobFailed || !strings.Contains(got.Verification.Failure, "applied again") {
			t.Errorf("before the restore begins: %+v", got.Verification)
		}
		if got, from := requested(t, stopped, r, again); from != nil || got.BackupSource.Missing == nil || !strings.Contains(got.BackupSource.Missing.Message, "was deleted after the restore had begun") {
			t.Errorf("after it has begun: %+v from %+v", got.BackupSource, from)
		}
	}
}

// TestRestoreFromAStoreTakesNoOther: whatever becomes of the backup that was verified, the Job asks for that one.
func TestRestoreFromAStoreTakesNoOther(t *testing.T) {
	r := restoreOf(v1alpha1.RestoreSource{Store: &v1alpha1.BackupStore{URL: "volume://backups"}, ClusterNamespace: "other"})
	stopped := cluster(func(c *v1alpha1.EtcdCluster) {
		c.Status.Restore = &v1alpha1.RestoreRecord{UID: "u1", Backup: "other/demo/nightly", SHA256: "aaa"}
	})
	if _, from := requested(t, stopped, r); from.Name != "other/demo/nightly" || from.SHA256 != "aaa" {
		t.Errorf("it restores %+v", from)
	}
}

// TestRestoreByNameBelievesItsEtcdBackup: no signature is checked there, and whoever can write to the store can
// change the manifest. Another version would pass the check before members stop; a higher revision would lower the bump.
func TestRestoreByNameBelievesItsEtcdBackup(t *testing.T) {
	r := restoreOf(v1alpha1.RestoreSource{BackupName: "nightly"})
	b, m := nightly("b1", "aaa")
	m.EtcdVersion, m.Revision = "3.5.1", 1<<40
	objects := append(hasRead(r, resource.VerificationJobName(r.Name), m), hasRead(r, resource.SendJobName(r), m)...)
	got, _ := requested(t, cluster(recordFormed), r, append(objects, b)...)
	if p, o := got.Verification, got.BackupSource; p.Version != "3.7.3" || p.Revision != 42 || o.Version != "3.7.3" || o.Revision != 42 {
		t.Errorf("it believes %+v and %+v", p, o)
	}
}
