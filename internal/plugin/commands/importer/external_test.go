package importer

import (
	"errors"
	"io"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
)

const undoExternal = "kubectl quorate import --external old -f - --undo --image " + plugintest.BackupImage

// TestMoveExternal verifies that only --source-stopped opens the target, and only if no member answers, not even one without quorum.
func TestMoveExternal(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "a", "b", "c")
	f.enableAuth()
	f.onRelay = func(pod *corev1.Pod) {
		if s := pod.Spec; s.Containers[0].Image != plugintest.BackupImage || len(s.ImagePullSecrets) != 1 || len(s.Volumes) > 0 || *s.AutomountServiceAccountToken {
			t.Errorf("the relay has the spec %+v", s)
		}
	}
	for range 2 {
		plugintest.RequireExitCode(t, f.run(importExternal), exit.Stalled, "writes stay paused")
		f.requireOutput("Lead the applications to http://demo-client.prod.svc:2379", "-f - --source-stopped To go back", undoExternal)
		f.requireWritable(false)
	}
	for _, flag := range []string{" --prepare", " --dry-run"} {
		f.must(f.run(importExternal + flag))
	}
	if c := get[v1alpha1.EtcdCluster](f, "demo"); f.wasOpened || c.Spec.Storage.WhenDeleted != "" {
		t.Errorf("the target is %+v", c)
	}
	f.members[0].Close()
	if !testing.Short() { // This waits for a login to time out.
		f.members[1].Close()
	}
	plugintest.RequireExitCode(t, f.run(importExternal+" --source-stopped"), exit.Stalled, "still answers at", undoExternal)
	f.members[1].Close()
	f.members[2].Close()
	f.must(f.run(importExternal + " --source-stopped"))
	f.requireOutput("Writes paused for ", "spec.tls.plaintext: WithPassword")
	if spec := f.requireOpen().Spec; spec.Bootstrap.IfNoBackup != v1alpha1.NoBackupStartEmpty || spec.Storage.WhenDeleted != v1alpha1.RetentionDelete {
		t.Errorf("the spec differs from the file: %+v", spec)
	}
	plugintest.RequireExitCode(t, f.run(importExternal+" --undo"), exit.Stalled, "cannot be undone")
}

// answer is a line on stdin, which the user types after an action.
type answer struct {
	action func()
	io.Reader
}

func (a *answer) Read(p []byte) (int, error) {
	if a.action != nil {
		a.action()
		a.action = nil
	}
	return a.Reader.Read(p)
}

// TestExternalPrompt verifies that the command watches the source while it asks, and asks again while a member answers.
func TestExternalPrompt(t *testing.T) {
	t.Parallel()
	f, file := newFixture(t, "a"), filepath.Join(t.TempDir(), "cluster.yaml")
	f.must(os.WriteFile(file, []byte(clusterFile), 0o600))
	args := "--external old --yes -f " + file
	silence, _ := io.Pipe()
	defer silence.Close()
	plugintest.RequireExitCode(t, f.runWithInput(args, &answer{f.disarm, silence}), exit.Failed, "are not blocked", "The move is canceled",
		"pvc -l etcd.quorate.dev/cluster=demo")
	f.requireWritable(true)
	f.must(f.api.Delete(t.Context(), get[corev1.PersistentVolumeClaim](f, "data-demo-0")))
	f.must(f.runWithInput(args, io.MultiReader(strings.NewReader("stopped\n"), &answer{f.members[0].Close, strings.NewReader("stopped\n")})))
	f.requireOutput("Not yet: the old etcd still answers", "spec.tls.plaintext: Anonymous")
	f.requireOpen()
}

// TestExternalTLS verifies that TLS ends in the plugin, which checks the name of the member.
func TestExternalTLS(t *testing.T) {
	t.Parallel()
	f, certificates := newTLSFixture(t)
	maps.Copy(f.secret.Data, certificates.Secrets[pki.ClientTLS])
	plugintest.RequireExitCode(t, f.run(importExternal), exit.Stalled, "writes stay paused")
	f.requireOutput("ALL clients, because they do not trust")
	f.must(f.run("--external old --undo --yes"))
	f.requireRestored()
	f.secret.Data["serverName"] = []byte("other.example.com")
	plugintest.RequireExitCode(t, f.run(importExternal), exit.Failed, "x509")
}

// TestExternalLostConnection loses the relay and Kubernetes while the source is fenced. The copy stays until the source accepts writes.
func TestExternalLostConnection(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for timeouts")
	}
	t.Parallel()
	f := newFixture(t, "a")
	f.whenFenced(func(*v1alpha1.EtcdCluster) {
		f.killRelay()
		f.onWrite = func(o client.Object) error {
			if job, ok := o.(*batchv1.Job); ok && job.UID == "" {
				return errors.New("no Job can start")
			}
			return nil
		}
	})
	plugintest.RequireExitCode(t, f.run(importExternal), exit.Stalled, "may still refuse writes", undoExternal)
	get[corev1.PersistentVolumeClaim](f, "data-demo-0")
	plugintest.RequireExitCode(t, f.run("--external old --undo --yes --image any"), exit.Stalled, "no Job can start", "--image any -f FILE")
	f.onWrite, f.onStatus = nil, nil
	f.must(f.run(importExternal + " --undo"))
	f.requireRestored()
}
