package test

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/quorate/quorate/hack/cluster/internal/network"
	"github.com/quorate/quorate/hack/cluster/internal/state"
)

// TestControlPlane verifies that the control-plane node exposes the cluster's etcd to clients with a certificate, and
// that ordinary pods are scheduled on other nodes.
func TestControlPlane(t *testing.T) {
	r := newTestRig(t)
	r.runCLI("up", "--nodes", "1", "--control-plane")
	r.waitForOutput("node-0", "get", "nodes", "-l", "node-role.kubernetes.io/control-plane=", "-o", "jsonpath={.items[*].metadata.name}")
	r.kubectl("create", "deployment", "many", "--image=quorate.local/pause:1", "--replicas=4")
	r.waitForOutput("4", "get", "deployment", "many", "-o", "jsonpath={.status.readyReplicas}")
	r.waitForOutput("node-1 node-1 node-1 node-1", "get", "pods", "-l", "app=many", "-o", "jsonpath={.items[*].spec.nodeName}")

	r.assertEtcdAccess()
	r.runCLI("stop-node", "node-0")
	r.runCLI("start-node", "node-0")
	r.assertEtcdAccess()
	r.runCLI("up", "--nodes", "2")
	r.waitForOutput("node-0 node-1 node-2", "get", "nodes", "-o", "jsonpath={.items[*].metadata.name}")
	r.runCLI("status")
}

// assertEtcdAccess queries etcd from both nodes. The query must succeed with kubeadm's client certificate, and fail
// without it.
func (r *testRig) assertEtcdAccess() {
	r.Helper()
	certificates := []string{"--cert", r.layout.PKI("apiserver-etcd-client.crt"), "--key", r.layout.PKI("apiserver-etcd-client.key")}
	for _, index := range []int{0, 1} {
		queryEtcd := func(flags ...string) (string, error) {
			args := []string{
				"--net=" + network.Path(r.layout.ForNode(state.NewNode(index)).Netns()), r.layout.Bin("etcdctl"),
				"--endpoints", "https://10.89.0.10:2379", "--cacert", r.layout.PKI("etcd/ca.crt"), "get", "/registry/namespaces/default", "--keys-only",
			}
			out, err := exec.Command("nsenter", append(args, flags...)...).CombinedOutput()
			return strings.TrimSpace(string(out)), err
		}
		if out, err := queryEtcd(certificates...); err != nil || out != "/registry/namespaces/default" {
			r.Errorf("query from node-%d: got %q, %v", index, out, err)
		}
		if out, err := queryEtcd("--command-timeout=2s"); err == nil {
			r.Errorf("the query from node-%d succeeded without a certificate: %q", index, out)
		}
	}
}
