package observe

import (
	"strings"
	"testing"

	"filippo.io/age"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestOriginUnchecked verifies that the status keeps warning about a backup of unauthenticated origin that was
// restored in place. spec.bootstrap alone causes no warning.
func TestOriginUnchecked(t *testing.T) {
	encrypted, signed := newStore("volume://backups", ""), newStore("volume://backups", "")
	encrypted.Name, encrypted.Spec.Encryption = "encrypted", &v1alpha1.BackupEncryption{SecretName: "keys"}
	signed.Name, signed.Spec.Signing = "signed", &v1alpha1.BackupSigning{SecretName: "keys"}
	for _, c := range []struct {
		name      string
		from      v1alpha1.BackupSelector
		unchecked bool
	}{
		{"an EtcdBackup, which knows the SHA-256", v1alpha1.BackupSelector{BackupName: "nightly"}, false},
		{"the newest in a store", v1alpha1.BackupSelector{}, true},
		{"an encrypted one: anybody can encrypt", v1alpha1.BackupSelector{StoreName: "encrypted"}, true},
		{"a file", v1alpha1.BackupSelector{File: "db"}, true},
		{"a signed one", v1alpha1.BackupSelector{StoreName: "signed"}, false},
		{"one with consent", v1alpha1.BackupSelector{StoreName: "signed", StoredName: "a.b", AllowUnprotected: true}, true},
	} {
		restored := newCluster(setFormed, func(cl *v1alpha1.EtcdCluster) {
			cl.Spec.Bootstrap = &v1alpha1.Bootstrap{Restore: &c.from}
		})
		if buildDesired(restored, now).OriginUnchecked {
			t.Errorf("a formed cluster warns about %s, which it never restored", c.name)
		}

		request, _ := mustObserveRestore(t, newCluster(setFormed), newTestRestore(c.from), encrypted, signed)
		obs := state.Observation{RestoreRequest: request, Record: state.Record{Restore: &state.RestoreRecord{UID: "u1", Completed: true}}}
		status := plan.RestoreStatusOf(state.Desired{}, obs, decision.Decision{})
		if !status.Complete || strings.Contains(status.Message.String(), "was not checked") != c.unchecked {
			t.Errorf("restored from %s: %+v", c.name, status)
		}
	}
}

// TestRestoreJobSettings verifies that a bootstrap uses spec.bootstrap.job, and an EtcdRestore its own spec.job.
func TestRestoreJobSettings(t *testing.T) {
	backup, _ := newCompleteBackup("b1", "aaa")
	for _, source := range []v1alpha1.BackupSelector{{}, {BackupName: backup.Name}, {ClaimName: "old", File: "db"}} {
		c, r, res := newCluster(), newTestRestore(source), &Result{}
		c.Spec.Bootstrap = &v1alpha1.Bootstrap{Restore: &source, Job: &v1alpha1.JobTemplate{PriorityClassName: "bootstrap"}}
		r.Spec.Job = &v1alpha1.JobTemplate{PriorityClassName: "restore"}
		must(t, newTestObserver(nil, backup, newStore("volume://backups", "")).observeBootstrapSource(t.Context(), c, res))
		setFormed(c)
		_, inPlace := mustObserveRestore(t, c, r, backup)
		if got := res.RestoreFrom.Job.PriorityClassName + " " + inPlace.Job.PriorityClassName; got != "bootstrap restore" {
			t.Errorf("%+v: the Jobs have the classes %q", source, got)
		}
	}
}

// TestRestoreSkippedAfterEmptyStart verifies that a cluster that names its own store is not advised to replace its data.
func TestRestoreSkippedAfterEmptyStart(t *testing.T) {
	for source, want := range map[*v1alpha1.BackupSelector]bool{
		{}:                      false,
		{ClusterName: "demo"}:   false,
		{ClusterName: "old"}:    true,
		{Revision: 7}:           true,
		{File: "db"}:            true,
		{BackupName: "nightly"}: true,
	} {
		c := newCluster(setFormed)
		c.Spec.Bootstrap, c.Status.Record.Bootstrap = &v1alpha1.Bootstrap{Restore: source}, &v1alpha1.BootstrapRecord{}
		if got := isRestoreSkipped(c); got != want {
			t.Errorf("%+v: got %t, want %t", source, got, want)
		}
	}
}

// TestBackupGoneDuringRestore verifies that a started restore does not wait for a deleted or recreated EtcdBackup,
// because a stopped cluster cannot be backed up.
func TestBackupGoneDuringRestore(t *testing.T) {
	r := newTestRestore(v1alpha1.BackupSelector{BackupName: "nightly"})
	recreated := &v1alpha1.EtcdBackup{}
	recreated.Namespace, recreated.Name = "prod", "nightly"
	account := &corev1.ServiceAccount{}
	account.Namespace, account.Name = "prod", "default"
	account.Annotations = map[string]string{"etcd.quorate.dev/backups": "true"}
	stopped := newCluster(func(c *v1alpha1.EtcdCluster) { c.Status.Record.Restore = &v1alpha1.RestoreRecord{UID: "u1"} })
	for name, c := range map[string]struct {
		objects       []client.Object
		cluster       *v1alpha1.EtcdCluster
		wantTransient bool
		wantMessage   string
	}{
		"applied again before the restore begins": {[]client.Object{recreated, account}, newCluster(setFormed), true, "once it is"},
		"applied again after it has begun":        {[]client.Object{recreated, account}, stopped, false, "was deleted after the restore had begun"},
		"deleted after it has begun":              {nil, stopped, false, "was deleted after the restore had begun"},
	} {
		request, _ := mustObserveRestore(t, c.cluster, r, c.objects...)
		if m := request.BackupSource.MissingInput; m == nil || m.Transient != c.wantTransient || !strings.Contains(m.Message, c.wantMessage) {
			t.Errorf("%s: %+v", name, m)
		}
	}
}

func newTestRestore(from v1alpha1.BackupSelector) *v1alpha1.EtcdRestore {
	r := &v1alpha1.EtcdRestore{Namespace: "prod", Name: "back", UID: "u1"}
	r.Spec.ClusterName, r.Spec.Source, r.Spec.Backup = "demo", v1alpha1.RestoreSourceBackup, &from
	return r
}

// newCompleteBackup returns a complete EtcdBackup named nightly, and its manifest.
func newCompleteBackup(uid types.UID, sha256 string) (*v1alpha1.EtcdBackup, backupformat.Manifest) {
	b := &v1alpha1.EtcdBackup{Namespace: "prod", Name: "nightly", UID: uid}
	b.Spec.ClusterName, b.Status.StoreURL = "demo", "volume://backups"
	b.Status.SHA256, b.Status.EtcdVersion, b.Status.Revision = sha256, "3.7.3", 42
	b.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionComplete, Status: metav1.ConditionTrue}}
	return b, backupformat.Manifest{Name: resource.BackupName(b), EtcdVersion: "3.7.3", Revision: 42, Plain: backupformat.Content{Size: 1, SHA256: sha256}}
}

// newCompletedJob returns a successful Job of the restore, and its pod, whose result contains the manifest.
func newCompletedJob(r *v1alpha1.EtcdRestore, name string, m backupformat.Manifest) []client.Object {
	job := &batchv1.Job{ObjectMeta: newJobMeta(name, r, "EtcdRestore")}
	job.UID = types.UID(name)
	job.Status.Conditions = []batchv1.JobCondition{{Type: batchv1.JobComplete, Status: corev1.ConditionTrue}}
	pod := &corev1.Pod{ObjectMeta: newJobMeta(name, job, "Job")}
	pod.Labels[batchv1.JobNameLabel] = name
	result := backupformat.Result{Fetch: backupformat.FetchResult{Manifest: &m, Plain: &m.Plain}}.Encode()
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: string(result)}}}}
	return []client.Object{job, pod}
}

func mustObserveRestore(
	t *testing.T, c *v1alpha1.EtcdCluster, r *v1alpha1.EtcdRestore, objects ...client.Object,
) (*state.RestoreRequest, *resource.RestoreFrom) {
	t.Helper()
	request, from, err := newTestObserver(nil, append(objects, newStore("volume://backups", ""))...).ObserveRestore(t.Context(), c, r)
	must(t, err)
	return request, from
}

// TestRestoreTakesOnlyWhatItVerified verifies that a restore rejects an EtcdBackup that was deleted and recreated
// after its verification.
func TestRestoreTakesOnlyWhatItVerified(t *testing.T) {
	r := newTestRestore(v1alpha1.BackupSelector{BackupName: "nightly"})
	first, verified := newCompleteBackup("b1", "aaa")
	jobObjects := newCompletedJob(r, resource.VerificationJobName(r.Name), verified)
	stopped := newCluster(func(c *v1alpha1.EtcdCluster) {
		c.Status.Record.Restore = &v1alpha1.RestoreRecord{UID: "u1", Backup: string(verified.Name), SHA256: "aaa"}
	})
	for _, c := range []*v1alpha1.EtcdCluster{newCluster(setFormed), stopped} {
		got, from := mustObserveRestore(t, c, r, append(jobObjects, first)...)
		if got.Verification.State != state.JobSucceeded || got.BackupSource.MissingInput != nil || from.Name != verified.Name {
			t.Errorf("the same EtcdBackup: %+v from %+v", got, from)
		}
	}
	for _, sha256 := range []string{"bbb", "aaa"} { // The same data in another location also counts as unverified.
		recreated, _ := newCompleteBackup("b2", sha256)
		got, _ := mustObserveRestore(t, newCluster(setFormed), r, append(jobObjects, recreated)...)
		if got.Verification.State != state.JobFailed || !strings.Contains(got.Verification.Failure, "applied again") {
			t.Errorf("before the restore begins: %+v", got.Verification)
		}
		got, from := mustObserveRestore(t, stopped, r, recreated)
		if from != nil || got.BackupSource.MissingInput == nil ||
			!strings.Contains(got.BackupSource.MissingInput.Message, "was deleted after the restore had begun") {
			t.Errorf("after it has begun: %+v from %+v", got.BackupSource, from)
		}
	}
}

// TestRestoreFromAStoreTakesNoOther verifies that a started restore always requests the verified backup from the store.
func TestRestoreFromAStoreTakesNoOther(t *testing.T) {
	r := newTestRestore(v1alpha1.BackupSelector{ClusterNamespace: "other"})
	stopped := newCluster(func(c *v1alpha1.EtcdCluster) {
		c.Status.Record.Restore = &v1alpha1.RestoreRecord{UID: "u1", Backup: "other/demo/nightly", SHA256: "aaa"}
	})
	if _, from := mustObserveRestore(t, stopped, r); from.Name != "other/demo/nightly" || from.SHA256 != "aaa" {
		t.Errorf("it restores %+v", from)
	}
}

// TestRestoreByNameBelievesItsEtcdBackup verifies that the version and revision come from the EtcdBackup. A restore by
// name may check no signature, so write access to the store is enough to forge the manifest. A forged version would pass
// the check before members stop.
func TestRestoreByNameBelievesItsEtcdBackup(t *testing.T) {
	r := newTestRestore(v1alpha1.BackupSelector{BackupName: "nightly"})
	b, m := newCompleteBackup("b1", "aaa")
	m.EtcdVersion, m.Revision = "3.5.1", 1<<40
	objects := append(newCompletedJob(r, resource.VerificationJobName(r.Name), m), newCompletedJob(r, resource.SendJobName(r), m)...)
	got, _ := mustObserveRestore(t, newCluster(setFormed), r, append(objects, b)...)
	if p, o := got.Verification, got.BackupSource; p.Version != "3.7.3" || p.Revision != 42 || o.Version != "3.7.3" || o.Revision != 42 {
		t.Errorf("got verification %+v and source %+v", p, o)
	}
}

// TestFirstDayWithOfflineIdentities verifies that a cluster whose store may have no backup does not wait for a key that is kept outside on purpose.
func TestFirstDayWithOfflineIdentities(t *testing.T) {
	key, err := age.GenerateX25519Identity()
	must(t, err)
	c, store, secret := newCluster(), newStore("volume://backups", ""), newSecret("keys")
	c.Spec.Bootstrap = &v1alpha1.Bootstrap{Restore: &v1alpha1.BackupSelector{}}
	secret.Data["recipients"] = []byte(key.Recipient().String())
	observe := func(offline bool) *Result {
		res := &Result{}
		store.Spec.Encryption = &v1alpha1.BackupEncryption{SecretName: "keys", OfflineIdentities: offline}
		must(t, newTestObserver(nil, store, secret).observeBootstrapSource(t.Context(), c, res))
		return res
	}
	without := observe(true)
	if missing := without.Observation.BackupSource.MissingInput; missing != nil || observe(false).Observation.BackupSource.MissingInput == nil {
		t.Errorf("only a store without offlineIdentities must wait; with them: %+v", missing)
	}
	if secret.Data["identities"] = []byte(key.String()); observe(true).RestoreFrom.SecretsVersion == without.RestoreFrom.SecretsVersion {
		t.Error("adding the identities would not replace a failed Job")
	}
}
