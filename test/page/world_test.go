//go:build page

package page

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/test/realetcd"
)

// siblings are many enough that nobody reads them all.
const siblings = 3000

// world has two clusters: one with keys of programs and of a Kubernetes, and a control plane's own.
type world struct {
	testing.TB
	*clientv3.Client
	kubernetes *clientv3.Client
	members    []*realetcd.Member // of the first one
	log        strings.Builder
	// end stops the explorer.
	end func()
}

func newWorld(t testing.TB) (w *world, url string) {
	members := realetcd.Cluster(t, "demo-0", "demo-1", "demo-2")
	programs, kubernetes := clientOf(t, members), clientOf(t, realetcd.Cluster(t, "minikube"))
	w = &world{TB: t, Client: programs, kubernetes: kubernetes, members: members}
	w.fill()
	for _, o := range objects() {
		w.store(w.Client, o)
		w.store(w.kubernetes, o)
	}

	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	team := realetcd.Cluster(t, "team")[0].Client
	w.fillTeam(team)
	to := func(etcd *clientv3.Client) func(context.Context) (*keyspace.Client, error) {
		return func(ctx context.Context) (*keyspace.Client, error) {
			return keyspace.Open(ctx, keyspace.Target{Endpoints: etcd.Endpoints()})
		}
	}
	door := &explorer.Local{Listener: listener, Log: slog.New(slog.NewTextHandler(&w.log, nil)), Places: []explorer.Place{
		{Target: explorer.Target{ID: "demo", Title: "demo", Reveals: true}, Connect: to(programs)},
		{Target: explorer.Target{ID: "control-plane", Title: "Control plane", Start: "/registry/",
			ReadOnly: "This is a control plane's etcd: it is shown, and never changed here."}, Connect: to(kubernetes)},
		{Target: explorer.Target{ID: "team", Title: "team-of-many-words (production-europe)"}, Connect: func(ctx context.Context) (*keyspace.Client, error) {
			return keyspace.Open(ctx, keyspace.Target{Endpoints: []string{team}, Username: "reader", Password: realetcd.Password})
		}},
	}}
	url = door.URL()
	ctx, stop := context.WithCancel(context.Background())
	served := make(chan error, 1)
	go func() { served <- door.Serve(ctx) }()
	w.end = sync.OnceFunc(func() {
		stop()
		if err := <-served; err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(w.end)
	return w, url
}

func clientOf(t testing.TB, members []*realetcd.Member) *clientv3.Client {
	var endpoints []string
	for _, m := range members {
		endpoints = append(endpoints, m.Client)
	}
	client, err := clientv3.New(clientv3.Config{Endpoints: endpoints, DialTimeout: 10 * time.Second, Logger: zap.NewNop()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = client.Close() })
	return client
}

// store writes an object as the API server does.
func (w *world) store(to *clientv3.Client, o object) {
	w.Helper()
	if _, err := to.Put(w.Context(), o.key, stored(w, o.is)); err != nil {
		w.Fatal(err)
	}
}

func (w *world) put(key, value string, options ...clientv3.OpOption) int64 {
	w.Helper()
	answer, err := w.Put(w.Context(), key, value, options...)
	if err != nil {
		w.Fatal(err)
	}
	return answer.Header.Revision
}

// putMany writes a key among more of its folder than the page is told of.
func (w *world) putMany(key, value string) {
	w.Helper()
	var puts []clientv3.Op
	for i := range 100 {
		puts = append(puts, clientv3.OpPut(fmt.Sprintf("shop/orders/%05d", i), fmt.Sprintf(`{"total": %d}`, i)))
	}
	puts[80] = clientv3.OpPut(key, value)
	if _, err := w.Txn(w.Context()).Then(puts...).Commit(); err != nil {
		w.Fatal(err)
	}
}

func (w *world) value(key string) string {
	w.Helper()
	answer, err := w.Get(w.Context(), key)
	if err != nil || len(answer.Kvs) > 1 {
		w.Fatal(err)
	}
	if len(answer.Kvs) == 0 {
		return ""
	}
	return string(answer.Kvs[0].Value)
}

const settings = `{
  "listen": ":8080",
  "timeout": "30s",
  "features": ["search", "export"],
  "limits": {
    "requests": 100,
    "burst": 20
  }
}
`

func (w *world) fill() {
	w.Helper()
	lease, err := w.Grant(w.Context(), 3600)
	if err != nil {
		w.Fatal(err)
	}
	w.put("shop/settings", strings.Replace(settings, "30s", "10s", 1))
	w.put("shop/settings", settings)
	w.put("shop/leader", "shop-7d4b9c-x2x7p")
	w.put("shop/session", "9kq4d", clientv3.WithLease(lease.ID))
	w.put("shop/logo", "\x89PNG\r\n\x1a\n\x00\x00\x00\rIHDR\x00\x00\x00\x10\x00\x00\x00\x10\x08\x06\xff\xfe")
	w.put("shop/<img src=x onerror=alert(1)>", "<script>alert(2)</script>")
	w.put("shop/odd \xff\x01\u202ename", "a key is any bytes")
	w.put("shop/orders", "a key and a folder may have the same name")
	for at := 0; at < siblings; at += 100 {
		var puts []clientv3.Op
		for i := at; i < at+100; i++ {
			puts = append(puts, clientv3.OpPut(fmt.Sprintf("shop/orders/%05d", i), fmt.Sprintf(`{"total": %d}`, i)))
		}
		if _, err := w.Txn(w.Context()).Then(puts...).Commit(); err != nil {
			w.Fatal(err)
		}
	}
}

// fillTeam makes an etcd of which one may read a single folder.
func (w *world) fillTeam(endpoint string) {
	w.Helper()
	etcd, err := clientv3.New(clientv3.Config{Endpoints: []string{endpoint}, DialTimeout: 10 * time.Second, Logger: zap.NewNop()})
	if err != nil {
		w.Fatal(err)
	}
	defer func() { _ = etcd.Close() }()
	for _, key := range []string{"mine/first/a", "mine/second", "other/a"} {
		if _, err := etcd.Put(w.Context(), key, "of "+key); err != nil {
			w.Fatal(err)
		}
	}
	realetcd.OnlyReads(w, etcd, "reader", "mine/")
}

type object struct {
	key string
	is  runtime.Object
}

func meta(name, namespace string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Name: name, Namespace: namespace, UID: "5b1f0c0e-3f55-4c39-9d8e-0d6a3f1f7c11",
		CreationTimestamp: metav1.Date(2026, 12, 1, 8, 30, 0, 0, time.UTC)}
}

func template(image string) corev1.PodTemplateSpec {
	return corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: corev1.PodSpec{
		Containers: []corev1.Container{{Name: "web", Image: image, Ports: []corev1.ContainerPort{{ContainerPort: 80}}}}}}
}

var (
	labels   = map[string]string{"app": "web"}
	replicas = int32(2)
)

func deployment(name, image string) *appsv1.Deployment {
	return &appsv1.Deployment{ObjectMeta: meta(name, "default"),
		Spec: appsv1.DeploymentSpec{Replicas: &replicas, Selector: &metav1.LabelSelector{MatchLabels: labels}, Template: template(image)}}
}

func replicaSet(name, image string) *appsv1.ReplicaSet {
	return &appsv1.ReplicaSet{ObjectMeta: meta(name, "default"),
		Spec: appsv1.ReplicaSetSpec{Replicas: &replicas, Selector: &metav1.LabelSelector{MatchLabels: labels}, Template: template(image)}}
}

func pod(name, image string) *corev1.Pod {
	return &corev1.Pod{ObjectMeta: meta(name, "default"), Spec: template(image).Spec}
}

func objects() []object {
	const image = "nginx:1.29"
	all := []object{
		{"/registry/deployments/default/web", deployment("web", image)},
		{"/registry/replicasets/default/web-7d4b9c", replicaSet("web-7d4b9c", image)},
		{"/registry/pods/default/web-7d4b9c-x2x7p", pod("web-7d4b9c-x2x7p", image)},
		{"/registry/pods/default/web-7d4b9c-9kq4d", pod("web-7d4b9c-9kq4d", image)},
		{"/registry/secrets/default/database", &corev1.Secret{ObjectMeta: meta("database", "default"), Type: corev1.SecretTypeOpaque,
			Data: map[string][]byte{"password": []byte("correct horse"), "user": []byte("shop")}}},
		{"/registry/configmaps/default/web", &corev1.ConfigMap{ObjectMeta: meta("web", "default"), Data: map[string]string{"greeting": "hello"}}},
		{"/registry/daemonsets/kube-system/kube-proxy", &appsv1.DaemonSet{ObjectMeta: meta("kube-proxy", "kube-system")}},
		{"/registry/leases/kube-node-lease/minikube", &coordinationv1.Lease{ObjectMeta: meta("minikube", "kube-node-lease")}},
		{"/registry/minions/minikube", &corev1.Node{ObjectMeta: meta("minikube", "")}},
		{"/registry/services/specs/default/kubernetes", &corev1.Service{ObjectMeta: meta("kubernetes", "default")}},
	}
	for _, name := range []string{"default", "kube-system", "kube-public"} {
		all = append(all, object{"/registry/namespaces/" + name, &corev1.Namespace{ObjectMeta: meta(name, "")}},
			object{"/registry/serviceaccounts/" + name + "/default", &corev1.ServiceAccount{ObjectMeta: meta("default", name)}})
	}
	return all
}

// stored is an object as the API server writes it.
func stored(t testing.TB, object runtime.Object) string {
	t.Helper()
	kinds, _, err := scheme.Scheme.ObjectKinds(object)
	if err != nil {
		t.Fatal(err)
	}
	encoder := scheme.Codecs.EncoderForVersion(protobuf.NewSerializer(scheme.Scheme, scheme.Scheme), schema.GroupVersion{Group: kinds[0].Group, Version: kinds[0].Version})
	out, err := runtime.Encode(encoder, object)
	if err != nil {
		t.Fatal(err)
	}
	return string(out)
}
