package download

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/query"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

var snapshot = bytes.Repeat([]byte("etcd"), 1<<18)

// runDownload downloads a backup whose cluster does not exist. The Job sends content, and then reports the reason. Without content, it is killed.
func runDownload(t *testing.T, path string, content []byte, reason backupformat.Reason) error {
	b, store := plugintest.NewBackup("main", "prod/gone/first.u1"), plugintest.NewStore("main")
	b.Status.SHA256, b.Status.Record.JobDefaults = fmt.Sprintf("%x", sha256.Sum256(snapshot)), &v1alpha1.PodTemplate{ServiceAccountName: "backups"}
	store.Spec.Encryption = &v1alpha1.BackupEncryption{SecretName: "keys"}
	sess, catalogs := plugintest.NewSession(t, nil, b, store), &plugintest.Catalogs{}
	catalogs.Serve(t, sess)
	catalogs.Snapshot = func(w http.ResponseWriter, _ *http.Request) {
		pod := &corev1.Pod{}
		_ = sess.Get(t.Context(), client.ObjectKeyFromObject(catalogs.LastJob), pod)
		if s := catalogs.LastSelection; s.Name != "prod/gone/first.u1" || !s.AllowUnprotected ||
			pod.Spec.ServiceAccountName != "backups" || pod.Spec.Volumes[0].Secret.SecretName != "keys" {
			t.Errorf("the selection is %+v, and the pod is %v", s, pod)
		}
		w.Header().Set("Trailer", query.ReasonTrailer)
		// The announced checksum is wrong: that of the EtcdBackup counts.
		fmt.Fprintf(w, "{\"answer\": {\"size\": %d, \"sha256\": \"%x\"}}\n%s", len(snapshot), sha256.Sum256(bytes.ToUpper(snapshot)), zstd.EncodeTo(nil, content))
		if w.Header().Set(query.ReasonTrailer, string(reason)); content == nil {
			pod.Status.ContainerStatuses[1].State = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 137, Reason: "OOMKilled"}}
			_ = sess.Status().Update(t.Context(), pod)
		}
	}
	jobs := &storejob.Jobs{Session: sess}
	selected, err := (&storejob.Request{Backup: "etcdbackup/first", AllowUnprotected: true}).Resolve(t.Context(), jobs, "")
	plugintest.Must(t, err)
	var out strings.Builder
	sess.Out = &out
	if err = save(t.Context(), sess, selected, path); err == nil && !strings.Contains(out.String(), "kubectl quorate ui --snapshot "+path) {
		t.Errorf("the output has no command that opens the file: %s", &out)
	}
	if jobs.Close(); plugintest.CountObjects(t, sess, &batchv1.JobList{}) != 0 {
		t.Error("the Job remains")
	}
	return err
}

func TestDownload(t *testing.T) {
	path := filepath.Join(t.TempDir(), "first.db")
	plugintest.Must(t, runDownload(t, path, snapshot, ""))
	got, err := os.ReadFile(path)
	plugintest.Must(t, err)
	if stat, _ := os.Stat(path); !bytes.Equal(got, snapshot) || stat.Mode() != 0o600 {
		t.Errorf("the file has %d bytes and mode %v", len(got), stat.Mode())
	}
	plugintest.RequireExitCode(t, runDownload(t, path, nil, ""), exit.Failed, "already exists")
}

// TestDownloadFails verifies that a failure names its cause and leaves no file.
func TestDownloadFails(t *testing.T) {
	for want, c := range map[string]struct {
		content []byte
		reason  backupformat.Reason
	}{
		"(Damaged)":    {snapshot[:1<<19], backupformat.Damaged},
		"(NotTrusted)": {snapshot, backupformat.NotTrusted},
		"was recorded": {bytes.ToUpper(snapshot), ""},
		"of 1048576 bytes: EOF, and the Job ended with code 137 (OOMKilled)": {nil, ""},
	} {
		dir := t.TempDir()
		plugintest.RequireExitCode(t, runDownload(t, filepath.Join(dir, "first.db"), c.content, c.reason), exit.Failed, want, "No file was written")
		if left, _ := os.ReadDir(dir); len(left) > 0 {
			t.Errorf("%s leaves %v", want, left)
		}
	}
}
