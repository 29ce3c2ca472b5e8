//go:build envtest

package controllers

import (
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/operator/resource"
)

// createClaimingBackup creates an inherited EtcdBackup whose annotation claims a manifest with this revision.
func (s *backupFixture) createClaimingBackup(name string, revision int64) *backupFixture {
	s.t.Helper()
	m := successfulResult().Save.Manifest
	m.Name, m.Revision, m.CreatedAt = backupformat.NewName(s.cluster.Namespace, s.cluster.Name, name, "former"), revision, time.Now().Add(-time.Hour)

	b := &v1alpha1.EtcdBackup{Spec: s.backup.Spec}
	b.Namespace, b.Name = s.cluster.Namespace, name
	b.Annotations = map[string]string{
		v1alpha1.AnnotationStoredAs: backupformat.Reference{Name: m.Name, SHA256: m.Plain.SHA256}.String(), v1alpha1.AnnotationManifest: string(m.Summary()),
	}
	create(s.t, b)
	return &backupFixture{s.clusterFixture, s.controller, b}
}

// TestOneJobConfirmsInheritedBackups verifies that backups that appear together share a Job, that each gets its own answer, and that a
// claim counts only once the Job has confirmed it.
func TestOneJobConfirmsInheritedBackups(t *testing.T) {
	t.Parallel()
	s := newBackupFixture(t, nil)
	if saved := s.completeBackup(); saved.Annotations[v1alpha1.AnnotationManifest] != string(successfulResult().Save.Manifest.Summary()) {
		t.Errorf("a copy of this backup would need a Job of its own: %v", saved.Annotations)
	}

	present, missing, forged := s.createClaimingBackup("a", 1), s.createClaimingBackup("b", 2), s.createClaimingBackup("c", 3)
	jobKey, now := keyIn(s.cluster, resource.ConfirmJobName(present.backup)), forged.backup.CreationTimestamp.Time
	s.Observer.Now = func() time.Time { return now }
	s.wantWrites(t, 0, "a backup that waits for more", func() { present.settleBackup() })
	wantNotFound[batchv1.Job](t, jobKey)

	now = now.Add(90 * time.Second)
	for _, b := range []*backupFixture{present, missing, forged} {
		b.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "FindingData", "")
		wantNotFound[batchv1.Job](t, keyIn(s.cluster, resource.FindJobName(b.backup.Name)))
	}
	first := getAs[batchv1.Job](t, jobKey)
	if claims := backuppod.RequestOf(first).Confirm.Claims; len(claims) != 3 {
		t.Fatalf("the Job checks %v", claims)
	}

	late := s.createClaimingBackup("d", 4)
	finishJob(t, jobKey, true, backupformat.Result{Confirm: backupformat.ConfirmResult{Confirmed: []byte{0b001}, Missing: []byte{0b010}}})
	late.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "FindingData", "")
	if getAs[batchv1.Job](t, jobKey).UID != first.UID {
		t.Fatal("the Job was replaced before its answers were used")
	}

	if got := present.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionTrue, "Complete", "inherited").Status; got.Revision != 1 {
		t.Errorf("the status is %+v", got)
	}
	missing.wantBackupCondition(v1alpha1.ConditionFailed, metav1.ConditionTrue, "DataNotFound", "There is no backup at")
	forged.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "FindingData", "")
	forged.wantJobArg(resource.FindJobName("c"), "/c.former")

	late.settleBackup()
	late.wantJobArg(jobKey.Name, "/d.former")
	finishJob(t, jobKey, false, backupformat.Result{Reason: backupformat.Unreachable, Message: "nothing answers there"})
	late.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "FindingData", "othing answers there")
}

// TestBackupWithoutClaimGetsOne verifies that a complete backup whose Job is gone gets a true claim from its status.
func TestBackupWithoutClaimGetsOne(t *testing.T) {
	t.Parallel()
	s := newBackupFixture(t, nil)
	b := s.completeBackup()
	removeJob(t, getAs[batchv1.Job](t, keyIn(s.cluster, resource.SaveJobName(b.Name))))
	delete(b.Annotations, v1alpha1.AnnotationManifest)
	update(t, b)

	stored := *successfulResult().Save.Manifest
	stored.Name, stored.CreatedAt = resource.BackupName(b), time.Now()
	summary := backupformat.Summary(s.settleBackup().Annotations[v1alpha1.AnnotationManifest])
	claimed := summary.ManifestOf(backupformat.Reference{Name: stored.Name, SHA256: stored.Plain.SHA256})
	if claimed == nil || !claimed.Claim().IsTrueOf(stored) {
		t.Fatalf("%s is not true of %s", summary, stored.Summary())
	}

	stored.CreatedAt = stored.CreatedAt.Add(-time.Hour)
	if claimed.Claim().IsTrueOf(stored) {
		t.Error("a claim can make an old backup look new")
	}
	s.wantWrites(t, 0, "a backup with a claim", func() { s.settleBackup() })
}
