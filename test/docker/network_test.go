//go:build docker

package docker

import (
	"strings"
	"testing"
)

const denyAll = `{"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": {"name": "default-deny"},
	"spec": {"podSelector": {}, "policyTypes": ["Ingress", "Egress"]}}`

// denyByDefault follows docs/platforms.md while the namespaces of the cluster and of the operator deny all traffic,
// including DNS.
func (c cluster) denyByDefault(t *testing.T) {
	const guide = "docs/platforms.md"
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(c.Run(t, "kubectl get pods --all-namespaces; kubectl describe etcd,etcdbackups; kubectl -n kube-system logs daemonset/kindnet --tail=20"))
		}
	})
	c.Run(t, "kubectl delete etcd demo && kubectl create namespace denied && kubectl config set-context --current --namespace=denied")
	c.Run(t, "for namespace in denied quorate-system; do kubectl -n $namespace apply -f - <<<'"+denyAll+"'; done")
	c.Run(t, c.readDocCommands(t, guide, "### Egress for the operator")[0])
	c.Run(t, "kubectl -n quorate-system delete pods -l app.kubernetes.io/component=operator") // Open connections would survive the policy.

	message := c.Run(t, `kubectl apply -f config/samples/etcdcluster.yaml
		kubectl wait etcd/demo --for=condition=Stalled --timeout=4m
		kubectl get etcd demo -o jsonpath='{.status.conditions[?(@.type=="Stalled")].message}'`)
	if !strings.Contains(message, "set spec.networkPolicy.egress to Restricted") {
		t.Fatalf("Stalled does not name the field: %s", message)
	}

	c.Run(t, c.readDocCommands(t, guide, "## Default-deny networks")[0])
	c.Run(t, "bin/kubectl-quorate etcdctl demo -- put greeting hello")
	c.Run(t, c.readDocCommands(t, "docs/backup.md", "## Back up to a volume")[0])
	c.Run(t, `kubectl patch --local -f config/samples/restore.yaml --type=merge -p '{"spec": {"networkPolicy": {"egress": "Restricted"}}}' -o yaml |
		kubectl apply -f -
		kubectl wait etcd/demo-restored --for=condition=Ready --timeout=5m`)
	c.expectLine(t, "bin/kubectl-quorate etcdctl demo-restored -- get greeting", "hello")
	c.Run(t, c.readDocCommands(t, guide, "### Egress to a store")[0])

	c.Run(t, `kubectl patch etcd demo --type=merge -p '{"spec": {"networkPolicy": {"egress": "Unmanaged"}}}'
		kubectl wait networkpolicy/demo.jobs --for=delete --timeout=1m`)
}
