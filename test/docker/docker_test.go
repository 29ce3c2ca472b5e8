//go:build docker

package docker

import (
	"slices"
	"strings"
	"testing"
)

func TestKind(t *testing.T) {
	c := newCluster(t, kind)
	c.runCommonSteps(t)
	runStep(t, "volume size is reverted", c.revertVolumeSize)
	runStep(t, "default-deny network", c.denyByDefault)
}

func TestMinikube(t *testing.T) {
	c := newCluster(t, minikube)
	c.runCommonSteps(t)
	runStep(t, "members spread to a second node", c.spreadMembers)
}

func (c cluster) runCommonSteps(t *testing.T) {
	t.Helper()
	runStep(t, "demo", c.runDemo)
	runStep(t, "explorer", c.exploreControlPlane) // This step relies on the explorer image that the demo loaded.
	runStep(t, "demo replaces a changed operator", c.repeatDemo)
	runStep(t, "uninstall", c.uninstall)
	runStep(t, "README", c.followREADME)
	runStep(t, "backup and restore", c.backUpAndRestore)
}

const (
	marker             = "operator built for the first demo"
	operatorLogCommand = "kubectl -n quorate-system logs deployment/quorate-operator"
)

// runDemo creates the cluster, with an operator that prints a marker.
func (c cluster) runDemo(t *testing.T) {
	c.Run(t, `echo 'package main; func init() { println("`+marker+`") }' >cmd/operator/marker.go`)
	c.Run(t, "make demo CLUSTER="+c.name)
	c.Run(t, c.writeKubeconfig)
	c.expectLine(t, operatorLogCommand, marker)
}

func (c cluster) repeatDemo(t *testing.T) {
	c.Run(t, "rm cmd/operator/marker.go && make demo CLUSTER="+c.name)
	if strings.Contains(c.Run(t, operatorLogCommand), marker) {
		t.Fatal("the operator of the first demo still runs")
	}
}

// uninstall removes the objects and images of the demo, so that the README cannot rely on them.
func (c cluster) uninstall(t *testing.T) {
	c.Run(t, `kubectl delete etcdbackupschedule,etcdbackup,etcdbackupstore,etcd --all --cascade=foreground --timeout=3m
		kubectl delete pvc nightly-backups --timeout=3m
		kubectl delete pvc,secret -l etcd.quorate.dev/cluster --timeout=3m
		kubectl delete -k config/default --timeout=3m`)
	c.Run(t, c.removeImages)
	c.Run(t, "docker image rm "+images)
}

func (c cluster) followREADME(t *testing.T) {
	blocks := c.readDocCommands(t, "README.md", "## Install on kind or minikube")
	if !slices.Contains(blocks, "make docker-images\n") { // The README of a release relies on published images.
		c.Run(t, "make docker-images && "+c.loadImages)
	}
	for _, commands := range blocks {
		if binary := strings.Fields(commands)[0]; binary != c.name && (binary == kind.name || binary == minikube.name) {
			continue
		}
		c.Run(t, commands)
	}
}

// backUpAndRestore follows the backup and restore guides. It relies on the key that followREADME wrote.
func (c cluster) backUpAndRestore(t *testing.T) {
	c.Run(t, c.readDocCommands(t, "docs/backup.md", "## Back up to a volume")[0])
	c.Run(t, "bin/kubectl-quorate etcdctl demo -- put greeting changed")
	c.Run(t, c.readDocCommands(t, "docs/restore.md", "### With an EtcdCluster manifest")[0])
	c.expectLine(t, "bin/kubectl-quorate etcdctl demo-restored -- get greeting", "hello")
	c.Run(t, "kubectl delete etcd demo-restored")
}

// revertVolumeSize requests larger volumes, which kind's StorageClass cannot provide, and checks that the cluster
// recovers when the size is reverted.
func (c cluster) revertVolumeSize(t *testing.T) {
	c.Run(t, `kubectl patch etcd demo --type=merge -p '{"spec": {"storage": {"size": "2Gi"}}}'
		kubectl wait etcd/demo --for=jsonpath='{.status.conditions[?(@.type=="Stalled")].reason}'=VolumeNotExpandable --timeout=2m
		kubectl apply -f config/samples/etcdcluster.yaml
		kubectl wait etcd/demo --for=condition=Ready --timeout=2m`)
}

// spreadMembers follows the advice for minikube, whose default StorageClass works only on the first node.
func (c cluster) spreadMembers(t *testing.T) {
	c.Run(t, "minikube node add && "+c.loadImages+" && kubectl wait nodes --all --for=condition=Ready --timeout=3m")
	c.Run(t, c.readDocCommands(t, "docs/volumes.md", "## Spreading members")[0])
	c.Run(t, `kubectl wait etcd/demo --for=condition=Ready=false --timeout=1m
		kubectl wait etcd/demo --for=condition=Ready --timeout=10m`)
	c.expectLine(t, "kubectl get pods -l etcd.quorate.dev/cluster=demo -o custom-columns=:.spec.nodeName", "quorate-m02")
	c.expectLine(t, "bin/kubectl-quorate etcdctl demo -- get greeting", "changed")
}
