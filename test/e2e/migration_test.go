//go:build e2e

package e2e

import (
	"errors"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/internal/lib/pki"
)

// TestMoveFromBitnami verifies that the migration in docs/moving/bitnami.md loses no acknowledged write under load.
// Users, roles and passwords are preserved, and both rollback methods make the old etcd writable again.
func TestMoveFromBitnami(t *testing.T) {
	t.Parallel()
	ns := newNamespace(t)
	ns.applyTestdata("bitnami.yaml")
	ns.waitForStatefulSet("my-release-etcd", 3)
	secret := &corev1.Secret{}
	ns.read("my-release-etcd", secret)
	root := etcdUser{"root", string(secret.Data["etcd-root-password"])}
	app := etcdUser{"app", "correct horse"}
	oldAddress := ns.portForward("my-release-etcd-0", clientPort)
	addUsers(t, ns.login(oldAddress, nil, etcdUser{}), root, app)
	oldClient := ns.login(oldAddress, nil, app)
	writers := startMigrationWriters(t, oldClient)
	writers.waitForWrites(50)

	p := ns.loadDocPage("docs/moving/bitnami.md")
	assertContains(t, p.runBlock("--dry-run"), "kind: EtcdCluster", "Nothing was done")
	p.runBlock("--into demo")
	if _, err := oldClient.Put(callContext(t), "/app/late", "x"); !errors.Is(err, rpctypes.ErrCorrupt) {
		t.Errorf("a write to the old etcd returned %v", err)
	}
	c := &cluster{namespace: ns, name: "demo"}
	c.waitForReady()
	newAddress := c.portForward(c.memberName(0), clientPort)
	writers.switchClient(ns.login(newAddress, c.clientTLS(), app))
	writers.waitForWrites(50)
	writers.verify(ns.login(newAddress, c.clientTLS(), root))
	if _, err := ns.login(newAddress, c.clientTLS(), app).Put(callContext(t), "/other", "x"); !errors.Is(err, rpctypes.ErrPermissionDenied) {
		t.Errorf("app may write everywhere now: %v", err)
	}
	if _, err := tryLogin(newAddress, c.clientTLS(), etcdUser{app.name, "wrong"}); err == nil {
		t.Error("a wrong password is accepted")
	}
	assertContains(t, p.runBlock("etcdctl demo"), "/app/")

	p.runBlock("--undo")
	_, err := oldClient.Put(callContext(t), "/app/back", "plugin")
	must(t, err)
	corruptAlarm := &etcdserverpb.AlarmRequest{Action: etcdserverpb.AlarmRequest_ACTIVATE, Alarm: etcdserverpb.AlarmType_CORRUPT}
	_, err = etcdserverpb.NewMaintenanceClient(ns.login(oldAddress, nil, root).ActiveConnection()).Alarm(callContext(t), corruptAlarm)
	must(t, err)
	p.runBlock("alarm disarm")
	_, err = oldClient.Put(callContext(t), "/app/back", "etcdctl")
	must(t, err)
	p.runBlock("delete etcd demo")
	p.runBlock("--replicas=0")
	ns.read("data-my-release-etcd-0", &corev1.PersistentVolumeClaim{})
	p.assertAllBlocksRun()
}

// TestMoveFromStatefulSet verifies the migration in docs/moving/statefulset.md, for an etcd with TLS and without users.
// The cluster chart then adopts the cluster.
func TestMoveFromStatefulSet(t *testing.T) {
	t.Parallel()
	ns := newNamespace(t)
	ns.createSourceTLSSecrets()
	ns.applyTestdata("statefulset.yaml")
	ns.waitForStatefulSet("etcd", 1)
	secret := &corev1.Secret{}
	ns.read("etcd-client-tls", secret)
	config, err := tlsConfigFromSecret(secret)
	must(t, err)
	config.ServerName = "etcd-0.etcd." + ns.name + ".svc"
	oldClient := ns.login(ns.portForward("etcd-0", clientPort), config, etcdUser{})
	_, err = oldClient.Put(callContext(t), "greeting", "hello")
	must(t, err)

	p := ns.loadDocPage("docs/moving/statefulset.md")
	p.runBlock("--into demo")
	ns.runHelmAndWait("upgrade", "--install", "demo", testEnv.repoPath("charts/etcd-cluster"), "--take-ownership", "--force-conflicts",
		"--set=cluster.replicas=1,cluster.storage.size=1Gi,storeVolume.size=1Gi", `--set-json=cluster.bootstrap={"ifNoBackup":"StartEmpty","restore":{}}`)
	assertContains(t, p.runBlock("etcdctl demo"), "greeting")
	p.runBlock("--undo")
	_, err = oldClient.Put(callContext(t), "greeting", "back")
	must(t, err)
	p.runBlock("--replicas=0")
	p.assertAllBlocksRun()
}

// applyTestdata applies a manifest from the testdata directory.
func (ns *namespace) applyTestdata(file string) {
	ns.t.Helper()
	kubectl(ns.t, "-n", ns.name, "apply", "-f", testEnv.repoPath("test", "e2e", "testdata", file))
}

// waitForStatefulSet waits until a StatefulSet has the given number of ready pods.
func (ns *namespace) waitForStatefulSet(name string, replicas int) {
	ns.t.Helper()
	kubectl(ns.t, "-n", ns.name, "rollout", "status", "statefulset", name, "--timeout="+longTimeout.String())
	sts := &appsv1.StatefulSet{}
	if ns.read(name, sts); int(sts.Status.ReadyReplicas) != replicas {
		ns.t.Fatalf("%d pods of %s are ready", sts.Status.ReadyReplicas, name)
	}
}

// createSourceTLSSecrets creates the TLS Secrets of the etcd to migrate from, which Quorate does not manage.
func (ns *namespace) createSourceTLSSecrets() {
	ns.t.Helper()
	p := pki.Plan{Cluster: "etcd", Namespace: ns.name, PeersService: "etcd", ClientService: "etcd", Members: 1}
	contents := map[pki.Kind]pki.Content{}
	for _, kind := range p.Kinds() {
		var err error
		if kind.IsCA() {
			contents[kind], err = pki.NewCA(p, kind, time.Now())
		} else {
			contents[kind], err = pki.Issue(p, kind, contents, time.Now())
		}
		must(ns.t, err)
	}
	ns.create(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "etcd-server-tls"}, Data: contents[pki.MemberTLS]},
		&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "etcd-client-tls"}, Data: contents[pki.ClientTLS]})
}

// addUsers enables authentication as the Bitnami chart and its users would: root has all permissions, and app can read
// and write under /app/.
func addUsers(t *testing.T, etcd *clientv3.Client, root, app etcdUser) {
	t.Helper()
	ctx := callContext(t)
	for _, step := range []func() error{
		func() error { _, err := etcd.UserAdd(ctx, root.name, root.password); return err },
		func() error { _, err := etcd.UserGrantRole(ctx, root.name, "root"); return err },
		func() error { _, err := etcd.RoleAdd(ctx, "app"); return err },
		func() error {
			_, err := etcd.RoleGrantPermission(ctx, "app", "/app/", clientv3.GetPrefixRangeEnd("/app/"), clientv3.PermissionType(clientv3.PermReadWrite))
			return err
		},
		func() error { _, err := etcd.UserAdd(ctx, app.name, app.password); return err },
		func() error { _, err := etcd.UserGrantRole(ctx, app.name, "app"); return err },
		func() error { _, err := etcd.AuthEnable(ctx); return err },
	} {
		if err := step(); err != nil && !strings.Contains(err.Error(), "already") {
			t.Fatal(err)
		}
	}
}
