//go:build envtest

package controllers

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/lib/timeline"
	builders "github.com/quorate/quorate/internal/operator/resource"
)

// storeFixture has a real volume store in a temporary directory. It runs the backup binary with the arguments of each
// Job, against the etcd of the test's kube-apiserver.
type storeFixture struct {
	*backupFixture
	binary, dir string
	// checkClusterID makes Jobs detect that this etcd has a different ID than the EtcdCluster, as they would after a
	// restore.
	checkClusterID bool
}

// buildBackupBinary builds cmd/backup and returns the path of the binary.
func buildBackupBinary(t *testing.T) string {
	t.Helper()
	if testing.Short() {
		t.Skip("links cmd/backup")
	}
	binary := filepath.Join(t.TempDir(), "backup")
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-o", binary, "../cmd/backup").CombinedOutput(); err != nil {
		t.Fatalf("build cmd/backup: %v: %s", err, out)
	}
	return binary
}

func newStoreFixture(t *testing.T, binary string, change func(*v1alpha1.EtcdBackup)) *storeFixture {
	t.Helper()
	s := &storeFixture{binary: binary, dir: t.TempDir()}
	s.backupFixture = newBackupFixture(t, change)
	s.recreateStore("volume://backups/etcd")
	s.createBackupPVC()
	return s
}

// runJob runs the command of the named Job and marks the Job as complete.
func (s *storeFixture) runJob(name string) {
	s.t.Helper()
	key := keyIn(s.cluster, name)
	job := getAs[batchv1.Job](s.t, key)
	result, err := s.runBinary(backuppod.RequestOf(job))
	if err != nil {
		s.t.Fatalf("Job %s: %v: %+v", name, err, result)
	}
	finishJob(s.t, key, true, result)
}

// runBinary runs the backup binary with a Job's request, after replacing mount paths and endpoints by local ones.
func (s *storeFixture) runBinary(request backupformat.Request) (backupformat.Result, error) {
	s.t.Helper()
	resultPath := filepath.Join(s.t.TempDir(), "termination-log")
	request.Store.URL, request.Paths.Result = strings.Replace(request.Store.URL, "file:///store", "file://"+s.dir, 1), resultPath
	if url := testEnv.ControlPlane.Etcd.URL.String(); request.Save != nil { // That etcd has no TLS, so the Job reads it as an external one.
		request.Source, request.Paths.Source = backupformat.Source{Endpoints: []string{url}, SecretName: "envtest"}, s.t.TempDir()
		if err := os.WriteFile(filepath.Join(request.Paths.Source, "endpoints"), []byte(url), 0o600); err != nil {
			s.t.Fatal(err)
		}
	}
	if !s.checkClusterID {
		request.Cluster.ID, request.Timeline = "", timeline.Record{}
	}
	runErr := exec.CommandContext(s.t.Context(), s.binary, request.Encode()).Run()
	text, err := os.ReadFile(resultPath)
	if err != nil {
		s.t.Fatalf("%v wrote no result: %v, %v", request.Encode(), runErr, err)
	}
	r, err := backupformat.DecodeResult(text)
	if err != nil {
		s.t.Fatal(err)
	}
	return r, runErr
}

// takeBackup runs the backup to completion and returns it.
func (s *storeFixture) takeBackup() *v1alpha1.EtcdBackup {
	s.t.Helper()
	s.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "Running", "")
	s.runJob(builders.SaveJobName(s.backup.Name))
	return s.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionTrue, "Complete", "")
}

// listFiles returns the names of all files in the store.
func (s *storeFixture) listFiles() (names []string) {
	s.t.Helper()
	err := filepath.WalkDir(s.dir, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			names = append(names, strings.TrimPrefix(path, s.dir+"/etcd/"))
		}
		return err
	})
	if err != nil {
		s.t.Fatal(err)
	}
	return names
}

// backupFiles returns the names of a backup's snapshot and manifest.
func backupFiles(b *v1alpha1.EtcdBackup) []string {
	name := b.Namespace + "/" + b.Spec.ClusterName + "/" + b.Name + "." + string(b.UID)
	return []string{name + ".db.zst", name + ".json"}
}

// TestBackupAfterRestore verifies that a Job that retries after a restore does not save the restored data (decision 0025).
func TestBackupAfterRestore(t *testing.T) {
	t.Parallel()
	s := newStoreFixture(t, buildBackupBinary(t), nil)
	s.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "Running", "")
	s.checkClusterID = true
	job := getAs[batchv1.Job](t, keyIn(s.cluster, builders.SaveJobName(s.backup.Name)))
	result, err := s.runBinary(backuppod.RequestOf(job))
	if err == nil || result.Reason != backupformat.WrongCluster || len(s.listFiles()) > 0 {
		t.Errorf("%+v, %v; the store has %v", result, err, s.listFiles())
	}
}

// TestReappliedBackup verifies that an EtcdBackup that is deleted and applied again under the same name is a new
// backup. The data of the first backup is kept, even when the data of the second is deleted.
func TestReappliedBackup(t *testing.T) {
	t.Parallel()
	s := newStoreFixture(t, buildBackupBinary(t), nil)
	first := s.takeBackup()
	remove(t, first)
	job := getAs[batchv1.Job](t, keyIn(first, builders.SaveJobName(first.Name)))
	removeJob(t, job) // envtest has no garbage collector.

	reapplied := &v1alpha1.EtcdBackup{Spec: first.Spec}
	reapplied.Namespace, reapplied.Name = first.Namespace, first.Name
	create(t, reapplied) // This write also raises the revision of the etcd that is backed up.
	s.settleBackup()
	s.runJob(builders.SaveJobName(reapplied.Name))
	second := s.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionTrue, "NameReused", "This is a new backup")
	if second.Status.Revision <= first.Status.Revision || second.Status.Location == first.Status.Location {
		t.Errorf("revision %d at %s is reported again as revision %d at %s",
			first.Status.Revision, first.Status.Location, second.Status.Revision, second.Status.Location)
	}
	wantFiles := append(backupFiles(first), backupFiles(second)...)
	slices.Sort(wantFiles)
	if got := s.listFiles(); !slices.Equal(got, wantFiles) {
		t.Errorf("the store has %v, want %v", got, wantFiles)
	}
	s.annotateDeleteData("true")
	s.settleBackup()
	s.runJob(builders.EraseJobName(second.Name))
	if remaining := s.settleBackup(); remaining != nil {
		t.Errorf("the EtcdBackup still exists: %+v", remaining.Status)
	}
	if got := s.listFiles(); !slices.Equal(got, backupFiles(first)) {
		t.Errorf("the store has %v, want the files of the first backup", got)
	}

	// The deletion Job of the second backup still exists. It must not apply to a third backup of the same name.
	third := &v1alpha1.EtcdBackup{Spec: first.Spec}
	third.Namespace, third.Name = first.Namespace, first.Name
	create(t, third)
	if s.settleBackup() == nil {
		t.Error("the third backup was deleted with the second")
	}
}
