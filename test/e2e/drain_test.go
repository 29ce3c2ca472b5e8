package e2e

import (
	"errors"
	"maps"
	"strings"
	"testing"
	"time"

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
