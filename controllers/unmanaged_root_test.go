//go:build envtest

package controllers

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/access"
)

// TestUnmanagedRootUsers verifies that the status names exactly the unmanaged users with the role root, within its limits,
// and that this costs nothing at rest.
func TestUnmanagedRootUsers(t *testing.T) {
	f, ctx := newUsersFixture(t), t.Context()
	addRootUser := func(name string) {
		f.must(f.root.UserAddWithOptions(ctx, name, "", &clientv3.UserAddOptions{NoPassword: true}))
		f.must(f.root.UserGrantRole(ctx, name, "root"))
	}
	wantStatus := func(phrase string, count int32, names ...string) {
		t.Helper()
		f.syncUsers()
		s := getCluster(t, f.cluster).Status
		if !slices.Equal(s.Auth.UnmanagedRootUsers, names) || s.Auth.UnmanagedRootUserCount != count {
			t.Fatalf("the status is %+v, want %d users and the names %q", s.Auth, count, names)
		}
		wantCondition(t, s.Conditions, v1alpha1.ConditionAuthReady, metav1.ConditionTrue, string(reason.AuthEnabled), phrase)
	}
	addRootUser("spare")
	f.must(f.root.UserAdd(ctx, "limited", "password"))
	f.setAuth(v1alpha1.AuthEnabled)
	admin := f.addUser("admin", v1alpha1.CredentialsCertificate)
	admin.Spec.Admin, admin.Spec.Permissions = true, nil
	update(t, admin)
	wantStatus(`the role root: "spare".`, 1, "spare")

	f.restartUserController()
	f.wantWrites(t, 0, "a restart", func() { f.syncUsers() })
	index := f.server.Server.CommittedIndex()
	f.wantWrites(t, 0, "a poll", func() { f.syncUsers() })
	if entries := f.server.Server.CommittedIndex() - index; entries != 0 {
		t.Errorf("a poll caused %d entries in etcd's log", entries)
	}

	f.must(f.root.UserDelete(ctx, "spare"))
	wantStatus("Authentication is on.", 0)

	addRootUser("a\n" + strings.Repeat("x", 5000))
	names := []string{"a " + strings.Repeat("x", 59) + "..."}
	for i := range 11 {
		names = append(names, fmt.Sprintf("user-%02d", i))
		addRootUser(names[i+1])
	}
	f.Observer.Now = func() time.Time { // The scan takes several passes.
		f.clockOffset += 500 * time.Millisecond
		return time.Now().Add(f.clockOffset)
	}
	wantStatus(`"user-08" and 2 more.`, 12, names[:10]...)
}

// TestImportedUsersStayLimited enables authentication for an etcd that already has it. The certificate with which its
// applications connect gains no access until the spec says so.
func TestImportedUsersStayLimited(t *testing.T) {
	f, ctx := newUsersFixture(t), t.Context()
	f.must(f.root.UserAdd(ctx, "shop-client", "password")) // named like the shared user of a cluster
	f.must(f.root.UserAdd(ctx, "root", "password"))
	f.must(f.root.UserGrantRole(ctx, "root", "root"))
	f.must(f.root.AuthEnable(ctx))
	wantSharedAccess := func(prefixes string) {
		t.Helper()
		f.syncUsers()
		f.wantAccess(f.secret("demo-client-tls"), prefixes)
		if c := getCluster(t, f.cluster); access.IsSharedClientDenied(c) != (prefixes == "") {
			t.Errorf("with access to %q, the status is %+v", prefixes, c.Status.Auth)
		}
	}
	f.setAuth(v1alpha1.AuthEnabled)
	wantSharedAccess("")

	f.must(f.root.UserDelete(ctx, "shop-client"))
	f.restartUserController()
	wantSharedAccess("")

	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Auth.SharedClient = v1alpha1.SharedClientAllowed })
	wantSharedAccess("ab")
}

func TestSharedClientAfterRestoreUnderAnotherName(t *testing.T) {
	f, ctx := newUsersFixture(t), t.Context()
	for _, user := range []string{"root", "old-client"} {
		f.must(f.root.UserAdd(ctx, user, "password"))
		f.must(f.root.UserGrantRole(ctx, user, "root"))
	}
	f.must(f.root.AuthEnable(ctx))
	f.setAuth(v1alpha1.AuthEnabled)
	f.syncUsers()
	f.wantAccess(f.secret("demo-client-tls"), "ab")
}
