package config

import (
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/hack/cluster/internal/network"
	"github.com/quorate/quorate/hack/cluster/internal/state"
)

var update = flag.Bool("update", false, "rewrite the golden files")

func newTestCluster(f network.Family) (state.NodeLayout, *state.Cluster) {
	c := &state.Cluster{Family: f, Domain: "cluster.local", Port: 7443}
	c.EnsureWorkers(2)
	return state.Layout{Root: "/state", ID: "0123abcd"}.ForNode(c.Nodes[1]), c
}

func TestNodeFilesGolden(t *testing.T) {
	for _, family := range []network.Family{network.IPv4, network.IPv6, network.Dual} {
		l, c := newTestCluster(family)
		files, err := RenderNodeFiles(l, c)
		if err != nil {
			t.Fatal(err)
		}
		for path, text := range files {
			assertGolden(t, string(family)+"-"+filepath.Base(path), text)
		}
	}
}

// TestControlPlaneNodeIsTainted verifies that the control-plane node registers with its taint, so that ordinary pods
// are never scheduled on it.
func TestControlPlaneNodeIsTainted(t *testing.T) {
	l, c := newTestCluster(network.IPv4)
	for node, tainted := range map[state.Node]bool{state.ControlPlaneNode(): true, l.Node: false} {
		l := l.ForNode(node)
		files, err := RenderNodeFiles(l, c)
		if err != nil {
			t.Fatal(err)
		}
		var kubelet struct {
			RegisterWithTaints []struct{ Key, Effect string }
		}
		if err := yaml.Unmarshal([]byte(files[l.Path("kubelet.yaml")]), &kubelet); err != nil {
			t.Fatal(err)
		}
		taints := kubelet.RegisterWithTaints
		if len(taints) == 1 != tainted || tainted && (taints[0].Key != "node-role.kubernetes.io/control-plane" || taints[0].Effect != "NoSchedule") {
			t.Errorf("%s has the taints %v", node.Name, taints)
		}
	}
}

func TestArgumentsGolden(t *testing.T) {
	l, c := newTestCluster(network.Dual)
	for name, argv := range map[string][]string{
		"etcd":                    EtcdArgs(l.Layout, c),
		"kube-apiserver":          APIServerArgs(l.Layout, c),
		"kube-controller-manager": ControllerManagerArgs(l.Layout, c),
		"kube-scheduler":          SchedulerArgs(l.Layout),
		"kubelet":                 KubeletArgs(l, c),
		"kube-proxy":              KubeProxyArgs(l),
	} {
		assertGolden(t, "dual-"+name+".args", strings.Join(argv, "\n")+"\n")
	}
}

func TestFilesParse(t *testing.T) {
	l, c := newTestCluster(network.Dual)
	files, err := RenderNodeFiles(l, c)
	if err != nil {
		t.Fatal(err)
	}
	for path, text := range files {
		var parsed map[string]any
		switch filepath.Ext(path) {
		case ".yaml":
			err = yaml.UnmarshalStrict([]byte(text), &parsed)
		case ".conflist":
			err = json.Unmarshal([]byte(text), &parsed)
		}
		if err != nil {
			t.Errorf("%s: %v", path, err)
		}
	}
}

// TestNodesShareNothing verifies that nodes of the same cluster, or of two clusters on one host, share no path, cgroup
// or network namespace.
func TestNodesShareNothing(t *testing.T) {
	_, c := newTestCluster(network.IPv4)
	layout := state.Layout{Root: "/state", ID: "0123abcd"}
	otherLayout := state.Layout{Root: "/other", ID: "89efcdab"}
	a, b, d := layout.ForNode(c.Nodes[0]), layout.ForNode(c.Nodes[1]), otherLayout.ForNode(c.Nodes[0])
	for kind, names := range map[string][]string{
		"socket": {a.Socket(), b.Socket(), d.Socket()},
		"netns":  {a.Netns(), b.Netns(), d.Netns(), layout.ControlPlaneNetns(), otherLayout.ControlPlaneNetns()},
		"cgroup": {a.Cgroup(), b.Cgroup(), d.Cgroup(), layout.ControlPlaneCgroup(), otherLayout.ControlPlaneCgroup()},
		"folder": {a.Dir(), b.Dir(), d.Dir()},
		"run":    {a.RunPath(), b.RunPath(), d.RunPath()},
	} {
		slices.Sort(names)
		if len(slices.Compact(slices.Clone(names))) != len(names) {
			t.Errorf("%s is shared: %v", kind, names)
		}
	}
}

func assertGolden(t *testing.T, name, text string) {
	t.Helper()
	path := filepath.Join("testdata", name)
	if *update {
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatalf("%v (make it with: go test ./internal/config -update)", err)
	}
	if string(want) != text {
		t.Errorf("%s differs from its golden file; look at the change and accept it with -update:\n%s", name, text)
	}
}
