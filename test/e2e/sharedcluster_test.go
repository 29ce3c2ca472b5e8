//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestSuspendedUser verifies that a suspension ends the requests, watches and leases of a user, and that its clients work again
// afterwards without a restart. One of the users has declared credentials.
func TestSuspendedUser(t *testing.T) {
	tier.Declare(t, 30*tier.Seconds)
	t.Parallel()
	c := newNamespace(t).createCluster("demo", 3, withAuth(v1alpha1.AuthEnabled))
	declared := c.newEtcdUser("declared", v1alpha1.CredentialsPassword, "/declared/")
	declared.Spec.Username, declared.Spec.PasswordFrom = "billing", &v1alpha1.PasswordSource{SecretName: "vault"}
	c.create(c.newEtcdUser("certificate", v1alpha1.CredentialsCertificate, "/certificate/"), declared, &corev1.Secret{
		Name: "vault", Annotations: map[string]string{v1alpha1.AnnotationPasswordFor: "declared"}, StringData: map[string]string{"password": "declared\n"},
	})
	c.waitForReady()
	admin := c.client()

	for ordinal, name := range []string{"certificate", "declared"} {
		u, prefix := c.waitForUser(name), "/"+name+"/"
		if name == "declared" {
			u.secret.Data["password"] = []byte("declared")
		}
		etcd := u.dial(ordinal)
		watch := openWatch(t, etcd, prefix+"kept")
		lease, err := etcd.Grant(callContext(t), 5)
		must(t, err)
		must(t, errorOf(etcd.KeepAlive(t.Context(), lease.ID)))
		must(t, errorOf(etcd.Put(callContext(t), prefix+"leased", "", clientv3.WithLease(lease.ID))))

		c.suspendUser(name, true)
		c.waitForUserReason(name, reason.UserSuspended, "")
		waitForWatchEnd(t, watch)
		if _, err := etcd.Grant(callContext(t), 5); err == nil {
			t.Errorf("%s is granted a lease while it is suspended", name)
		}
		eventually(t, mediumTimeout, "only the key without a lease stays", func(ctx context.Context) error {
			left, err := admin.Get(ctx, prefix, clientv3.WithPrefix())
			if err == nil && (len(left.Kvs) != 1 || string(left.Kvs[0].Key) != prefix+"kept") {
				return fmt.Errorf("etcd has %v", left.Kvs)
			}
			return err
		})

		c.suspendUser(name, false)
		c.waitForUser(name)
		waitForAccess(t, etcd, prefix+"resumed", "/other")
		assertContains(t, c.runPlugin("etcdctl", "demo", "--etcd-user", name, "--", "get", prefix+"resumed"), "allowed")
	}
}

func (c *cluster) suspendUser(name string, suspend bool) {
	updateObject(c.namespace, name, &v1alpha1.EtcdUser{}, func(u *v1alpha1.EtcdUser) { u.Spec.Suspend = suspend })
}

// TestUserFillsItsSpace verifies that a writer in a loop is stopped by its own limit, and that its EtcdUser and top say so.
func TestUserFillsItsSpace(t *testing.T) {
	tier.Declare(t, 16*tier.Seconds)
	t.Parallel()
	c := newNamespace(t).createCluster("demo", 3, withAuth(v1alpha1.AuthEnabled))
	limited := c.newEtcdUser("search", v1alpha1.CredentialsCertificate, "/search/")
	limited.Spec.Limits.Space = new(resource.MustParse("1Mi"))
	c.create(limited, c.newEtcdUser("orders", v1alpha1.CredentialsCertificate, "/orders/"))
	search, orders := c.waitForUser("search").dial(1), c.waitForUser("orders").dial(1)
	c.waitForReady()

	var err error
	for i := 0; err == nil && i < 5000; i++ {
		_, err = search.Put(callContext(t), fmt.Sprint("/search/", i), strings.Repeat("x", 16<<10))
	}
	assertContains(t, fmt.Sprint(err), "exceeds its limit space=1048576")
	waitForAccess(t, orders, "/orders/1", "")

	eventually(t, mediumTimeout, "top names the user", func(ctx context.Context) error {
		_, _ = search.Get(ctx, "/search/", clientv3.WithPrefix())
		if out := c.runPlugin("top", "demo", "--sort", "read", "--rows", "1"); !strings.Contains(out, "(search)") || !strings.Contains(out, "/search/") ||
			!strings.Contains(out, "%  search") {
			return errors.New(out)
		}
		return nil
	})
	if out := c.runPlugin("top", "demo", "--etcd-user", "orders"); strings.Contains(out, "/search/") || strings.Contains(out, "INCOMPLETE") {
		t.Errorf("a neighbour sees:\n%s", out)
	}
	kubectl(t, "-n", c.namespace.name, "wait", "etcduser/search", "--for=condition="+v1alpha1.ConditionSpaceLow, "--timeout=1m")
}
