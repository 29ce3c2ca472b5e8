//go:build e2e

package e2e

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
)

// importerRole has the permissions that docs/kubectl-quorate.md lists for import --external.
const importerRole = `
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: importer}
rules:
  - {apiGroups: [""], resources: [secrets, services], verbs: [get]}
  - {apiGroups: [""], resources: [pods, events, persistentvolumeclaims, resourcequotas], verbs: [list]}
  - {apiGroups: [""], resources: [pods/portforward], verbs: [create]}
  - {apiGroups: [batch], resources: [jobs], verbs: [create, delete]}
  - {apiGroups: [etcd.quorate.dev], resources: [etcdclusters, etcdbackups, etcdbackupstores, etcdbackupschedules], verbs: [list]}
  - {apiGroups: [etcd.quorate.dev], resources: [etcdclusters], verbs: [get, create, patch]}
  - {apiGroups: [etcd.quorate.dev], resources: [etcdbackups, etcdrestores], verbs: [get, create, delete]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: importer}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: importer}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: importer}]
`

const plainEtcdPod = `
apiVersion: v1
kind: Pod
metadata: {name: old}
spec:
  securityContext: {fsGroup: 1000, runAsUser: 1000, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
  terminationGracePeriodSeconds: 1
  enableServiceLinks: false
  containers:
    - name: etcd
      image: quorate.dev/e2e-etcd:e2e
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      env: [{name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]
      args:
        - --data-dir=/data/etcd
        - --listen-client-urls=http://0.0.0.0:2379
        - --listen-peer-urls=http://$(POD_IP):2380
        - --advertise-client-urls=http://old:2379
        - --log-level=error
      readinessProbe: {httpGet: {path: /version, port: 2379}, periodSeconds: 1}
      volumeMounts: [{name: data, mountPath: /data}]
  volumes: [{name: data, emptyDir: {}}]
`

// TestImportExternal imports an etcd with passwords under writes, as a user who has rights only in the namespace. No
// acknowledged write is lost, and the new cluster is refused as a source.
func TestImportExternal(t *testing.T) {
	t.Parallel()
	ns, pod := newNamespace(t), plainEtcdPod
	if isEmbeddedKubernetes(t) { // Its pods share the network of the host.
		pod = strings.ReplaceAll(pod, "0.0.0.0", "$(POD_IP)")
	}
	ns.applyText(importerRole + "---" + pod)
	kubectl(t, "-n", ns.name, "wait", "pod/old", "--for=condition=Ready", "--timeout="+longTimeout.String())
	root, app, oldAddress := etcdUser{"root", "root's password"}, etcdUser{"app", "correct horse"}, ns.portForward("old", clientPort)
	addUsers(t, ns.login(oldAddress, nil, etcdUser{}), root, app)
	oldClient := ns.login(oldAddress, nil, app)
	writers := startMigrationWriters(t, oldClient)
	writers.waitForWrites(50)

	ns.create(newBackupPVC(), newPVCStore(), &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "old"}, StringData: map[string]string{
		"endpoints": "http://" + net.JoinHostPort(ns.pod("old").Status.PodIP, "2379"), "stores": pvcStore, "username": root.name, "password": root.password,
	}})
	manifest, file := newEtcdCluster("demo", 1), filepath.Join(t.TempDir(), "cluster.yaml")
	manifest.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(v1alpha1.KindEtcdCluster))
	manifest.Spec.StoreName, manifest.Spec.Bootstrap = pvcStore, &v1alpha1.Bootstrap{Restore: &v1alpha1.BackupSelector{}, IfNoBackup: v1alpha1.NoBackupStartEmpty}
	text, err := yaml.Marshal(manifest)
	must(t, err)
	must(t, os.WriteFile(file, text, 0o600))
	c := &cluster{namespace: ns, name: "demo"}
	t.Log(c.runPlugin("import", "--external", "old", "-f", file, "--yes", "--as=importer"))
	if _, err := oldClient.Put(callContext(t), "/app/late", "x"); !errors.Is(err, rpctypes.ErrCorrupt) {
		t.Errorf("a write to the old etcd returned %v", err)
	}
	kubectl(t, "-n", ns.name, "apply", "-f", file)
	c.waitForReady()
	newAddress := c.portForward(c.memberName(0), clientPort)
	writers.switchClient(ns.login(newAddress, c.clientTLS(), app))
	writers.waitForWrites(50) // The alarm has not come along.
	writers.verify(ns.login(newAddress, c.clientTLS(), root))

	c.runPlugin("import", "--external", "old", "--undo", "--yes", "--as=importer")
	_, err = oldClient.Put(callContext(t), "/app/back", "x")
	must(t, err)

	ns.create(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "ours"}, Data: c.clientSecret(), StringData: map[string]string{
		"endpoints": "https://" + c.serviceHost() + ":2379", "stores": pvcStore, "username": root.name, "password": root.password,
	}})
	refusal, _ := ns.pluginCommand(longContext(t), "import", "--external", "ours", "-f", file, "--yes").CombinedOutput()
	assertContains(t, string(refusal), "already managed by Quorate")
}
