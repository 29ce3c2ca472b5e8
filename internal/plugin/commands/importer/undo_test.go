package importer

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/test/realetcd"
	"github.com/quorate/quorate/test/tier"
)

// loseDataAtRestart makes the source start empty once its pod is replaced. Unless isKnown, its StatefulSet does not reveal that.
func (f *fixture) loseDataAtRestart(isKnown bool) {
	if f.emptyURL == "" {
		f.emptyURL = realetcd.StartCluster(f.T, "empty")[0].ClientURL
	}
	if isKnown {
		f.editSet(func(s *appsv1.StatefulSetSpec) { s.VolumeClaimTemplates, s.Template.Spec.Volumes = nil, nil })
	}
}

// prompt is a command in a second terminal that waits at its question.
type prompt struct {
	asked, answers chan string
	ended          chan error
	isWaiting      bool
	err            error
	out            bytes.Buffer
}

func (p *prompt) Read(b []byte) (int, error) {
	p.asked <- ""
	return copy(b, <-p.answers), io.EOF
}

// startPrompt returns once the command asks, or has ended.
func (f *fixture) startPrompt(args string) *prompt {
	p, sess := &prompt{asked: make(chan string), answers: make(chan string), ended: make(chan error, 1)}, *f.sess
	sess.In, sess.Out = p, &p.out
	cmd, options := newCommand()
	f.must(cmd.ParseFlags(strings.Fields(args)))
	go func() { p.ended <- runImport(f.Context(), &sess, cmd, options, cmd.Flags().Args()) }()
	select {
	case <-p.asked:
		p.isWaiting = true
	case p.err = <-p.ended:
	}
	return p
}

// answer returns the result of the command.
func (p *prompt) answer(text string) error {
	if p.isWaiting {
		p.answers <- text + "\n"
		p.isWaiting, p.err = false, <-p.ended
	}
	return p.err
}

// requireOneOutcome verifies that an undo has restored the source with its data, or that it was refused and the move can finish.
func (f *fixture) requireOneOutcome(undoErr error, undoOutput string) {
	f.Helper()
	if f.reconcile(); strings.Contains(undoOutput, "Done") {
		if f.requireRestored(); f.wasOpened || f.hasLostData || undoErr != nil {
			f.Errorf("the undo is done with %v, although the target has opened (%t) or the source has lost its data (%t)", undoErr, f.wasOpened, f.hasLostData)
		}
		return
	}
	if undoErr != nil {
		plugintest.RequireExitCode(f.T, undoErr, exit.Stalled, "cannot be undone")
	}
	f.must(f.run(importStatefulSet))
	f.requireOpen()
	f.requireRedirected()
	f.requireWritable(false)
}

// TestUndoAtEveryStep runs --undo at each write of a move: after the move was killed there, and while it continues.
func TestUndoAtEveryStep(t *testing.T) {
	tier.Declare(t, 10*tier.Seconds)
	t.Parallel()
	for source, prepare := range map[string]func(*fixture){
		"persistent": func(*fixture) {}, "without persistence": func(f *fixture) { f.loseDataAtRestart(true) },
	} {
		t.Run(source+"/killed", func(t *testing.T) {
			t.Parallel()
			f := newFixture(t, "a")
			killAtEachWrite(f, importStatefulSet, func() { prepare(f) }, func() {
				f.reconcile()
				err := f.run(importStatefulSet + " --undo")
				f.requireOneOutcome(err, fmt.Sprint(f.sess.Out))
			})
		})
		for name, delay := range map[string]int{"answered at once": 0, "answered one step late": 2, "answered at the end": 1000} {
			t.Run(source+"/"+name, func(t *testing.T) {
				t.Parallel()
				f := newFixture(t, "a")
				for at := 3; f.undoDuringMove(func() { prepare(f) }, at, at+delay); at += sweepStride() {
					t.Logf("asked at step %d", at)
				}
			})
		}
	}
}

// undoDuringMove suspends a move before or after two of its writes, to start --undo and to confirm it. It returns false if the move has fewer.
func (f *fixture) undoDuringMove(prepare func(), askAt, answerAt int) bool {
	f.disarm()
	f.resetKubernetes()
	prepare()
	var undo *prompt
	var hook func(client.Object) error
	count := -1
	hook = func(client.Object) error {
		f.onWrite = nil
		if count++; count == askAt {
			undo = f.startPrompt("old --into demo --undo")
		}
		if count == answerAt {
			_ = undo.answer("y")
		}
		f.onWrite = hook
		return nil
	}
	f.onWrite = hook
	moveErr := f.run(importStatefulSet)
	if f.onWrite = nil; undo == nil {
		return false
	}
	undoErr := undo.answer("y")
	if isDone := strings.Contains(undo.out.String(), "Done"); isDone == (moveErr == nil) {
		f.Errorf("the move has %v, and the undo %v:\n%s", moveErr, undoErr, &undo.out)
	}
	f.requireOneOutcome(undoErr, undo.out.String())
	return !f.Failed()
}

// TestOldQuestionOfMove verifies that a late answer does not disturb a move that another command has continued.
func TestOldQuestionOfMove(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "a")
	for _, answer := range []string{"n", "y"} {
		f.disarm()
		f.resetKubernetes()
		first := f.startPrompt("old --into demo")
		f.runUntilStopped(importStatefulSet)
		if err := first.answer(answer); answer == "n" {
			plugintest.RequireExitCode(t, err, exit.Stalled, "another command has continued this move")
		} else {
			f.must(err)
		}
		f.must(f.run(importStatefulSet))
		f.requireOpen()
		f.requireRedirected()
	}
}

// TestOldQuestionOfCompletedMove verifies that a late refusal reports what is true.
func TestOldQuestionOfCompletedMove(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "a")
	first := f.startPrompt("old --into demo")
	f.must(f.run(importStatefulSet))
	if err := first.answer("n"); err != nil || !strings.Contains(first.out.String(), "old has moved to demo") {
		t.Errorf("got %v:\n%s", err, &first.out)
	}
}

// TestOldQuestionOfUndo verifies that a late answer does not undo a later move.
func TestOldQuestionOfUndo(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "a")
	f.runUntilStopped(importStatefulSet)
	undo := f.startPrompt("old --into demo --undo")
	f.must(f.run(importStatefulSet + " --undo"))
	f.runUntilStopped(importStatefulSet)
	plugintest.RequireExitCode(t, undo.answer("y"), exit.Stalled, "is being moved")
	f.requireWritable(false)
	f.must(f.run(importStatefulSet))
	f.requireRedirected()
}

// TestUndoWaitsForVolumePolicy verifies that a deletion is retried while the admission policy still sees the deleted EtcdCluster.
func TestUndoWaitsForVolumePolicy(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "a")
	f.runUntilStopped(importStatefulSet)

	wasDenied := false
	f.onWrite = func(o client.Object) error {
		if _, isPVC := o.(*corev1.PersistentVolumeClaim); !isPVC || wasDenied {
			return nil
		}
		wasDenied = true
		denial := errors.New("ValidatingAdmissionPolicy 'quorate-protect-volumes' with binding 'quorate-protect-volumes' denied request")
		return apierrors.NewForbidden(corev1.Resource("persistentvolumeclaims"), o.GetName(), denial)
	}
	f.must(f.run(importStatefulSet + " --undo"))

	err := f.api.Get(t.Context(), client.ObjectKey{Namespace: f.sess.Namespace, Name: "data-demo-0"}, &corev1.PersistentVolumeClaim{})
	if !wasDenied || !apierrors.IsNotFound(err) {
		t.Errorf("denied: %t, and reading the PVC returned %v", wasDenied, err)
	}
}

// TestSourceReturnsEmpty verifies both ways forward after a loss of the source's data that nothing has announced.
func TestSourceReturnsEmpty(t *testing.T) {
	t.Parallel()
	for _, deletesTarget := range []bool{false, true} {
		f := newFixture(t, "a")
		f.loseDataAtRestart(false)
		f.runUntilStopped(importStatefulSet)
		target, advice := get[v1alpha1.EtcdCluster](f, "demo"), "EtcdCluster demo keeps the data"
		if deletesTarget {
			advice = "The volumes of demo stay"
			f.must(f.api.Delete(t.Context(), target))
		}
		plugintest.RequireExitCode(t, f.run(importStatefulSet+" --undo"), exit.Stalled, "has lost data", "stopped again", advice)
		if replicas := *get[appsv1.StatefulSet](f, "old").Spec.Replicas; replicas != 0 {
			t.Errorf("the empty etcd keeps %d replicas", replicas)
		}
		if get[corev1.Service](f, "old").Spec.Selector["app"] != "" {
			t.Error("the Service leads to the empty etcd")
		}
		get[corev1.PersistentVolumeClaim](f, "data-demo-0")
		if deletesTarget {
			recreated := &v1alpha1.EtcdCluster{ObjectMeta: named("demo")}
			f.create(recreated)
			plugintest.RequireExitCode(t, f.run(importStatefulSet), exit.Stalled, "wait, and repeat the command")
			recreated.Status = target.Status
			f.must(f.api.Status().Update(t.Context(), recreated))
		}

		f.editSet(func(s *appsv1.StatefulSetSpec) { s.Replicas = new(int32(1)) }) // A deployment tool starts it.
		f.stdin = "no\n"
		plugintest.RequireExitCode(t, f.run("old --into demo"), exit.Stalled, "not confirmed", "To continue")
		f.requireOutput("has started without its data")
		f.must(f.run(importStatefulSet + " --discard-source-writes"))
		f.requireOpen()
		f.requireRedirected()
	}
}

// TestRestartIsReported verifies that a command says that it has rolled an earlier move back, even if it then cannot begin a new one.
func TestRestartIsReported(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "a")
	f.runUntilStopped(importStatefulSet)
	f.must(f.api.Delete(t.Context(), get[v1alpha1.EtcdCluster](f, "demo")))

	plugintest.RequireExitCode(t, f.run(importStatefulSet), exit.Usage, "PVCs of an earlier EtcdCluster")
	f.requireOutput("is canceled: old accepts writes again")
}

// TestRecreatedTargetOfStoppedSource verifies that a cluster on the kept volumes opens if no undo has started the source again.
func TestRecreatedTargetOfStoppedSource(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "a")
	f.runUntilStopped(importStatefulSet)
	target, recreated := get[v1alpha1.EtcdCluster](f, "demo"), &v1alpha1.EtcdCluster{ObjectMeta: named("demo")}
	f.must(f.api.Delete(t.Context(), target))
	f.create(recreated)
	recreated.Status = target.Status
	f.must(f.api.Status().Update(t.Context(), recreated))
	f.must(f.run(importStatefulSet))
	f.requireOpen()
	f.requireRedirected()
}

// TestEmptySourceCatchesUp verifies that the revision alone does not pass for the data, after a deployment has started the source again.
func TestEmptySourceCatchesUp(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "a")
	f.loseDataAtRestart(true)
	f.runUntilStopped(importStatefulSet)
	f.editSet(func(s *appsv1.StatefulSetSpec) { s.Replicas = new(int32(1)) })
	f.connect(clientv3.Config{Endpoints: []string{f.emptyURL}, Logger: zap.NewNop()})
	for range 10 {
		f.requireWritable(true)
	}
	f.stdin = "no\n"
	plugintest.RequireExitCode(t, f.run("old --into demo"), exit.Stalled, "not confirmed", "To continue")
	f.requireOutput("has accepted writes that demo lacks")
	plugintest.RequireExitCode(t, f.run(importStatefulSet+" --undo"), exit.Stalled, "may have lost its data", "To finish the move")
	f.must(f.run(importStatefulSet + " --discard-source-writes"))
	f.requireOpen()
	f.requireRedirected()
}

// TestUndoWaitsForReadiness verifies that the Service keeps the old pods until one is ready, and that the undo is not done before.
func TestUndoWaitsForReadiness(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "a")
	f.runUntilStopped(importStatefulSet)
	f.unreadyPods = true
	plugintest.RequireExitCode(t, f.run(importStatefulSet+" --undo --timeout 3s"), exit.Failed, "No pod of old is ready", undoStatefulSet)
	if f.requireWritable(true); !get[corev1.Service](f, "old").Spec.PublishNotReadyAddresses {
		t.Error("the Service is empty")
	}
	f.unreadyPods = false
	f.must(f.api.Delete(t.Context(), get[corev1.Pod](f, "old-0")))
	f.must(f.run(importStatefulSet + " --undo"))
	f.requireRestored()
}
