//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/test/hostile"
	"github.com/quorate/quorate/test/tier"
)

// TestHostileMember verifies that malicious members cannot harm the operator or other tenants. One tenant replaces the
// image in its member pods. That image serves the agent and etcd protocols with the members' certificates, and sends
// every malicious response in test/hostile. Meanwhile another tenant's cluster is created, scaled and repaired under
// load. The operator must not crash, grow in memory, or follow a redirect.
//
// It is not parallel, so that other tests do not affect the operator's memory.
func TestHostileMember(t *testing.T) {
	tier.Declare(t, 65*tier.Seconds, tier.Kubelets)
	tenant, otherTenant := newNamespace(t), newNamespace(t)
	otherTenant.grantMetricsAccess("collector")
	token := otherTenant.createServiceAccount("collector")
	memoryMiB := func() int { return readMetric(t, token, "process_resident_memory_bytes") >> 20 }
	attacker := &hostileCluster{tenant.createCluster("demo", 3), map[string]bool{}}
	baselineWriter, baseline := newNamespace(t).runClusterLifecycle("alone")
	baselineWriter.verify(baselineWriter.c.client())
	baselineWriter.c.delete()
	attacker.waitForReady()
	before, restarts := memoryMiB(), operatorRestarts(t)
	eventually(t, longTimeout, "the first malicious response is sent", attacker.checkAttacksSent(1))

	w, elapsed := otherTenant.runClusterLifecycle("demo")
	t.Logf("a cluster was created, scaled and healed in %s, and beside hostile members in %s", baseline, elapsed)
	if elapsed > 3*baseline+time.Minute { // The machine may have become busier, but an operator that blocks on hostile members takes minutes longer.
		t.Errorf("beside hostile members a cluster was created, scaled and healed in %s, without them in %s", elapsed, baseline)
	}
	w.waitForWrites(50)

	eventually(t, longTimeout, "every malicious response is sent over both protocols", attacker.checkAttacksSent(2*len(hostile.Attacks)))
	w.verify(w.c.client())
	after := memoryMiB()
	t.Logf("the operator takes %d MiB, before %d MiB", after, before)
	if after > before+64 {
		t.Errorf("the operator has grown from %d to %d MiB", before, after)
	}
	if current := operatorRestarts(t); current != restarts {
		t.Errorf("the operator's pods with their restarts were %s, and are %s", restarts, current)
	}
}

// runClusterLifecycle creates a cluster, scales it and replaces a member while a writer runs. It returns the writer
// and the elapsed time.
func (ns *namespace) runClusterLifecycle(name string) (*writer, time.Duration) {
	ns.t.Helper()
	startTime := time.Now()
	c := ns.createReadyCluster(name, 1)
	w := c.startWriter("")
	c.scaleTo(3)
	c.waitForReady()
	before := c.identities()
	c.deleteVolume(1)
	c.waitForReplacement(1, before)
	c.assertConverged(c.waitForReady())
	return w, time.Since(startTime)
}

// hostileCluster is a cluster whose pods send malicious responses.
type hostileCluster struct {
	*cluster
	attacksSent map[string]bool // keyed by the log line, which names the protocol and the attack
}

// checkAttacksSent returns a check that the pods have sent at least count different malicious responses, and that the
// operator followed no redirect. The check also sets the hostile image on every pod that lacks it.
func (c *hostileCluster) checkAttacksSent(count int) func(context.Context) error {
	return func(ctx context.Context) error {
		for name, pod := range c.pods() {
			if pod.Spec.Containers[0].Image != clientImage {
				base := pod.DeepCopy()
				pod.Spec.Containers[0].Image = clientImage
				if err := testEnv.Patch(ctx, &pod, client.MergeFrom(base)); client.IgnoreNotFound(err) != nil {
					return err
				}
				continue
			}
			out, err := c.podLog(ctx, name)
			if err != nil {
				continue // the container has not started yet
			}
			for line := range strings.Lines(out) {
				if strings.HasPrefix(line, "misled") {
					c.t.Fatalf("a client followed a redirect from %s: %s", name, line)
				}
				if strings.HasPrefix(line, "told") {
					c.attacksSent[line] = true
				}
			}
		}
		if len(c.attacksSent) < count {
			return fmt.Errorf("only these were sent: %v", c.attacksSent)
		}
		return nil
	}
}

// operatorRestarts returns the names and restart counts of the operator's pods.
func operatorRestarts(t *testing.T) string {
	t.Helper()
	list := &corev1.PodList{}
	if err := testEnv.List(callContext(t), list, client.InNamespace(systemNamespace)); err != nil {
		t.Fatal(err)
	}
	var restarts []string
	for _, p := range list.Items {
		for _, c := range p.Status.ContainerStatuses {
			restarts = append(restarts, fmt.Sprintf("%s:%d", p.Name, c.RestartCount))
		}
	}
	return strings.Join(restarts, " ")
}

// readMetric returns the value of an operator metric that has no labels.
func readMetric(t *testing.T, token, name string) int {
	t.Helper()
	_, text := scrapeMetrics(t, forwardMetricsPort(t), token)
	for line := range strings.Lines(text) {
		if value, ok := strings.CutPrefix(strings.TrimSpace(line), name+" "); ok {
			n, err := strconv.ParseFloat(value, 64)
			if err != nil {
				t.Fatal(err)
			}
			return int(n)
		}
	}
	t.Fatalf("the operator has no metric %s: %.200s", name, text)
	return 0
}
