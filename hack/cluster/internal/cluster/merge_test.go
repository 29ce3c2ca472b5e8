package cluster

import (
	"testing"

	"github.com/quorate/quorate/hack/cluster/internal/network"
	"github.com/quorate/quorate/hack/cluster/internal/state"
)

func TestMerge(t *testing.T) {
	l, err := state.NewLayout(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	c, err := mergeOptions(l, UpOptions{})
	if err != nil || len(c.Nodes) != 3 || c.Family != network.IPv4 || c.Domain != "cluster.local" || c.Port == 0 {
		t.Fatalf("defaults: %+v, %v", c, err)
	}
	if err := l.Save(c); err != nil {
		t.Fatal(err)
	}
	for name, opts := range map[string]UpOptions{
		"another family": {Family: network.Dual},
		"another domain": {Domain: "other"},
		"fewer nodes":    {Nodes: 2},
		"too many nodes": {Nodes: network.MaxNodes + 1},
	} {
		if _, err := mergeOptions(l, opts); err == nil {
			t.Errorf("%s was accepted", name)
		}
	}
	scaledUp, err := mergeOptions(l, UpOptions{Nodes: 5, Family: network.IPv4})
	if err != nil || len(scaledUp.Nodes) != 5 || scaledUp.Port != c.Port {
		t.Fatalf("after scaling up: %+v, %v", scaledUp, err)
	}
	for range 2 { // the second merge must not add another control-plane node
		c, err = mergeOptions(l, UpOptions{Nodes: 3, ControlPlane: true})
		if err != nil || c.WorkerCount() != 3 || len(c.Nodes) != 4 || !c.Nodes[3].IsControlPlane() {
			t.Fatalf("with a control plane's node: %+v, %v", c, err)
		}
		if err := l.Save(c); err != nil {
			t.Fatal(err)
		}
	}
	if c, err = mergeOptions(l, UpOptions{Nodes: 4}); err != nil || c.WorkerCount() != 4 || c.Nodes[4].Name != "node-4" {
		t.Fatalf("after scaling up with a control-plane node: %+v, %v", c, err)
	}
}
