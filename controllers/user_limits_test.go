//go:build envtest

package controllers

import (
	"maps"
	"slices"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// setLimits limits the requests of u, and its written bytes to the highest valid value. Zero removes both limits.
func (f *usersFixture) setLimits(u *v1alpha1.EtcdUser, requests int) {
	get(f.t, client.ObjectKeyFromObject(u), u)
	if u.Spec.Limits = (v1alpha1.UserLimits{}); requests > 0 {
		u.Spec.Limits = v1alpha1.UserLimits{RequestsPerSecond: new(int32(requests)), WrittenBytesPerSecond: new(resource.MustParse("1Gi"))}
	}
	update(f.t, u)
}

func (f *usersFixture) readLimits(u *v1alpha1.EtcdUser) etcd.UserLimits {
	f.t.Helper()
	user, err := f.server.Server.AuthStore().UserGet(&pb.AuthUserGetRequest{Name: u.Username()})
	f.must(nil, err)
	return etcd.LimitsOf(user.Roles)
}

func (f *usersFixture) listRoles() []string {
	f.t.Helper()
	list, err := f.server.Server.AuthStore().RoleList(&pb.AuthRoleListRequest{})
	f.must(nil, err)
	return list.Roles
}

// syncLimits reconciles, and checks that etcd has the limits of these users and no other limits role.
func (f *usersFixture) syncLimits(users ...*v1alpha1.EtcdUser) {
	f.t.Helper()
	f.syncUsers()
	wantRoles := map[string]bool{}
	for _, u := range users {
		var want etcd.UserLimits
		if requests := u.Spec.Limits.RequestsPerSecond; requests != nil {
			want = etcd.UserLimits{RequestsPerSecond: int64(*requests), WrittenBytesPerSecond: 1 << 30}
			wantRoles[want.RoleName()] = true
		}
		if got := f.readLimits(u); got != want {
			f.t.Fatalf("%s has the limits %+v, want %+v", u.Name, got, want)
		}
	}
	roles := slices.DeleteFunc(f.listRoles(), func(role string) bool { return !etcd.IsLimitsRole(role) })
	if slices.Sort(roles); !slices.Equal(roles, slices.Sorted(maps.Keys(wantRoles))) {
		f.t.Fatalf("etcd has the roles %v, want %v", roles, wantRoles)
	}
}

// checkBetweenUsers calls check whenever the operator reads the clock, which a pass does before each user.
func (f *usersFixture) checkBetweenUsers(check func()) {
	f.Observer.Now = func() time.Time {
		check()
		return time.Now()
	}
}

// TestLimitsRoles sets, changes, repairs and removes the limits of two users that share a role.
func TestLimitsRoles(t *testing.T) {
	f := newUsersFixture(t)
	f.setAuth(v1alpha1.AuthEnabled)
	one, two := f.addUser("one", v1alpha1.CredentialsCertificate), f.addUser("two", v1alpha1.CredentialsCertificate)
	f.setLimits(one, 10)
	f.setLimits(two, 10)
	f.syncLimits(one, two)

	f.checkBetweenUsers(func() {
		if f.readLimits(one).RequestsPerSecond == 0 || f.readLimits(two).RequestsPerSecond == 0 {
			t.Error("a user has no limits while they change")
		}
	})
	for i, restarts := range []bool{false, true} {
		if restarts {
			f.restartUserController()
		}
		f.setLimits(one, 20+i)
		f.setLimits(two, 20+i)
		f.syncLimits(one, two)
	}
	f.checkBetweenUsers(func() {})

	role := f.readLimits(one).RoleName()
	f.must(f.root.RoleGrantPermission(t.Context(), role, "/b/", "/b0", clientv3.PermissionType(clientv3.PermReadWrite)))
	f.must(f.root.UserRevokeRole(t.Context(), two.Username(), role))
	f.must(f.root.RoleAdd(t.Context(), etcd.UserLimits{RequestsPerSecond: 1}.RoleName()))
	f.syncLimits(one, two)
	f.wantAccess(f.secret(one.SecretName()), "a")

	f.setLimits(one, 0)
	f.syncLimits(one, two)
	remove(t, two)
	f.syncLimits(one)
}
