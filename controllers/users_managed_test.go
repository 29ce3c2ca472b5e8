//go:build envtest

package controllers

import (
	"errors"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestLastUserIsRevoked deletes an EtcdUser and removes spec.auth, as the chart does for its last user.
func TestLastUserIsRevoked(t *testing.T) {
	tier.Declare(t, 4*tier.Seconds, tier.MainPath)
	f := newUsersFixture(t)
	removeAuth := func() { f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Auth = nil }) }
	restart := func() {
		f.restartUserController()
		f.syncUsers()
	}
	for name, edit := range map[string]func(*v1alpha1.EtcdUser){
		"the user first":       func(u *v1alpha1.EtcdUser) { remove(t, u); removeAuth() },
		"the operator is down": func(u *v1alpha1.EtcdUser) { removeAuth(); remove(t, u); f.restartUserController() },
		"the user later":       func(u *v1alpha1.EtcdUser) { removeAuth(); f.syncUsers(); restart(); remove(t, u) },
		"the status is lost": func(u *v1alpha1.EtcdUser) { // as in an EtcdCluster that is created again on its PVCs
			removeAuth()
			remove(t, u)
			c := getCluster(t, f.cluster)
			c.Status.Record, c.Status.Auth = v1alpha1.ClusterRecord{}, nil
			updateStatus(t, c)
			f.restartUserController()
		},
	} {
		t.Log(name)
		f.setAuth(v1alpha1.AuthEnabled)
		app := f.addUser("app", v1alpha1.CredentialsCertificate)
		f.syncUsers()
		secret := f.secret(app.SecretName())
		f.wantAccess(secret, "a")
		edit(app)
		if delay := f.syncUsers(); delay != 0 {
			t.Errorf("a cluster without spec.auth is polled after %s", delay)
		}
		f.wantAccess(secret, "")
		f.wantAccess(f.secret("demo-client-tls"), "ab")
	}
	index := f.server.Server.CommittedIndex()
	f.wantWrites(t, 0, "a reconcile", func() { f.syncUsers() })
	if entries := f.server.Server.CommittedIndex() - index; entries != 0 {
		t.Errorf("a reconcile at rest added %d entries to etcd's log", entries)
	}
	f.wantWrites(t, 0, "a restart", restart)
}

// TestUnmanagedOnlyRevokes verifies that revocation is the only change without spec.auth, also after a restore.
func TestUnmanagedOnlyRevokes(t *testing.T) {
	if testing.Short() {
		t.Skip("it takes several seconds")
	}
	f, ctx := newUsersFixture(t), t.Context()
	wantUsers := func(want ...string) {
		t.Helper()
		list, err := f.root.UserList(ctx)
		if f.must(nil, err); !slices.Equal(list.Users, slices.Sorted(slices.Values(want))) {
			t.Fatalf("etcd has the users %q, want %q", list.Users, want)
		}
	}
	const foreign = "quorate-other-01234567-89ab-cdef-0123-456789abcdef"
	f.must(f.root.UserAdd(ctx, foreign, "password"))
	f.wantWrites(t, 0, "a cluster that was never managed", func() { f.syncUsers() })
	wantUsers(foreign)

	// The operator stops after it has created the users, and before it reports them.
	f.setAuth(v1alpha1.AuthEnabled)
	kept, deleted := f.addUser("kept", v1alpha1.CredentialsCertificate), f.addUser("deleted", v1alpha1.CredentialsCertificate)
	stopped := false
	f.beforeWrite = func(_ string, o runtime.Object) error {
		if _, isSecret := o.(*corev1.Secret); isSecret {
			stopped = true
		} else if stopped {
			return errors.New("stopped")
		}
		return nil
	}
	if _, err := f.users.Reconcile(ctx, requestFor(f.cluster)); err == nil || getCluster(t, f.cluster).Status.Auth != nil {
		t.Fatal("the status was written")
	}
	wantUsers("root", "demo-client", kept.Username(), deleted.Username())
	f.beforeWrite = nil
	f.restartUserController()
	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Auth, c.Spec.Paused = nil, true })
	remove(t, deleted)
	late := f.addUser("late", v1alpha1.CredentialsCertificate)
	f.syncUsers()
	wantUsers("root", "demo-client", kept.Username(), deleted.Username())

	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Paused = false })
	f.uncachedUser = "kept"
	f.syncUsers()
	f.uncachedUser = ""
	f.syncUsers()
	wantUsers("root", "demo-client", kept.Username())
	f.wantUser("kept", reason.AuthDisabled)
	wantNotFound[corev1.Secret](t, keyIn(late, late.SecretName()))

	// A restore brings the deleted user back, with authentication off and more roles than Quorate can list.
	_ = f.root.Close()
	f.server.Close()
	c := getCluster(t, f.cluster)
	c.Status.ClusterID = f.startEtcd().String()
	updateStatus(t, c)
	f.must(f.root.UserAdd(ctx, deleted.Username(), "password"))
	f.must(f.root.UserAdd(ctx, "imported", "password"))
	for _, letter := range []string{"x", "y", "z", "w"} {
		f.must(f.root.RoleAdd(ctx, strings.Repeat(letter, 25<<10)))
	}
	if f.syncUsers() == 0 {
		t.Error("a failed revocation is not retried")
	}
	wantCondition(t, getCluster(t, c).Status.Conditions, v1alpha1.ConditionAuthReady, metav1.ConditionFalse, string(reason.TooManyUsers))
	f.must(f.root.RoleDelete(ctx, strings.Repeat("x", 25<<10)))
	f.syncUsers()
	wantUsers("imported")
	if s := getCluster(t, c).Status; f.server.Server.AuthStore().IsAuthEnabled() || meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionAuthReady) != nil {
		t.Errorf("authentication was turned on, or is reported in %+v", s.Conditions)
	}
}
