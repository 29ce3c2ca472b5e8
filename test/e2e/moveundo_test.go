//go:build e2e

package e2e

import (
	"context"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestMoveUndoneWithSlowReadiness undoes a move whose source has stopped, and whose pods need the chart's 60 seconds to become ready.
// The old Service has a ready endpoint at all times, and the source accepts writes when the command ends.
func TestMoveUndoneWithSlowReadiness(t *testing.T) {
	tier.Declare(t, 186*tier.Seconds, tier.Kubelets, tier.OlderLines, tier.Helm)
	t.Parallel()
	m := newBitnamiMove(t, bitnamiChart())
	app := m.startApplicationPod(oldName)
	m.interruptWhileStopping()

	stopSampling := m.sampleEndpoints(oldName)
	out := m.runPlugin(m.command("--undo", "--yes")...)
	t.Log(out)
	assertContains(t, out, "Done")
	service, set := &corev1.Service{}, &appsv1.StatefulSet{}
	m.read(oldName, service)
	m.read(oldName, set)
	if service.Spec.PublishNotReadyAddresses || set.Status.ReadyReplicas == 0 {
		t.Errorf("after the undo, %d pods are ready, and the Service is %+v", set.Status.ReadyReplicas, service.Spec)
	}
	must(t, errorOf(m.login(m.portForward(oldName+"-0", clientPort), nil, m.root).Put(callContext(t), "/app/undone", "")))
	m.waitForStatefulSet(oldName, 3)
	if empty, total := stopSampling(); empty > 0 {
		t.Errorf("the Service had no ready endpoint in %d of %d samples", empty, total)
	}

	m.waitForDeletion(&v1alpha1.EtcdCluster{Name: m.name})
	m.waitForDeletion(&corev1.PersistentVolumeClaim{Name: m.pvcName(0)})
	m.runPodToCompletion(m.newPlaintextClientPod("by-pod-name", oldName+"-2."+oldHeadless, "put", "/app/undone", ""))
	app.verify() // The lock's owner gives up if it cannot renew its lease.
}

// sampleEndpoints lists the endpoints of a Service until stop is called, which returns how often none was ready.
func (ns *namespace) sampleEndpoints(service string) (stop func() (empty, total int)) {
	ctx, cancel := context.WithCancel(ns.t.Context())
	done, empty, total := make(chan struct{}), 0, 0
	go func() {
		defer close(done)
		for ticks := time.Tick(pollInterval); ctx.Err() == nil; <-ticks {
			if addresses, err := ns.listReadyAddresses(ctx, service); err == nil {
				if total++; len(addresses) == 0 {
					empty++
				}
			}
		}
	}()
	return func() (int, int) {
		cancel()
		<-done
		return empty, total
	}
}

// TestMoveFinishedOnKeptVolumes deletes the target after a source without persistence has stopped, so that its PVCs have the only copy.
// No undo deletes them, and the section of docs/move.md that the command names finishes the move.
func TestMoveFinishedOnKeptVolumes(t *testing.T) {
	tier.Declare(t, 93*tier.Seconds, tier.Kubelets, tier.OlderLines, tier.Helm)
	t.Parallel()
	m := newBitnamiMove(t, bitnamiChart(), withFastReadiness, withoutPersistence)
	app := m.startApplicationPod(oldName)
	m.interruptWhileStopping()
	assertContains(t, m.runFailing(m.command("--undo", "--yes")...), "no persistent volume")

	deleted := m.object()
	m.remove(deleted)
	m.waitForDeletion(deleted)
	assertContains(t, m.runFailing(m.command("--undo", "--yes")...), "move.md#start-on-the-kept-volumes")
	m.assertPVCsKept(m.pvcName(0), m.pvcName(1), m.pvcName(2))

	page := m.loadDocPage("docs/move.md")
	m.applyText("   apiVersion: etcd.quorate.dev/v1alpha1\n   kind: EtcdCluster\n   metadata: {name: demo}\n" + page.findBlock("the number of PVCs"))
	page.runIn(t.TempDir(), page.findBlock("kubectl wait"))
	t.Log(m.runPlugin(m.command("--yes")...))
	m.waitForStatefulSet(oldName, 0)
	m.writeToTarget()
	m.assertOldNamesServeTarget("finished")
	app.verify()
}
