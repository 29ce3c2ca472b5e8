package download

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/transfer"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

var snapshot = bytes.Repeat([]byte("etcd"), 1<<18)

// runDownload downloads a backup whose cluster does not exist. The Job sends content, unless that is nil, and ends with the reason.
func runDownload(t *testing.T, path string, content io.Reader, reason backupformat.Reason) error {
	b, store := plugintest.NewBackup("main", "prod/gone/first.u1"), plugintest.NewStore("main")
	b.Status.SHA256, b.Status.JobDefaults = fmt.Sprintf("%x", sha256.Sum256(snapshot)), &v1alpha1.PodTemplate{ServiceAccountName: "backups"}
	store.Spec.Encryption = &v1alpha1.BackupEncryption{SecretName: "keys"}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	plugintest.Must(t, err)
	defer listener.Close()
	sess := plugintest.NewSession(t, func(c client.Client, o client.Object) {
		pod := &corev1.Pod{Spec: *o.(*batchv1.Job).Spec.Template.Spec.DeepCopy()}
		pod.Namespace, pod.Name, pod.Labels = "prod", "pod", map[string]string{batchv1.JobNameLabel: o.GetName()}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: storejob.ContainerName}}
		pod.Status.ContainerStatuses[0].State.Running = &corev1.ContainerStateRunning{}
		plugintest.Must(t, c.Create(t.Context(), pod))
		args := pod.Spec.Containers[0].Args
		if !slices.Contains(args, "--name=prod/gone/first.u1") || !slices.Contains(args, "--allow-unprotected") ||
			pod.Spec.ServiceAccountName != "backups" || pod.Spec.Volumes[0].Secret.SecretName != "keys" {
			t.Errorf("the pod is %v", pod)
		}
		go func() {
			conn, err := transfer.Accept(t.Context(), listener, strings.TrimPrefix(args[1], "--token-hash="))
			if err != nil {
				return
			}
			defer conn.Close()
			transfer.KeepAlive(conn, func() {})()
			if content != nil {
				// The announced checksum is wrong: that of the EtcdBackup counts.
				_ = transfer.Send(conn, backupformat.Content{Size: int64(len(snapshot)), SHA256: fmt.Sprintf("%x", sha256.Sum256(bytes.ToUpper(snapshot)))}, content)
			}
			end := &corev1.ContainerStateTerminated{Message: string(backupformat.Result{Reason: reason}.Encode())}
			pod.Status.ContainerStatuses[0].State = corev1.ContainerState{Terminated: end}
			_ = c.Status().Update(t.Context(), pod)
		}()
	}, b, store)
	selected, err := (&storejob.Request{Backup: "etcdbackup/first", AllowUnprotected: true}).Resolve(t.Context(), sess, "")
	plugintest.Must(t, err)
	d := storejob.PrepareDownload(sess, selected)
	d.Dial = func(context.Context, string) (net.Conn, error) { return net.Dial("tcp", listener.Addr().String()) }
	var out strings.Builder
	sess.Out = &out
	if err = save(t.Context(), sess, d, path); err == nil && !strings.Contains(out.String(), "kubectl quorate ui --snapshot "+path) {
		t.Errorf("the output has no command that opens the file: %s", &out)
	}
	if plugintest.CountObjects(t, sess, &batchv1.JobList{}) != 0 {
		t.Error("the Job remains")
	}
	return err
}

func TestDownload(t *testing.T) {
	path := filepath.Join(t.TempDir(), "first.db")
	plugintest.Must(t, runDownload(t, path, bytes.NewReader(snapshot), ""))
	got, err := os.ReadFile(path)
	plugintest.Must(t, err)
	if stat, _ := os.Stat(path); !bytes.Equal(got, snapshot) || stat.Mode() != 0o600 {
		t.Errorf("the file has %d bytes and mode %v", len(got), stat.Mode())
	}
	plugintest.RequireExitCode(t, runDownload(t, path, nil, ""), exit.Failed, "already exists")
}

// TestDownloadFails verifies that a failure names its cause and leaves no file.
func TestDownloadFails(t *testing.T) {
	cut := func() io.Reader {
		return io.MultiReader(bytes.NewReader(snapshot[:1<<19]), iotest.ErrReader(io.ErrClosedPipe))
	}
	for want, c := range map[string]struct {
		content io.Reader
		reason  backupformat.Reason
	}{
		"(WrongKey)":       {nil, backupformat.WrongKey},
		"(Damaged)":        {cut(), backupformat.Damaged},
		"of 1048576 bytes": {cut(), backupformat.Interrupted},
		"was recorded":     {bytes.NewReader(bytes.ToUpper(snapshot)), ""},
	} {
		dir := t.TempDir()
		plugintest.RequireExitCode(t, runDownload(t, filepath.Join(dir, "first.db"), c.content, c.reason), exit.Failed, want, "No file was written")
		if left, _ := os.ReadDir(dir); len(left) > 0 {
			t.Errorf("%s leaves %v", want, left)
		}
	}
}
