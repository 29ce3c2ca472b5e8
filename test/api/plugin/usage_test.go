//go:build envtest

package plugin

import (
	"encoding/json"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/plugin"
)

// TestPluginUsage verifies that usage works with its documented permissions, and explains missing ones.
func TestPluginUsage(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	c.startEtcd()
	if out, err := c.newAdmin().newSubprocess("etcdctl", "--", "put", "greeting", "hello").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	assertContains(t, c.newUserFor("usage").run(0, "", "usage"), "13 B          1   greeting", "Defragmentation would free")
	assertContains(t, c.newUserFor("wake").run(1, "", "usage", "demo"), "forbidden", "You do not have this permission")
}

// TestPluginTop verifies that top reaches the members with its documented permissions. Plain etcd answers as an earlier agent does.
func TestPluginTop(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	c.startEtcd()
	user := c.newUserFor("top")
	assertContains(t, user.run(1, "", "top"), "These members need an update", "restart demo")
	assertContains(t, user.run(2, "", "top", "--sort", "size"), "--sort must be one of: time, requests")
}

// TestPluginRevert verifies that history and revert work with their documented permissions.
func TestPluginRevert(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	c.startEtcd()
	for _, command := range [][]string{{"put", "greeting", "hello"}, {"del", "greeting"}} {
		if out, err := c.newAdmin().newSubprocess(append([]string{"etcdctl", "--"}, command...)...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	assertContains(t, c.newUserFor("history").run(0, "", "history"), "demo --prefix '' --revision 2 --until 3")
	user := c.newUserFor("revert")
	assertContains(t, user.run(4, "n\n", "revert", "--prefix=", "--revision=2"), "Create 1 key", "Target: namespace "+c.namespace, "nothing was done")
	assertContains(t, user.run(0, "y\n", "revert", "--prefix=", "--revision=2"), "Wrote 1 key")
}

// TestPluginUsageControlPlane is not parallel, because TestPluginControlPlane would take its pod.
func TestPluginUsageControlPlane(t *testing.T) {
	c := newCluster(t, 1)
	createObjects(t, &corev1.Node{Name: c.namespace, Labels: map[string]string{"node-role.kubernetes.io/control-plane": ""}})
	args := c.newAdmin().withConnectionFlags([]string{"usage", "--control-plane", "--prefix=/registry/", "-ojson"})
	out, errOut, exitCodes := &syncBuffer{}, &syncBuffer{}, make(chan int, 1)
	go func() {
		exitCodes <- plugin.Run(t.Context(), args, genericiooptions.IOStreams{Out: out, ErrOut: errOut})
	}()
	pod := scheduleExplorerPod(t, nil)
	defer func() { _ = server.Delete(t.Context(), pod, client.GracePeriodSeconds(0)) }()
	defer serveExplorer(t, pod, c.startPlaintextEtcd())()
	var report explorer.UsageReport
	if <-exitCodes != 0 || json.Unmarshal([]byte(out.String()), &report) != nil || !report.Complete || report.Prefix != "/registry/" {
		t.Errorf("got:\n%s\n%s", out, errOut)
	}
	if server.Get(t.Context(), client.ObjectKeyFromObject(pod), pod) == nil && pod.DeletionTimestamp == nil {
		t.Error("the pod was not deleted")
	}
}
