package importer

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
)

// The words before the commands that a refusal prints.
const (
	toRetry   = "continue once it answers"
	toDiscard = "To continue and lose those writes"
)

// findAdvised returns the arguments of the command that follows some words in an error.
func (f *fixture) findAdvised(err error, words string) string {
	f.Helper()
	_, rest, found := strings.Cut(err.Error(), words+": kubectl quorate import ")
	if !found {
		f.Fatalf("the error has no command after %q: %v", words, err)
	}
	args, _, _ := strings.Cut(rest, "\n")
	return args
}

// runUntilCopied kills the command when the target has the last copy, which the source has not confirmed yet.
func (f *fixture) runUntilCopied(args string) {
	f.Helper()
	if err := f.runUntil(args, func(o client.Object) bool { return decodeRecord(o).Revision != 0 }); !errors.Is(err, errKilled) {
		f.Fatalf("the command has ended: %v", err)
	}
}

func (f *fixture) setSourcePhase(phase corev1.PodPhase) {
	pod := get[corev1.Pod](f, "old-0")
	pod.Status.Phase = phase
	f.must(f.api.Status().Update(f.Context(), pod))
}

// requireNotGivenUp verifies that the StatefulSet runs, and that the target still exists.
func (f *fixture) requireNotGivenUp() {
	f.Helper()
	get[v1alpha1.EtcdCluster](f, "demo")
	if *get[appsv1.StatefulSet](f, "old").Spec.Replicas == 0 {
		f.Fatal("--yes has stopped the source")
	}
}

// TestYesKeepsSilentSource repeats a killed move while the source does not answer, and follows each advice of the refusal.
func TestYesKeepsSilentSource(t *testing.T) {
	t.Parallel()
	refuse := func(t *testing.T) (*fixture, error) {
		t.Parallel()
		f := newFixture(t, "a")
		f.runUntilCopied(importStatefulSet)
		f.setSourcePhase(corev1.PodUnknown)

		err := f.runAsScript(importStatefulSet)
		plugintest.RequireExitCode(t, err, exit.Stalled, "--yes does not give up", "To go back: "+undoStatefulSet)
		f.requireOutput("old does not answer")
		f.requireNotGivenUp()
		return f, err
	}

	t.Run("it answers again with its fence", func(t *testing.T) {
		f, err := refuse(t)
		f.setSourcePhase(corev1.PodRunning)
		f.must(f.runAsScript(f.findAdvised(err, toRetry)))
		f.requireOpen()
	})
	t.Run("it has accepted a write", func(t *testing.T) {
		f, err := refuse(t)
		f.disarm()
		f.requireWritable(true)
		f.setSourcePhase(corev1.PodRunning)
		plugintest.RequireExitCode(t, f.runAsScript(f.findAdvised(err, toRetry)), exit.Failed, "The move is canceled")
		if f.requireWritable(true); f.wasOpened {
			t.Error("the target has opened without that write")
		}
	})
	t.Run("the script gives it up", func(t *testing.T) {
		f, err := refuse(t)
		f.must(f.runAsScript(f.findAdvised(err, toDiscard)))
		f.requireOpen()
		f.requireRedirected()
	})
	t.Run("a terminal asks in spite of --yes", func(t *testing.T) {
		f, _ := refuse(t)
		question := f.startPrompt(importStatefulSet)
		f.requireNotGivenUp()
		f.must(question.answer("y"))
		f.requireOpen()
	})
}

// TestYesKeepsSilentExternalSource verifies that --yes and --source-stopped do not accept a copy that the source has never confirmed.
func TestYesKeepsSilentExternalSource(t *testing.T) {
	t.Parallel()
	f, file := newFixture(t, "a"), filepath.Join(t.TempDir(), "cluster.yaml")
	f.must(os.WriteFile(file, []byte(clusterFile), 0o600))
	args := "--external old --yes -f " + file
	f.runUntilCopied(args)
	f.secret.Data["endpoints"] = []byte("http://127.0.0.1:1") // The fixture needs the source, so only the way to it ends.

	refusal := f.runAsScript(args)
	plugintest.RequireExitCode(t, refusal, exit.Stalled, "--yes does not give up")
	plugintest.RequireExitCode(t, f.runAsScript(args+" --source-stopped"), exit.Usage, "nothing was done")

	plugintest.RequireExitCode(t, f.runAsScript(f.findAdvised(refusal, toDiscard)), exit.Stalled, "writes stay paused")
	f.must(f.runAsScript(args + " --source-stopped"))
	f.requireOpen()
}

// TestYesKeepsWritableSource starts a source without volumes again, during a move and after it.
func TestYesKeepsWritableSource(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "a")
	f.loseDataAtRestart(true)
	f.runUntilStopped(importStatefulSet)
	f.connect(clientv3.Config{Endpoints: []string{f.emptyURL}, Logger: zap.NewNop()})

	for _, code := range []int{exit.Stalled, exit.NotConfirmed} { // Only the first command leaves writes paused.
		hasMoved := f.wasOpened
		f.redeploy()
		f.requireWritable(true)

		err := f.runAsScript(importStatefulSet)
		plugintest.RequireExitCode(t, err, code, "--yes does not give up")
		f.requireNotGivenUp()
		if strings.Contains(err.Error(), toRetry) || strings.Contains(err.Error(), "--undo") == hasMoved {
			t.Errorf("the advice does not fit: %v", err)
		}

		f.must(f.runAsScript(f.findAdvised(err, toDiscard)))
		f.requireRepaired()
	}
}
