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

// TestMoveFromBitnami: who follows docs/moving/bitnami.md loses no acknowledged write, whoever writes meanwhile. Users,
// roles and passwords are those of before, and both ways back let the old etcd accept writes again.
func TestMoveFromBitnami(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.apply("bitnami.yaml")
	s.stands("my-release-etcd", 3)
	secret := &corev1.Secret{}
	s.read("my-release-etcd", secret)
	root := person{"root", string(secret.Data["etcd-root-password"])}
	app := person{"app", "correct horse"}
	at := s.forward("my-release-etcd-0", clientPort)
	addUsers(t, s.login(at, nil, person{}), root, app)
	old := s.login(at, nil, app)
	writers := startMovers(t, old)
	writers.progress(50)

	p := s.page("docs/moving/bitnami.md")
	prints(t, p.types("--dry-run"), "kind: EtcdCluster", "Nothing was done")
	p.types("--into demo")
	if _, err := old.Put(bounded(t), "/app/late", "x"); !errors.Is(err, rpctypes.ErrCorrupt) {
		t.Errorf("the old etcd says %v to a write", err)
	}
	c := &cluster{space: s, name: "demo"}
	c.waitReady()
	fresh := c.forward(c.member(0), clientPort)
	writers.turnTo(s.login(fresh, c.userTLS(), app))
	writers.progress(50)
	writers.verify(s.login(fresh, c.userTLS(), root))
	if _, err := s.login(fresh, c.userTLS(), app).Put(bounded(t), "/other", "x"); !errors.Is(err, rpctypes.ErrPermissionDenied) {
		t.Errorf("app may write everywhere now: %v", err)
	}
	if _, err := tryLogin(fresh, c.userTLS(), person{app.name, "wrong"}); err == nil {
		t.Error("a wrong password is good enough")
	}
	prints(t, p.types("etcdctl demo"), "/app/")

	p.types("--undo")
	_, err := old.Put(bounded(t), "/app/back", "plugin")
	must(t, err)
	fence := &etcdserverpb.AlarmRequest{Action: etcdserverpb.AlarmRequest_ACTIVATE, Alarm: etcdserverpb.AlarmType_CORRUPT}
	_, err = etcdserverpb.NewMaintenanceClient(s.login(at, nil, root).ActiveConnection()).Alarm(bounded(t), fence)
	must(t, err)
	p.types("alarm disarm")
	_, err = old.Put(bounded(t), "/app/back", "etcdctl")
	must(t, err)
	p.types("delete etcd demo")
	p.types("--replicas=0")
	s.read("data-my-release-etcd-0", &corev1.PersistentVolumeClaim{})
	p.done()
}

// TestMoveFromStatefulSet: docs/moving/statefulset.md does the same for an etcd with TLS and without users.
func TestMoveFromStatefulSet(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.oldCertificates()
	s.apply("statefulset.yaml")
	s.stands("etcd", 1)
	secret := &corev1.Secret{}
	s.read("etcd-client-tls", secret)
	config, err := tlsOf(secret)
	must(t, err)
	config.ServerName = "etcd-0.etcd." + s.name + ".svc"
	old := s.login(s.forward("etcd-0", clientPort), config, person{})
	_, err = old.Put(bounded(t), "greeting", "hello")
	must(t, err)

	p := s.page("docs/moving/statefulset.md")
	p.types("--into demo")
	prints(t, p.types("etcdctl demo"), "greeting")
	p.types("--undo")
	_, err = old.Put(bounded(t), "greeting", "back")
	must(t, err)
	p.types("--replicas=0")
	p.done()
}

// apply makes what a file in testdata describes.
func (s *space) apply(file string) {
	s.t.Helper()
	kubectl(s.t, "-n", s.name, "apply", "-f", world.path("test", "e2e", "testdata", file))
}

// stands waits until a StatefulSet has that many ready pods.
func (s *space) stands(name string, replicas int) {
	s.t.Helper()
	kubectl(s.t, "-n", s.name, "rollout", "status", "statefulset", name, "--timeout="+long.String())
	set := &appsv1.StatefulSet{}
	if s.read(name, set); int(set.Status.ReadyReplicas) != replicas {
		s.t.Fatalf("%d pods of %s are ready", set.Status.ReadyReplicas, name)
	}
}

// oldCertificates makes the Secrets of an etcd that has nothing to do with Quorate.
func (s *space) oldCertificates() {
	s.t.Helper()
	p := pki.Plan{Cluster: "etcd", Namespace: s.name, PeersService: "etcd", ClientService: "etcd", Members: 1}
	made := map[pki.Kind]pki.Content{}
	for _, kind := range p.Kinds() {
		var err error
		if kind.IsCA() {
			made[kind], err = pki.NewCA(p, kind, time.Now())
		} else {
			made[kind], err = pki.Issue(p, kind, made, time.Now())
		}
		must(s.t, err)
	}
	s.create(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "etcd-server-tls"}, Data: made[pki.MemberTLS]},
		&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "etcd-client-tls"}, Data: made[pki.ClientTLS]})
}

// addUsers does what the chart's scripts and its users do: root may do all, and app write below /app/.
func addUsers(t *testing.T, etcd *clientv3.Client, root, app person) {
	t.Helper()
	ctx := bounded(t)
	for _, do := range []func() error{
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
		if err := do(); err != nil && !strings.Contains(err.Error(), "already") {
			t.Fatal(err)
		}
	}
}
