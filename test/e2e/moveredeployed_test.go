//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/test/cure"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestMoveSurvivesRedeployment deploys the old release again after a move whose objects lack the label for the admission policy, as
// those of an earlier release do. The cluster reports that, and the command in its message repairs it.
func TestMoveSurvivesRedeployment(t *testing.T) {
	tier.Declare(t, 303*tier.Seconds, tier.Kubelets, tier.OlderLines, tier.Helm)
	t.Parallel()
	for name, test := range map[string]func(*testing.T){
		"upgrade": testUpgradeAfterMove, "rollback": testRollbackAfterMove, "ephemeral": testWritableSourceAfterMove,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t)
		})
	}
}

// testUpgradeAfterMove upgrades a release like that in Milvus, which has no hook and no authentication.
func testUpgradeAfterMove(t *testing.T) {
	m := newBitnamiMove(t, bitnamiChart(), withFastReadiness, withoutHook, withoutAuth, likeHelm3)
	m.moveWithoutProtection()
	m.runHelm("upgrade", oldRelease, m.chart, "--reuse-values")
	m.repairFencedSource()
}

// testRollbackAfterMove lets the hook fail, because it may not remove the new members. The rollback then applies the old objects.
func testRollbackAfterMove(t *testing.T) {
	m := newBitnamiMove(t, bitnamiChart(), withFastReadiness, likeHelm3)
	m.moveWithoutProtection()
	before := m.identities()
	out, err := m.tryHelm("upgrade", oldRelease, m.chart, "--reuse-values")
	if err == nil {
		promise.Broken(t, "the hook has removed the new members:\n%s", out)
	}
	assertContains(t, out, "pre-upgrade")
	assertContains(t, kubectl(t, "-n", m.namespace.name, "logs", "job/"+oldName+"-pre-upgrade"), "removing demo-")
	m.runHelm("rollback", oldRelease)
	m.repairFencedSource()
	if n := m.countRestarted(before); n != 0 {
		t.Errorf("%d members have restarted", n)
	}
}

// testWritableSourceAfterMove forces an upgrade with Helm 4, which starts an empty etcd. The repair must not drop its writes silently.
func testWritableSourceAfterMove(t *testing.T) {
	m := newBitnamiMove(t, bitnamiChart(), withFastReadiness, withoutHook, withoutAuth, withoutPersistence)
	m.moveWithoutProtection()
	m.runHelm("upgrade", oldRelease, m.chart, "--reuse-values", "--force-conflicts")
	m.waitForStatefulSet(oldName, 3)
	revived := m.login(m.portForward(oldName+"-0", clientPort), nil, m.root)
	must(t, errorOf(revived.Put(callContext(t), "/app/stray", "")))

	repair := repairCommand(t, m.waitForOldNamesBroken().String())
	assertContains(t, m.runFailing(append(repair, "--yes")...), "accepted writes", "--discard-source-writes")
	if got, err := revived.Get(callContext(t), "/app/stray"); err != nil || got.Count != 1 {
		promise.Broken(t, "the repair has stopped the source without consent: %v, %v", got, err)
	}
	t.Log(m.runPlugin(append(repair, "--discard-source-writes")...))
	m.assertRepaired()
}

func (m *bitnamiMove) moveWithoutProtection() {
	m.t.Helper()
	m.moveAndWrite()
	kubectl(m.t, "-n", m.namespace.name, "label", "statefulset,service", "-l", v1alpha1.LabelReplacedBy, v1alpha1.LabelReplacedBy+"-")
	if broken := findOldNamesBroken(m.object()); broken != nil {
		m.t.Fatalf("right after the move, the cluster reports: %s", broken.Message)
	}
}

// repairFencedSource follows the advice for a source that has restarted with its data. That needs no consent.
func (m *bitnamiMove) repairFencedSource() {
	m.t.Helper()
	for i := range 3 {
		m.waitForRunningPod(fmt.Sprintf("%s-%d", oldName, i))
	}
	broken := m.waitForOldNamesBroken()
	repair := cure.Follow(m.t, advice.RepairOldNames).Reached(broken)
	m.assertFenced("the old etcd", m.login(m.portForward(oldName+"-0", clientPort), nil, m.root))
	m.runPrinted(repair.Command())
	repair.Cured(readyCondition(m.assertRepaired()).Reason)
}

func (m *bitnamiMove) waitForRunningPod(name string) {
	m.t.Helper()
	m.waitForPod(name, "runs", func(p *corev1.Pod) error {
		if p.Status.Phase != corev1.PodRunning {
			return fmt.Errorf("it is %s", p.Status.Phase)
		}
		return nil
	})
}

func findOldNamesBroken(o *v1alpha1.EtcdCluster) *metav1.Condition {
	return meta.FindStatusCondition(o.Status.Conditions, v1alpha1.ConditionOldNamesBroken)
}

// waitForOldNamesBroken waits for a report of the StatefulSet and both Services. The timeout is below the five minutes of docs/after-move.md.
func (m *bitnamiMove) waitForOldNamesBroken() message.Message {
	m.t.Helper()
	status := m.waitForCondition(v1alpha1.ConditionOldNamesBroken, metav1.ConditionTrue, string(reason.OldNamesBroken),
		fmt.Sprintf("StatefulSet %q", oldName), fmt.Sprintf("Service %q", oldName), fmt.Sprintf("Service %q", oldHeadless)).Status
	return diagnosis.Read(status.Conditions, status.Diagnoses, v1alpha1.ConditionOldNamesBroken)
}

// assertRepaired checks that the source has stopped, that the old names serve only the cluster, and that the report ends.
func (m *bitnamiMove) assertRepaired() *v1alpha1.EtcdCluster {
	m.t.Helper()
	m.waitForStatefulSet(oldName, 0)
	m.assertOldNamesServeTarget("repaired")
	m.waitFor("no longer reports its old names", func(o *v1alpha1.EtcdCluster) error {
		if findOldNamesBroken(o) != nil {
			return errors.New("it has the condition")
		}
		return nil
	})
	return m.waitForReady()
}

// repairCommand returns the arguments of the plugin's command in a message.
func repairCommand(t *testing.T, text string) []string {
	t.Helper()
	match := regexp.MustCompile("`kubectl quorate -n [^ ]+ (import [^`]+)`").FindStringSubmatch(text)
	if match == nil {
		t.Fatalf("the message has no command: %s", text)
	}
	return strings.Fields(match[1])
}
