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
)

// TestDrain: a node is drained under the leader. The budget lets one go and not
// a second, clients lose nothing, and the member is back with its node.
func TestDrain(t *testing.T) {
	c := newSpace(t).readyEtcd("demo", 3)
	v := c.chooseVictim()
	before := c.identities()
	l := c.load(relaxed)
	l.phase("drain")
	uncordon := c.drain(v.node)
	c.survives(v)
	// kubectl tries every five seconds.
	if err := c.tryDrain(v.otherNode, 8*time.Second); err == nil || !strings.Contains(err.Error(), "disruption budget") {
		t.Errorf("the budget did not refuse to drain %s, while %s is away: %v", v.otherNode, v.pod, err)
	}
	c.uncordon(v.otherNode)
	l.progress(20)
	uncordon()
	o := c.waitReady()
	if now := c.identities(); !maps.Equal(before.ids, now.ids) {
		promise.Broken(t, "the members are %v, they were %v", now.ids, before.ids)
	}
	if n := c.restarted(before); n != 1 {
		t.Errorf("%d members have restarted, want the one", n)
	}
	if gap := l.finish(); gap >= election {
		t.Errorf("no write succeeded for %s: the leader had not handed over", gap)
	}
	c.settled(o)
}

// TestDrainDuringRemoval: a healthy member is replaced. From its removal on, no other member may be evicted,
// although its pod is ready for a moment longer.
func TestDrainDuringRemoval(t *testing.T) {
	t.Parallel()
	c := newSpace(t).readyEtcd("demo", 3)
	before, stays := c.identities(), c.dial(c.member(0))
	twoVoters := func() bool {
		voters := slices.DeleteFunc(c.memberList(stays).Members, func(m *etcdserverpb.Member) bool { return m.IsLearner })
		return len(voters) == 2
	}
	eviction := &policyv1.Eviction{
		ObjectMeta:    metav1.ObjectMeta{Namespace: c.space.name, Name: c.member(1)},
		DeleteOptions: &metav1.DeleteOptions{DryRun: []string{metav1.DryRunAll}},
	}
	kubectl(t, "-n", c.space.name, "annotate", "etcd", c.name, v1alpha1.AnnotationReplace+"="+before.ids[c.member(2)])
	// Without a pause: the moment lasts some tenths of a second.
	for deadline := time.Now().Add(long); !twoVoters(); {
		if time.Now().After(deadline) {
			t.Fatal("the member is not removed")
		}
	}
	for range 20 {
		evict := world.clientset.CoreV1().RESTClient().Post().Namespace(c.space.name).Resource("pods").Name(eviction.Name).SubResource("eviction")
		err := evict.Body(eviction).MaxRetries(0).Do(bounded(t)).Error()
		if err == nil && twoVoters() {
			promise.Broken(t, "one of two voters may be evicted")
		}
		if err != nil && !apierrors.IsTooManyRequests(err) {
			t.Fatal(err)
		}
	}
	c.awaitReplaced(2, before)
}

// drain drains a node of this cluster's members, and returns what ends that.
func (c *cluster) drain(node string) (end func()) {
	c.t.Helper()
	c.t.Cleanup(func() { c.uncordon(node) })
	if err := c.tryDrain(node, medium); err != nil {
		c.t.Fatal(err)
	}
	return func() { c.uncordon(node) }
}

func (c *cluster) tryDrain(node string, limit time.Duration) error {
	out, err := tryKubectl(c.t, "drain", node, "--pod-selector="+v1alpha1.LabelCluster+"="+c.name, "--timeout="+limit.String())
	if err != nil {
		return errors.New(out)
	}
	return nil
}

func (c *cluster) uncordon(node string) {
	c.t.Helper()
	kubectl(c.t, "uncordon", node)
}
