//go:build e2e

package e2e

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestDrain verifies a drain of the leader's node. The PodDisruptionBudget allows one eviction but not a second,
// clients lose no write, and the member returns when its node is uncordoned.
func TestDrain(t *testing.T) {
	tier.Declare(t, 34*tier.Seconds)
	c := newNamespace(t).createReadyCluster("demo", 3)
	v := c.chooseVictim()
	before := c.identities()
	l := c.startLoad(lightLoad)
	l.startPhase("drain")
	uncordon := c.drain(v.node)
	c.waitForFailover(v)
	// kubectl retries the eviction every five seconds.
	if err := c.tryDrain(v.otherNode, 8*time.Second); err == nil || !strings.Contains(err.Error(), "disruption budget") {
		t.Errorf("the budget did not refuse to drain %s, while %s is away: %v", v.otherNode, v.pod, err)
	}
	c.uncordon(v.otherNode)
	l.waitForWrites(20)
	uncordon()
	o := c.waitForReady()
	if current := c.identities(); !maps.Equal(before.memberIDs, current.memberIDs) {
		promise.Broken(t, "the members are %v, they were %v", current.memberIDs, before.memberIDs)
	}
	if n := c.countRestarted(before); n != 1 {
		t.Errorf("%d members have restarted, want 1", n)
	}
	if gap := l.stopAndVerify(); gap >= electionTimeout {
		t.Errorf("no write succeeded for %s: the leader had not handed over", gap)
	}
	c.assertConverged(o)
}

// TestDrainDuringRemoval verifies that no other member can be evicted once a healthy member is removed for
// replacement, although the removed member's pod stays ready for a moment.
func TestDrainDuringRemoval(t *testing.T) {
	tier.Declare(t, 22*tier.Seconds)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3)
	before, etcdClient := c.identities(), c.dial(c.memberName(0))
	hasTwoVoters := func() bool {
		voters := slices.DeleteFunc(c.memberList(etcdClient).Members, func(m *etcdserverpb.Member) bool { return m.IsLearner })
		return len(voters) == 2
	}
	eviction := &policyv1.Eviction{
		Namespace: c.namespace.name, Name: c.memberName(1),
		DeleteOptions: &metav1.DeleteOptions{DryRun: []string{metav1.DryRunAll}},
	}
	kubectl(t, "-n", c.namespace.name, "annotate", "etcd", c.name, v1alpha1.AnnotationReplace+"="+before.memberIDs[c.memberName(2)])
	// Poll without a pause, because the window lasts only tenths of a second.
	for deadline := time.Now().Add(longTimeout); !hasTwoVoters(); {
		if time.Now().After(deadline) {
			t.Fatal("the member is not removed")
		}
	}
	for range 20 {
		evict := testEnv.clientset.CoreV1().RESTClient().Post().Namespace(c.namespace.name).Resource("pods").Name(eviction.Name).SubResource("eviction")
		err := evict.Body(eviction).MaxRetries(0).Do(callContext(t)).Error()
		if err == nil && hasTwoVoters() {
			promise.Broken(t, "one of two voters may be evicted")
		}
		if err != nil && !apierrors.IsTooManyRequests(err) {
			t.Fatal(err)
		}
	}
	c.waitForReplacement(2, before)
}

// drain cordons a node and evicts this cluster's members from it.
func (c *cluster) drain(node string) (uncordon func()) {
	c.t.Helper()
	c.t.Cleanup(func() { c.uncordon(node) })
	if err := c.tryDrain(node, mediumTimeout); err != nil {
		c.t.Fatal(err)
	}
	return func() { c.uncordon(node) }
}

func (c *cluster) tryDrain(node string, timeout time.Duration) error {
	out, err := tryKubectl(c.t, "drain", node, "--pod-selector="+v1alpha1.LabelCluster+"="+c.name, "--timeout="+timeout.String())
	if err != nil {
		return errors.New(out)
	}
	return nil
}

func (c *cluster) uncordon(node string) {
	c.t.Helper()
	kubectl(c.t, "uncordon", node)
}
