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
)

// TestHostileMember: in one namespace the tenant puts another image into the members' pods. It
// speaks the agent's protocol and etcd's with the members' certificates, and lies in every way that
// test/hostile knows. Beside them another tenant's cluster is created, scaled and healed while it is
// written to; the operator neither dies nor grows, nor connects to where it is led. It is not parallel, so that the
// operator's memory tells of this alone.
func TestHostileMember(t *testing.T) {
	tenant, other := newSpace(t), newSpace(t)
	other.mayCollect("collector")
	token := other.account("collector")
	memory := func() int { return metric(t, token, "process_resident_memory_bytes") >> 20 }
	hostiles := &betrayed{tenant.etcd("demo", 3), map[string]bool{}}
	alone, calm := newSpace(t).careFor("alone")
	alone.verify(alone.c.client())
	alone.c.delete()
	hostiles.waitReady()
	before, restarts := memory(), operatorRestarts(t)
	eventually(t, long, "the first lie is told", hostiles.tell(1))

	w, took := other.careFor("demo")
	t.Logf("a cluster was created, scaled and healed in %s, and beside hostile members in %s", calm, took)
	if took > 3*calm+time.Minute { // the machine may have become busier, but an operator that waits for liars takes minutes
		t.Errorf("beside hostile members a cluster was created, scaled and healed in %s, without them in %s", took, calm)
	}
	w.progress(50)

	eventually(t, long, "every lie is told over both protocols", hostiles.tell(2*len(hostile.Lies)))
	w.verify(w.c.client())
	after := memory()
	t.Logf("the operator takes %d MiB, before %d MiB", after, before)
	if after > before+64 {
		t.Errorf("the operator has grown from %d to %d MiB", before, after)
	}
	if now := operatorRestarts(t); now != restarts {
		t.Errorf("the operator's pods with their restarts were %s, and are %s", restarts, now)
	}
}

// careFor has a cluster created, scaled and healed under a writer, and says how long that took.
func (s *space) careFor(name string) (*writer, time.Duration) {
	s.t.Helper()
	began := time.Now()
	c := s.readyEtcd(name, 1)
	w := c.writer("")
	c.scaleTo(3)
	c.waitReady()
	before := c.identities()
	c.loseVolume(1)
	c.awaitReplaced(1, before)
	c.settled(c.waitReady())
	return w, time.Since(began)
}

// betrayed is a cluster whose pods lie.
type betrayed struct {
	*cluster
	told map[string]bool // by protocol and lie
}

// tell returns a check that the operator has asked often enough to be told so many different lies,
// and that it was led nowhere. Whatever honest pod is there gets the tenant's image.
func (b *betrayed) tell(lies int) func(context.Context) error {
	return func(ctx context.Context) error {
		for name, pod := range b.pods() {
			if pod.Spec.Containers[0].Image != clientImage {
				base := pod.DeepCopy()
				pod.Spec.Containers[0].Image = clientImage
				if err := world.Patch(ctx, &pod, client.MergeFrom(base)); client.IgnoreNotFound(err) != nil {
					return err
				}
				continue
			}
			out, err := b.log(ctx, name)
			if err != nil {
				continue // it has not started
			}
			for line := range strings.Lines(out) {
				if strings.HasPrefix(line, "misled") {
					b.t.Fatalf("somebody followed %s elsewhere: %s", name, line)
				}
				if strings.HasPrefix(line, "told") {
					b.told[line] = true
				}
			}
		}
		if len(b.told) < lies {
			return fmt.Errorf("only these were told: %v", b.told)
		}
		return nil
	}
}

// operatorRestarts names the operator's pods, each with how often its container was started again.
func operatorRestarts(t *testing.T) string {
	t.Helper()
	list := &corev1.PodList{}
	if err := world.List(bounded(t), list, client.InNamespace(systemNamespace)); err != nil {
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

// metric reads one number of the operator's that bears no labels.
func metric(t *testing.T, token, name string) int {
	t.Helper()
	_, text := scrape(t, operatorMetrics(t), token)
	for line := range strings.Lines(text) {
		if value, ok := strings.CutPrefix(strings.TrimSpace(line), name+" "); ok {
			n, err := strconv.ParseFloat(value, 64)
			if err != nil {
				t.Fatal(err)
			}
			return int(n)
		}
	}
	t.Fatalf("the operator tells no %s: %.200s", name, text)
	return 0
}
