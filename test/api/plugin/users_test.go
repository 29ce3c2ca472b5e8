//go:build envtest

package plugin

import (
	"context"
	"encoding/base64"
	"fmt"
	"maps"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/shared"
	"github.com/quorate/quorate/internal/lib/access"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/test/realetcd"
)

// TestPluginEtcdUser verifies that the commands and the shared explorer connect as an EtcdUser with a certificate or a
// password, to a cluster without a shared client.
func TestPluginEtcdUser(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	address := c.startEtcdWithUserSecrets()
	user := c.newUserFor("status")
	etcdctl := func(line string, env ...string) string {
		cmd := user.newSubprocess(strings.Fields("etcdctl demo " + line)...)
		cmd.Env = append(cmd.Env, env...)
		out, _ := cmd.CombinedOutput()
		return string(out)
	}
	for _, line := range []string{
		"put orders/a mine", "put private hidden", "user add root:secret", "user add orders-client --no-password", "role add orders",
		"role grant-permission orders --prefix read orders/", "user grant-role orders-client orders", "auth enable",
	} {
		t.Log(etcdctl("-- " + line))
	}
	patch := func(text string) {
		plugintest.Must(t, server.Patch(t.Context(), c.getObject(), client.RawPatch(types.MergePatchType, []byte(text))))
	}
	patch(`{"spec": {"auth": {"mode": "Enabled", "sharedClient": "Denied"}}}`)
	readInPod := c.newSharedExplorer(address)

	assertContains(t, user.run(0, "", "status", "demo"), "KiB in use", "0 of 2 ready. admin reports NotSeen")
	assertContains(t, user.run(0, "", "status", "demo", "--etcd-user=admin"), "KiB in use")
	assertContains(t, user.run(1, "", "ui", "demo"), "sharedClient: Denied", "--etcd-user")
	assertContains(t, etcdctl("-- get private"), "sharedClient: Denied", "--etcd-user")
	assertContains(t, readInPod("private"), "sharedClient: Denied", access.AnnotationExplorerUser)
	assertContains(t, etcdctl("-- --user root:secret get private"), "hidden")
	password := filepath.Join(t.TempDir(), "password")
	plugintest.Must(t, os.WriteFile(password, []byte("secret\n"), 0o600))
	assertContains(t, etcdctl("--etcd-user root --etcd-password-file "+password+" -- get private"), "hidden")
	assertContains(t, user.run(0, "", "usage", "demo", "--etcd-user=root", "--etcd-password-file", password), "private")
	assertContains(t, user.run(0, "", "status", "demo", "--etcd-user=root"), "KiB in use")
	assertContains(t, etcdctl("--etcd-user admin -- get private", "ETCDCTL_USER=other:x"), "hidden")
	assertContains(t, etcdctl("--etcd-user orders -- get private", "ETCDCTL_USER=root:secret"), "permission denied")
	assertContains(t, user.run(0, "", "usage", "demo", "--etcd-user=admin"), "private")
	assertContains(t, user.run(1, "", "usage", "demo", "--etcd-user=typo"), "demo-user-typo", "etcdusers")
	createObjects(t, &corev1.Secret{Namespace: c.namespace, Name: "demo-user-taken"})
	assertContains(t, user.run(1, "", "usage", "demo", "--etcd-user=taken"), "does not belong")
	ui := user.withConnectionFlags([]string{"ui", "demo", "--no-browser", "--etcd-user=orders"})
	assertContains(t, fetchFromUI(t, ui, "targets/demo/level"), base64.RawURLEncoding.EncodeToString([]byte("orders")))

	for name, want := range map[string]string{"orders": "permission denied", "admin": "hidden"} {
		patch(fmt.Sprintf(`{"metadata": {"annotations": {%q: %q}}}`, access.AnnotationExplorerUser, name))
		assertContains(t, etcdctl("-- get private"), want)
		assertContains(t, readInPod("private")+readInPod("orders/a"), want, "mine")
	}
}

// startEtcdWithUserSecrets starts an etcd that sees the client certificates, and returns its address. The EtcdUser
// orders has the certificate of orders-client, and the EtcdUser admin has the password of root.
func (c *cluster) startEtcdWithUserSecrets() string {
	plan, secrets := c.issueCertificates()
	plan.Cluster = "orders"
	orders, err := pki.Issue(plan, pki.ClientTLS, secrets, time.Now())
	plugintest.Must(c.t, err)
	admin := maps.Clone(orders)
	admin[v1alpha1.SecretKeyUsername], admin[v1alpha1.SecretKeyPassword] = []byte("root"), []byte("secret")
	for name, content := range map[string]pki.Content{"orders": orders, "admin": admin} {
		u := &v1alpha1.EtcdUser{Namespace: c.namespace, Name: name, Spec: v1alpha1.EtcdUserSpec{ClusterName: "demo", Admin: true}}
		createObjects(c.t, u)
		owners := []metav1.OwnerReference{*metav1.NewControllerRef(u, v1alpha1.GroupVersion.WithKind(v1alpha1.KindEtcdUser))}
		createObjects(c.t, &corev1.Secret{Namespace: c.namespace, Name: u.SecretName(), OwnerReferences: owners, Data: content})
	}
	writeFile := func(key string) string {
		path := filepath.Join(c.t.TempDir(), key)
		plugintest.Must(c.t, os.WriteFile(path, secrets[pki.MemberTLS][key], 0o600))
		return path
	}
	m := realetcd.New(c.t, "demo-0")
	address := strings.TrimPrefix(m.ClientURL, "http://")
	m.ClientURL = "https://" + address
	m.TLS = transport.TLSInfo{CertFile: writeFile("server.crt"), KeyFile: writeFile("server.key"), TrustedCAFile: writeFile("client-ca.crt"), ClientCertAuth: true}
	m.Start(c.t, c.t.TempDir(), "new", "demo-0="+m.PeerURL)
	setPortHandler(c.pods[0], 2379, forwardTo(address))
	return address
}

// newSharedExplorer returns a function that reads a key as the shared pod does. Its result is the value or the error.
func (c *cluster) newSharedExplorer(address string) func(key string) string {
	ctx, meta := c.t.Context(), metav1.ObjectMeta{Namespace: c.namespace, Name: "viewer"}
	account, token := &corev1.ServiceAccount{ObjectMeta: meta}, &authenticationv1.TokenRequest{}
	createObjects(c.t, account, &rbacv1.RoleBinding{
		ObjectMeta: meta, RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: "cluster-admin"}, Subjects: []rbacv1.Subject{{Kind: "ServiceAccount", Name: meta.Name}},
	})
	plugintest.Must(c.t, server.SubResource("token").Create(ctx, account, token))
	pod := shared.NewAuthenticator(server)
	pod.Dial = func(context.Context, string) (net.Conn, error) { return net.Dial("tcp", address) }
	return func(key string) string {
		var target explorer.ResolvedTarget
		eventually(c.t, "the viewer has access", func(ctx context.Context) error {
			viewer, err := pod.Authenticate(&http.Request{Header: http.Header{"Authorization": {"Bearer " + token.Status.Token}}})
			if err == nil {
				target, err = viewer.ResolveTarget(ctx, c.namespace+".demo", explorer.PermissionRead)
			}
			return err
		})
		etcd, err := target.Connect(ctx)
		if err != nil {
			return err.Error()
		}
		defer etcd.Close()
		return fmt.Sprint(etcd.Get(ctx, key, 0))
	}
}
