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
	builders "github.com/quorate/quorate/internal/operator/resource"
)

// shelf is a volume store for real. What the Jobs of backups ask for, the program of their
// image does in its folder; what it backs up is the etcd of this kube-apiserver.
type shelf struct {
	*backups
	program, folder string
	// restored: Jobs notice that this etcd has another ID than the EtcdCluster, as they would after a restore.
	restored bool
}

// backupProgram builds what the image of backups has.
func backupProgram(t *testing.T) string {
	t.Helper()
	program := filepath.Join(t.TempDir(), "backup")
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-o", program, "../cmd/backup").CombinedOutput(); err != nil {
		t.Fatalf("build cmd/backup: %v: %s", err, out)
	}
	return program
}

func newShelf(t *testing.T, program string, change func(*v1alpha1.EtcdBackup)) *shelf {
	t.Helper()
	s := &shelf{program: program, folder: t.TempDir()}
	s.backups = newBackups(t, func(b *v1alpha1.EtcdBackup) {
		b.Spec.Store = v1alpha1.BackupStore{URL: "volume://backups/etcd"}
		if change != nil {
			change(b)
		}
	})
	return s
}

// does what a Job asks for, and has it end.
func (s *shelf) does(name string) {
	s.t.Helper()
	key := keyIn(s.c, name)
	job := getAs[batchv1.Job](s.t, key)
	told, err := s.runs(job.Spec.Template.Spec.Containers[0].Args...)
	if err != nil {
		s.t.Fatalf("Job %s: %v: %+v", name, err, told)
	}
	endJob(s.t, key, true, told)
}

// runs the program as a pod would: what is mounted there lies elsewhere here.
func (s *shelf) runs(args ...string) (backupformat.Result, error) {
	s.t.Helper()
	told := filepath.Join(s.t.TempDir(), "termination-log")
	args = slices.DeleteFunc(slices.Clone(args), func(arg string) bool { return strings.HasPrefix(arg, "--etcd-tls=") })
	for i, arg := range args {
		switch flag, value, _ := strings.Cut(arg, "="); flag {
		case "--store":
			args[i] = flag + "=" + strings.Replace(value, "file:///store", "file://"+s.folder, 1)
		case "--endpoints":
			args[i] = flag + "=" + server.ControlPlane.Etcd.URL.String()
		case "--cluster-id":
			if !s.restored {
				args[i] = flag + "="
			}
		case "--result":
			args[i] = flag + "=" + told
		}
	}
	failure := exec.CommandContext(s.t.Context(), s.program, args...).Run()
	text, err := os.ReadFile(told)
	if err != nil {
		s.t.Fatalf("%v told nothing: %v, %v", args, failure, err)
	}
	r, err := backupformat.DecodeResult(text)
	if err != nil {
		s.t.Fatal(err)
	}
	return r, failure
}

// made lets the backup be made, and returns it.
func (s *shelf) made() *v1alpha1.EtcdBackup {
	s.t.Helper()
	s.says(v1alpha1.ConditionComplete, metav1.ConditionFalse, "Running", "")
	s.does(builders.SaveJobName(s.b.Name))
	return s.says(v1alpha1.ConditionComplete, metav1.ConditionTrue, "Complete", "")
}

// holds has the names of all files in the store.
func (s *shelf) holds() (names []string) {
	s.t.Helper()
	err := filepath.WalkDir(s.folder, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			names = append(names, strings.TrimPrefix(path, s.folder+"/etcd/"))
		}
		return err
	})
	if err != nil {
		s.t.Fatal(err)
	}
	return names
}

// files are the two that a backup consists of.
func files(b *v1alpha1.EtcdBackup) []string {
	name := b.Namespace + "/" + b.Spec.ClusterName + "/" + b.Name + "." + string(b.UID)
	return []string{name + ".db.zst", name + ".json"}
}

// TestBackupAfterRestore: a Job that tries again after a restore does not save the restored data (decision 0055).
func TestBackupAfterRestore(t *testing.T) {
	t.Parallel()
	s := newShelf(t, backupProgram(t), nil)
	s.says(v1alpha1.ConditionComplete, metav1.ConditionFalse, "Running", "")
	s.restored = true
	job := getAs[batchv1.Job](t, keyIn(s.c, builders.SaveJobName(s.b.Name)))
	if told, err := s.runs(job.Spec.Template.Spec.Containers[0].Args...); err == nil || told.Reason != backupformat.WrongCluster || len(s.holds()) > 0 {
		t.Errorf("%+v, %v; the store has %v", told, err, s.holds())
	}
}

// TestReappliedBackup: an EtcdBackup that is deleted and applied again under its name is
// a new backup, and the data of the first stays, also when that of the second is deleted.
func TestReappliedBackup(t *testing.T) {
	t.Parallel()
	s := newShelf(t, backupProgram(t), nil)
	first := s.made()
	remove(t, first)
	job := getAs[batchv1.Job](t, keyIn(first, builders.SaveJobName(first.Name)))
	removeJob(t, job) // there is no garbage collector here

	again := &v1alpha1.EtcdBackup{Spec: first.Spec}
	again.Namespace, again.Name = first.Namespace, first.Name
	create(t, again) // which is one more write to this etcd
	second := s.made()
	if second.Status.Revision <= first.Status.Revision || second.Status.Location == first.Status.Location {
		t.Errorf("revision %d at %s is told again as revision %d at %s", first.Status.Revision, first.Status.Location, second.Status.Revision, second.Status.Location)
	}
	both := append(files(first), files(second)...)
	slices.Sort(both)
	if have := s.holds(); !slices.Equal(have, both) {
		t.Errorf("the store has %v, want %v", have, both)
	}
	s.asks("true")
	s.look()
	s.does(builders.EraseJobName(second.Name))
	if left := s.look(); left != nil {
		t.Errorf("it is still there: %+v", left.Status)
	}
	if have := s.holds(); !slices.Equal(have, files(first)) {
		t.Errorf("the store has %v, want what the first has made", have)
	}

	// Applied once more it is not taken for what the Job of the second, still there, deletes.
	third := &v1alpha1.EtcdBackup{Spec: first.Spec}
	third.Namespace, third.Name = first.Namespace, first.Name
	create(t, third)
	if s.look() == nil {
		t.Error("the third is deleted with the second")
	}
}
