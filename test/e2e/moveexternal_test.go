//go:build e2e

package e2e

import (
	"net"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/test/tier"
)

// importerRole has the permissions that docs/kubectl-quorate.md lists for import --external.
const importerRole = `
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: importer}
rules:
  - {apiGroups: [etcd.quorate.dev], resources: [etcdclusters], verbs: [get, list, create, patch, delete]}
  - {apiGroups: [etcd.quorate.dev], resources: [etcdbackupstores], verbs: [list, create, delete]}
  - {apiGroups: [""], resources: [secrets], verbs: [get, create, update, delete]}
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [list, delete]}
  - {apiGroups: [""], resources: [pods, events, resourcequotas], verbs: [list]}
  - {apiGroups: [""], resources: [pods/portforward], verbs: [create]}
  - {apiGroups: [""], resources: [services], verbs: [get]}
  - {apiGroups: [batch], resources: [jobs], verbs: [create, delete]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: importer}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: importer}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: importer}]
`

// TestMoveExternal moves an etcd that the plugin knows only by a Secret, as a user who has rights only in the namespace. The target opens
// only after that user has stopped the source. The manifest can be applied afterwards, and the new cluster is refused as an external source.
func TestMoveExternal(t *testing.T) {
	tier.Declare(t, 32*tier.Seconds)
	t.Parallel()
	ns := newNamespace(t)
	ns.applyText(importerRole)
	source, app := ns.startPlainEtcd(), ns.startApplicationPod("old-client")
	ns.create(newBackupPVC(), newPVCStore(), &corev1.Secret{Name: "old", StringData: map[string]string{
		"endpoints": "http://" + net.JoinHostPort(ns.pod("old-0").Status.PodIP, "2379"), "username": rootUser.name, "password": rootUser.password,
	}})
	c, file := &cluster{ns, "demo"}, ns.writeClusterFile(newEtcdCluster("demo", 1, withPlaintext(v1alpha1.PlaintextWithPassword), func(o *v1alpha1.EtcdCluster) {
		o.Spec.StoreName, o.Spec.Bootstrap = pvcStore, &v1alpha1.Bootstrap{Restore: &v1alpha1.BackupSelector{}, IfNoBackup: v1alpha1.NoBackupStartEmpty}
	}))
	command := []string{"import", "--external", "old", "-f", file, "--yes", "--as=importer"}
	assertContains(t, c.runPluginWithExitCode(exit.Stalled, command...), "--source-stopped")
	c.waitForMovePhase(v1alpha1.MoveFenced)
	ns.assertFenced("the source", source)
	ns.assertFenced("the target", ns.login(ns.portForward(c.memberName(0), clientPort), nil, rootUser))

	updateObject(ns, "old-client", &corev1.Service{}, func(s *corev1.Service) { s.Spec.Selector = resource.Selector(c.name) })
	kubectl(t, "-n", ns.name, "scale", "statefulset/old", "--replicas=0")
	ns.waitForStatefulSet("old", 0)
	t.Log(c.runPlugin(append(command, "--source-stopped")...))
	app.verifyWithLock()
	kubectl(t, "-n", ns.name, "apply", "-f", file)
	c.waitForReady()

	ns.create(&corev1.Secret{Name: "ours", Data: c.clientSecret(), StringData: map[string]string{
		"endpoints": "https://" + c.serviceHost() + ":2379", "username": rootUser.name, "password": rootUser.password,
	}})
	other := ns.writeClusterFile(newEtcdCluster("other", 1))
	refusal, _ := ns.pluginCommand(longContext(t), "import", "--external", "ours", "-f", other, "--yes").CombinedOutput()
	assertContains(t, string(refusal), "--from")
}
