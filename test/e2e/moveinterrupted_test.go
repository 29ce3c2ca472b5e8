//go:build e2e

package e2e

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/test/cure"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestMoveInterrupted verifies that at most one side accepts writes, and that a lock has at most one owner, wherever a move is interrupted.
func TestMoveInterrupted(t *testing.T) {
	tier.Declare(t, 234*tier.Seconds)
	t.Parallel()
	for name, test := range map[string]func(*interruptedMove){
		"continue": (*interruptedMove).testContinue, "cancel": (*interruptedMove).testCancel, "undo": (*interruptedMove).testUndo,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(newInterruptedMove(t))
		})
	}
}

// interruptedMove is a move from the StatefulSet old to the cluster demo, with an application, and an operator that the test may stop.
type interruptedMove struct {
	*cluster
	operator *operator
	source   *clientv3.Client
	app      *applicationPod
	file     string
}

func newInterruptedMove(t *testing.T) *interruptedMove {
	t.Helper()
	ns := newNamespace(t)
	m := &interruptedMove{cluster: &cluster{ns, "demo"}, operator: ns.installOperator(), source: ns.startPlainEtcd()}
	m.app, m.file = ns.startApplicationPod("old-client"), ns.writeClusterFile(newEtcdCluster("demo", 1, withOperator(m.operator.identity())))
	return m
}

func (m *interruptedMove) command(flags ...string) []string {
	return append([]string{"import", "old", "-f", m.file, "--etcd-password-secret=old-root/password", "--pause-limit=10m", "--yes"}, flags...)
}

// testContinue kills the plugin in steps 1, 3 and 6, and the Job in step 2. The operator is down in steps 3 and 5.
func (m *interruptedMove) testContinue() {
	m.killPluginWhen("the target exists", func(ctx context.Context) error {
		return testEnv.Get(ctx, m.key(m.name), &v1alpha1.EtcdCluster{})
	}, m.command()...)
	m.runPlugin(m.command("--prepare")...)
	m.killJobPod()
	m.app.waitForWrites()

	m.operator.stop()
	m.killPluginWhen("the source is fenced", checkHasAlarm(m.source), m.command()...)
	m.operator.start()
	m.waitForMovePhase(v1alpha1.MoveFenced)
	moving := m.waitForCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, string(reason.Moving), " import old ", " -f "+m.file, "--undo")
	followed := cure.Follow(m.t, advice.ContinueMove).Reached(readMessage(moving, v1alpha1.ConditionReady))
	target := m.login(m.portForward(m.memberName(0), clientPort), nil, rootUser)
	_, err := target.AlarmDisarm(callContext(m.t), &clientv3.AlarmMember{}) // as etcdctl alarm disarm does
	m.t.Logf("alarm disarm returns %v", err)
	m.assertFenced("the source", m.source)
	m.assertFenced("the target, after alarm disarm,", target)

	m.operator.stop()
	m.killPluginWhen("the source has stopped", func(context.Context) error {
		if m.object().Annotations[v1alpha1.AnnotationSourceStopped] == "" {
			return errors.New("the target lacks the annotation")
		}
		return nil
	}, m.command()...)
	m.assertUndoRefused()
	m.assertFenced("the target, without its operator,", target)
	m.operator.start()
	m.t.Log(m.runPlugin(m.command()...))
	ready := m.waitForReady()
	if ready.Spec.Bootstrap != nil {
		m.t.Errorf("spec.bootstrap is still %+v", ready.Spec.Bootstrap)
	}
	followed.Cured(readyCondition(ready).Reason)
	m.assertUndoRefused()
	m.app.verifyWithLock()
}

// testCancel cancels a move after its rehearsal, and one whose source has accepted writes after the copy. A manifest alone stops nobody.
func (m *interruptedMove) testCancel() {
	m.runPlugin(m.command("--prepare")...)
	manifest := newEtcdCluster("applied", 1, withOperator(m.operator.identity()))
	manifest.Spec.Bootstrap, manifest.Spec.TLS = m.object().Spec.Bootstrap, m.object().Spec.TLS
	m.create(manifest)
	(&cluster{m.namespace, manifest.Name}).waitForMovePhase(v1alpha1.MoveRehearsed)
	m.app.waitForWrites()
	m.remove(manifest)
	m.runPlugin(m.command("--undo")...)
	m.assertUndone()

	m.killPluginWhen("the source is fenced", checkHasAlarm(m.source), m.command()...)
	m.waitForMovePhase(v1alpha1.MoveFenced)
	must(m.t, errorOf(m.source.AlarmDisarm(callContext(m.t), &clientv3.AlarmMember{})))
	m.app.waitForWrites()
	out, err := m.pluginCommand(longContext(m.t), m.command()...).CombinedOutput()
	if m.t.Logf("%s", out); err == nil {
		promise.Broken(m.t, "the move has continued, although the source has accepted writes after the copy")
	}
	m.assertPVCsKept(m.pvcName(0)) // Without its fence, the source cannot show that it has all data of the copy.
	_, deletion, _ := strings.Cut(string(out), "delete them: kubectl ")
	runCommand(m.t, testEnv.toolPath("kubectl"), strings.Fields(deletion)...)
	m.assertUndone()
	m.app.verifyWithLock()
}

// testUndo returns from steps 3 and 4, and from step 5, in which the source has stopped and the application reads from the target.
func (m *interruptedMove) testUndo() {
	m.runPlugin(m.command("--prepare")...)
	m.operator.stop()
	m.killPluginWhen("the source is fenced", checkHasAlarm(m.source), m.command()...)
	m.runPlugin(m.command("--undo")...)
	m.assertUndone()
	m.operator.start()

	m.killPluginWhen("the source is fenced", checkHasAlarm(m.source), m.command()...)
	m.waitForMovePhase(v1alpha1.MoveFenced)
	m.runPlugin(m.command("--undo")...)
	m.assertUndone()

	// etcd waits for the application's watch until it is killed.
	m.killPluginWhen("the source is stopping", checkScaledToZero(m.key("old")), m.command()...)
	m.waitForStatefulSet("old", 0)
	m.assertFenced("the target", m.login(m.portForward(m.memberName(0), clientPort), nil, rootUser))
	m.t.Log(m.runPlugin(m.command("--undo")...))
	m.assertUndone()
	// The lock's owner gives up if no etcd answers for its TTL.
	// A login just before the target stops can still end a watch, as at a restart of plain etcd: see TestRestartEndsWatchAfterLogin.
	m.app.verify("invalid auth token")
}

func readyCondition(o *v1alpha1.EtcdCluster) *metav1.Condition {
	return meta.FindStatusCondition(o.Status.Conditions, v1alpha1.ConditionReady)
}

// killJobPod kills the pod that waits for the fence.
func (m *interruptedMove) killJobPod() {
	m.t.Helper()
	pods := &corev1.PodList{}
	must(m.t, testEnv.List(callContext(m.t), pods, client.InNamespace(m.namespace.name), client.HasLabels{batchv1.JobNameLabel}))
	i := slices.IndexFunc(pods.Items, func(p corev1.Pod) bool { return p.Status.Phase == corev1.PodRunning })
	if i < 0 {
		m.t.Fatalf("none of %d pods of Jobs runs", len(pods.Items))
	}
	m.remove(&pods.Items[i], client.GracePeriodSeconds(0))
}

func (m *interruptedMove) assertUndoRefused() {
	m.t.Helper()
	if out, err := m.pluginCommand(longContext(m.t), m.command("--undo")...).CombinedOutput(); err == nil {
		promise.Broken(m.t, "--undo succeeds although the target may accept writes:\n%s", out)
	}
	m.waitForStatefulSet("old", 0)
}

// assertUndone checks that the target and its volume are gone, and that the application writes to the source, which has kept its volume.
func (m *interruptedMove) assertUndone() {
	m.t.Helper()
	m.waitForDeletion(&v1alpha1.EtcdCluster{Name: m.name})
	m.waitForDeletion(&corev1.PersistentVolumeClaim{Name: m.pvcName(0)})
	m.assertPVCsKept("data-old-0")
	m.waitForStatefulSet("old", 1)
	m.app.waitForWrites()
}
