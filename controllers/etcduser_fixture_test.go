//go:build envtest

package controllers

import (
	"context"
	"crypto/tls"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient/fake"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/users"
	"github.com/quorate/quorate/test/realetcd"
)

// usersFixture is a cluster of one member, whose users are in a real etcd.
type usersFixture struct {
	*clusterFixture
	users  *EtcdUserReconciler
	server *realetcd.Member
	root   *clientv3.Client
	// clockOffset is added to the operator's time. uncachedUser names an EtcdUser that the cache lacks.
	clockOffset  time.Duration
	uncachedUser string
}

func newUsersFixture(t *testing.T) *usersFixture {
	c := createCluster(t, func(c *v1alpha1.EtcdCluster) { c.Spec.Replicas = 1 })
	f := &usersFixture{clusterFixture: &clusterFixture{t: t, testOperator: newTestOperator("system/a"), cluster: c}}
	f.Observer.Etcd, f.Observer.Now = f.newEtcdPool(), func() time.Time { return time.Now().Add(f.clockOffset) }
	f.settle(t, c)
	f.addPod(0, runningReport(f.memberName(0), 0xa0))
	id := f.startEtcd()
	f.etcd = fake.New(id, etcd.Member{ID: 0xa0, Name: f.memberName(0), PeerURLs: []string{f.peerURL(0)}, ClientURLs: []string{"https://demo-0"}})
	f.addPVC(0, map[string]string{v1alpha1.AnnotationFormed: id.String(), v1alpha1.AnnotationMember: "a0"})
	f.cluster = f.settle(t, c)
	f.restartUserController()
	return f
}

// restartUserController creates a reconciler without memory. Its client does not list f.uncachedUser.
func (f *usersFixture) restartUserController() {
	f.users, f.clusters.of(f.cluster).users = f.NewUserReconciler(), users.Memory{}
	f.users.Client = interceptor.NewClient(f.Client.(client.WithWatch), interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, options ...client.ListOption) error {
			err := c.List(ctx, list, options...)
			users := list.(*v1alpha1.EtcdUserList)
			users.Items = slices.DeleteFunc(users.Items, func(u v1alpha1.EtcdUser) bool { return u.Name == f.uncachedUser })
			return err
		},
	})
}

// startEtcd starts an empty etcd with a new cluster ID at the address of the member's pod.
func (f *usersFixture) startEtcd() etcd.ClusterID {
	dir := f.t.TempDir()
	for name, content := range f.secret("demo-member-tls").Data {
		f.must(nil, os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
	f.server = realetcd.New(f.t, "demo-0")
	f.server.ClientURL = "https://" + f.agents[0].Address + ":2379"
	f.server.TLS = transport.TLSInfo{CertFile: dir + "/server.crt", KeyFile: dir + "/server.key", TrustedCAFile: dir + "/client-ca.crt", ClientCertAuth: true}
	f.server.Start(f.t, dir, "new", "demo-0="+f.server.PeerURL)
	config, err := pki.EtcdTLS(f.secret("demo-operator-tls").Data)
	f.must(nil, err)
	f.root = f.dial(config, nil)
	id := etcd.ClusterID(f.server.Server.Cluster().ID())
	f.agents[0].UpdateReport(func(r *memberapi.Report) {
		r.Etcd.ClusterID, r.Volume.Authorization.ClusterID, r.Volume.Authorization.Timeline = id, id, timeline.Origin{}.Begin(id, 0)
	})
	return id
}

func (f *usersFixture) must(_ any, err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *usersFixture) secret(name string) *corev1.Secret {
	f.t.Helper()
	return getAs[corev1.Secret](f.t, keyIn(f.cluster, name))
}

func (f *usersFixture) dial(config *tls.Config, login map[string][]byte) *clientv3.Client {
	f.t.Helper()
	c, err := clientv3.New(clientv3.Config{
		Endpoints: []string{f.server.ClientURL}, TLS: config, Username: string(login["username"]), Password: string(login["password"]),
		DialTimeout: 10 * time.Second, DialOptions: []grpc.DialOption{grpc.WithNoProxy(), grpc.WithAuthority("localhost")}, Logger: zap.NewNop(),
	})
	f.must(nil, err)
	f.t.Cleanup(func() { _ = c.Close() })
	return c
}

func (f *usersFixture) dialWith(secret *corev1.Secret) *clientv3.Client {
	f.t.Helper()
	config, err := pki.UserTLS(secret.Data)
	f.must(nil, err)
	return f.dial(config, secret.Data)
}

// wantAccess checks which of the keys /a/ and /b/ the credentials can write, given as "", "a", "b" or "ab".
func (f *usersFixture) wantAccess(secret *corev1.Secret, want string) {
	f.t.Helper()
	c, got := f.dialWith(secret), ""
	defer func() { _ = c.Close() }()
	for _, name := range []string{"a", "b"} {
		if _, err := c.Put(f.t.Context(), "/"+name+"/key", ""); err == nil {
			got += name
		} else if !strings.Contains(err.Error(), "permission denied") {
			f.t.Fatal(err)
		}
	}
	if got != want {
		f.t.Errorf("%s can write %q, want %q", secret.Name, got, want)
	}
}

func (f *usersFixture) setAuth(mode v1alpha1.AuthMode) {
	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Auth = &v1alpha1.Auth{Mode: mode} })
}

func (f *usersFixture) addUser(name string, credentials v1alpha1.Credentials) *v1alpha1.EtcdUser {
	u := &v1alpha1.EtcdUser{Namespace: f.cluster.Namespace, Name: name, Spec: v1alpha1.EtcdUserSpec{
		ClusterName: "demo", Credentials: credentials, Permissions: []v1alpha1.Permission{{Prefix: "/a/", Access: v1alpha1.AccessReadWrite}},
	}}
	create(f.t, u)
	return u
}

// updateUser reads u again, and stores it after change.
func (f *usersFixture) updateUser(u *v1alpha1.EtcdUser, change func()) {
	f.t.Helper()
	get(f.t, client.ObjectKeyFromObject(u), u)
	change()
	update(f.t, u)
}

// syncUsers reconciles until no work is left, and returns the delay until the next reconcile.
func (f *usersFixture) syncUsers() time.Duration {
	f.t.Helper()
	for {
		store := f.server.Server.AuthStore()
		f.agents[0].UpdateReport(func(r *memberapi.Report) {
			r.Etcd.Auth = etcd.AuthVersion{Enabled: store.IsAuthEnabled(), Revision: store.Revision()}
		})
		result, err := f.users.Reconcile(f.t.Context(), requestFor(f.cluster))
		if f.must(nil, err); result.RequeueAfter != time.Millisecond {
			return result.RequeueAfter
		}
	}
}

func (f *usersFixture) wantUser(name string, want reason.Reason, substrings ...string) {
	f.t.Helper()
	conditions := getAs[v1alpha1.EtcdUser](f.t, keyIn(f.cluster, name)).Status.Conditions
	wantCondition(f.t, conditions, v1alpha1.ConditionReady, metav1.ConditionStatus(toConditionStatus(want == reason.UserReady)), string(want), substrings...)
}

func (f *usersFixture) wantClusterReady(status metav1.ConditionStatus, want reason.Reason) {
	f.t.Helper()
	wantCondition(f.t, f.settle(f.t, f.cluster).Status.Conditions, v1alpha1.ConditionReady, status, string(want))
}

func (f *usersFixture) readUserMessage(name string) message.Message {
	status := getAs[v1alpha1.EtcdUser](f.t, keyIn(f.cluster, name)).Status
	return diagnosis.Read(status.Conditions, status.Diagnoses, v1alpha1.ConditionReady)
}
