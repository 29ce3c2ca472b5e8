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

// siblingCount is the number of keys in a folder that is too large to load at once.
const siblingCount = 3000

// fixture runs an explorer for three clusters: "demo" with application and Kubernetes keys, a control plane's etcd,
// and "team" with a restricted user. The embedded client connects to "demo".
type fixture struct {
	testing.TB
	*clientv3.Client
	controlPlane *clientv3.Client
	members      []*realetcd.Member // members belong to the cluster "demo".
	log          strings.Builder
	stopExplorer func()
}

func newFixture(t testing.TB) (f *fixture, url string) {
	members := realetcd.StartCluster(t, "demo-0", "demo-1", "demo-2")
	demo, controlPlane := newEtcdClient(t, members), newEtcdClient(t, realetcd.StartCluster(t, "minikube"))
	f = &fixture{TB: t, Client: demo, controlPlane: controlPlane, members: members}
	f.populateDemo()
	for _, o := range sampleEntries() {
		f.putObject(f.Client, o)
		f.putObject(f.controlPlane, o)
	}

	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	teamEndpoint := realetcd.StartCluster(t, "team")[0].ClientURL
	f.populateTeam(teamEndpoint)
	connectTo := func(etcd *clientv3.Client) func(context.Context) (*keyspace.Client, error) {
		return func(ctx context.Context) (*keyspace.Client, error) {
			return keyspace.Open(ctx, keyspace.Target{Endpoints: etcd.Endpoints()})
		}
	}
	server := &explorer.LocalServer{Listener: listener, Log: slog.New(slog.NewTextHandler(&f.log, nil)), Targets: []explorer.ResolvedTarget{
		{Target: explorer.Target{ID: "demo", Title: "demo", CanReveal: true}, Connect: connectTo(demo)},
		{Target: explorer.Target{ID: "control-plane", Title: "Control plane", StartPrefix: "/registry/",
			ReadOnly: "This is a control plane's etcd: it is shown, and never changed here."}, Connect: connectTo(controlPlane)},
		{Target: explorer.Target{ID: "team", Title: "team-of-many-words (production-europe)"}, Connect: func(ctx context.Context) (*keyspace.Client, error) {
			return keyspace.Open(ctx, keyspace.Target{Endpoints: []string{teamEndpoint}, Username: "reader", Password: realetcd.Password})
		}},
	}}
	url = server.URL()
	ctx, stop := context.WithCancel(context.Background())
	serveErr := make(chan error, 1)
	go func() { serveErr <- server.Serve(ctx) }()
	f.stopExplorer = sync.OnceFunc(func() {
		stop()
		if err := <-serveErr; err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(f.stopExplorer)
	return f, url
}

func newEtcdClient(t testing.TB, members []*realetcd.Member) *clientv3.Client {
	var endpoints []string
	for _, m := range members {
		endpoints = append(endpoints, m.ClientURL)
	}
	client, err := clientv3.New(clientv3.Config{Endpoints: endpoints, DialTimeout: 10 * time.Second, Logger: zap.NewNop()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = client.Close() })
	return client
}

// putObject writes an object in the storage format of the API server.
func (f *fixture) putObject(etcd *clientv3.Client, o registryEntry) {
	f.Helper()
	if _, err := etcd.Put(f.Context(), o.key, encodeProtobuf(f, o.object)); err != nil {
		f.Fatal(err)
	}
}

func (f *fixture) put(key, value string, options ...clientv3.OpOption) int64 {
	f.Helper()
	resp, err := f.Put(f.Context(), key, value, options...)
	if err != nil {
		f.Fatal(err)
	}
	return resp.Header.Revision
}

// putInBurst writes key in a transaction with so many other keys that the watch's rate limit drops its event.
func (f *fixture) putInBurst(key, value string) {
	f.Helper()
	var puts []clientv3.Op
	for i := range 100 {
		puts = append(puts, clientv3.OpPut(fmt.Sprintf("shop/orders/%05d", i), fmt.Sprintf(`{"total": %d}`, i)))
	}
	puts[80] = clientv3.OpPut(key, value)
	if _, err := f.Txn(f.Context()).Then(puts...).Commit(); err != nil {
		f.Fatal(err)
	}
}

func (f *fixture) getValue(key string) string {
	f.Helper()
	resp, err := f.Get(f.Context(), key)
	if err != nil || len(resp.Kvs) > 1 {
		f.Fatal(err)
	}
	if len(resp.Kvs) == 0 {
		return ""
	}
	return string(resp.Kvs[0].Value)
}

const settingsJSON = `{
  "listen": ":8080",
  "timeout": "30s",
  "features": ["search", "export"],
  "limits": {
    "requests": 100,
    "burst": 20
  }
}
`

func (f *fixture) populateDemo() {
	f.Helper()
	lease, err := f.Grant(f.Context(), 3600)
	if err != nil {
		f.Fatal(err)
	}
	f.put("shop/settings", strings.Replace(settingsJSON, "30s", "10s", 1))
	f.put("shop/settings", settingsJSON)
	f.put("shop/leader", "shop-7d4b9c-x2x7p")
	f.put("shop/session", "9kq4d", clientv3.WithLease(lease.ID))
	f.put("shop/logo", "\x89PNG\r\n\x1a\n\x00\x00\x00\rIHDR\x00\x00\x00\x10\x00\x00\x00\x10\x08\x06\xff\xfe")
	f.put("shop/<img src=x onerror=alert(1)>", "<script>alert(2)</script>")
	f.put("shop/odd \xff\x01\u202ename", "a key is any bytes")
	f.put("shop/orders", "a key and a folder may have the same name")
	for start := 0; start < siblingCount; start += 100 {
		var puts []clientv3.Op
		for i := start; i < start+100; i++ {
			puts = append(puts, clientv3.OpPut(fmt.Sprintf("shop/orders/%05d", i), fmt.Sprintf(`{"total": %d}`, i)))
		}
		if _, err := f.Txn(f.Context()).Then(puts...).Commit(); err != nil {
			f.Fatal(err)
		}
	}
}

// populateTeam writes some keys, and creates an etcd user that may read only one folder.
func (f *fixture) populateTeam(endpoint string) {
	f.Helper()
	etcd, err := clientv3.New(clientv3.Config{Endpoints: []string{endpoint}, DialTimeout: 10 * time.Second, Logger: zap.NewNop()})
	if err != nil {
		f.Fatal(err)
	}
	defer func() { _ = etcd.Close() }()
	for _, key := range []string{"mine/first/a", "mine/second", "other/a"} {
		if _, err := etcd.Put(f.Context(), key, "of "+key); err != nil {
			f.Fatal(err)
		}
	}
	realetcd.EnableAuthWithReader(f, etcd, "reader", "mine/")
}

type registryEntry struct {
	key    string
	object runtime.Object
}

func newObjectMeta(name, namespace string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Name: name, Namespace: namespace, UID: "5b1f0c0e-3f55-4c39-9d8e-0d6a3f1f7c11",
		CreationTimestamp: metav1.Date(2026, 12, 1, 8, 30, 0, 0, time.UTC)}
}

func newPodTemplate(image string) corev1.PodTemplateSpec {
	return corev1.PodTemplateSpec{Labels: labels, Spec: corev1.PodSpec{
		Containers: []corev1.Container{{Name: "web", Image: image, Ports: []corev1.ContainerPort{{ContainerPort: 80}}}}}}
}

var (
	labels   = map[string]string{"app": "web"}
	replicas = int32(2)
)

func newDeployment(name, image string) *appsv1.Deployment {
	return &appsv1.Deployment{ObjectMeta: newObjectMeta(name, "default"),
		Spec: appsv1.DeploymentSpec{Replicas: &replicas, Selector: &metav1.LabelSelector{MatchLabels: labels}, Template: newPodTemplate(image)}}
}

func newReplicaSet(name, image string) *appsv1.ReplicaSet {
	return &appsv1.ReplicaSet{ObjectMeta: newObjectMeta(name, "default"),
		Spec: appsv1.ReplicaSetSpec{Replicas: &replicas, Selector: &metav1.LabelSelector{MatchLabels: labels}, Template: newPodTemplate(image)}}
}

func newPod(name, image string) *corev1.Pod {
	return &corev1.Pod{ObjectMeta: newObjectMeta(name, "default"), Spec: newPodTemplate(image).Spec}
}

func sampleEntries() []registryEntry {
	const image = "nginx:1.29"
	entries := []registryEntry{
		{"/registry/deployments/default/web", newDeployment("web", image)},
		{"/registry/replicasets/default/web-7d4b9c", newReplicaSet("web-7d4b9c", image)},
		{"/registry/pods/default/web-7d4b9c-x2x7p", newPod("web-7d4b9c-x2x7p", image)},
		{"/registry/pods/default/web-7d4b9c-9kq4d", newPod("web-7d4b9c-9kq4d", image)},
		{"/registry/secrets/default/database", &corev1.Secret{ObjectMeta: newObjectMeta("database", "default"), Type: corev1.SecretTypeOpaque,
			Data: map[string][]byte{"password": []byte("correct horse"), "user": []byte("shop")}}},
		{"/registry/configmaps/default/web", &corev1.ConfigMap{ObjectMeta: newObjectMeta("web", "default"), Data: map[string]string{"greeting": "hello"}}},
		{"/registry/daemonsets/kube-system/kube-proxy", &appsv1.DaemonSet{ObjectMeta: newObjectMeta("kube-proxy", "kube-system")}},
		{"/registry/leases/kube-node-lease/minikube", &coordinationv1.Lease{ObjectMeta: newObjectMeta("minikube", "kube-node-lease")}},
		{"/registry/minions/minikube", &corev1.Node{ObjectMeta: newObjectMeta("minikube", "")}},
		{"/registry/services/specs/default/kubernetes", &corev1.Service{ObjectMeta: newObjectMeta("kubernetes", "default")}},
	}
	for _, name := range []string{"default", "kube-system", "kube-public"} {
		entries = append(entries, registryEntry{"/registry/namespaces/" + name, &corev1.Namespace{ObjectMeta: newObjectMeta(name, "")}},
			registryEntry{"/registry/serviceaccounts/" + name + "/default", &corev1.ServiceAccount{ObjectMeta: newObjectMeta("default", name)}})
	}
	return entries
}

// encodeProtobuf returns object in the storage format of the API server.
func encodeProtobuf(t testing.TB, object runtime.Object) string {
	t.Helper()
	kinds, _, err := scheme.Scheme.ObjectKinds(object)
	if err != nil {
		t.Fatal(err)
	}
	encoder := scheme.Codecs.EncoderForVersion(protobuf.NewSerializer(scheme.Scheme, scheme.Scheme),
		schema.GroupVersion{Group: kinds[0].Group, Version: kinds[0].Version})
	out, err := runtime.Encode(encoder, object)
	if err != nil {
		t.Fatal(err)
	}
	return string(out)
}
