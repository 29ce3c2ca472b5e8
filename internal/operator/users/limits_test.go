package users

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"go.etcd.io/etcd/api/v3/authpb"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/test/realetcd"
)

// TestPlanLimits verifies that a user with limits never has access without them.
func TestPlanLimits(t *testing.T) {
	u := newUser("app")
	u.Spec.Limits = v1alpha1.UserLimits{RequestsPerSecond: new(int32(5)), WrittenBytesPerSecond: new(resource.MustParse("1Mi"))}
	oldRole, newRole := etcd.UserLimits{RequestsPerSecond: 9}.RoleNames()[0], "quorate-limits:requests=5,bytes=1048576" // Backups have this name.
	with := func(role string, permissions ...etcd.Permission) account {
		return account{hasUser: true, hasRole: true, roles: []string{appName, role}, limitsRoles: map[string][]etcd.Permission{newRole: permissions}}
	}
	for _, c := range []struct {
		have account
		want string
	}{
		{account{}, "role add APP; user add APP; role add NEW; user grant-role APP NEW; user grant-role APP APP"},
		{with(newRole), ""},
		{with(oldRole), "user grant-role APP NEW; user revoke-role APP OLD"},
		{with(oldRole, etcd.Permission{Key: "/b/"}), "role revoke-permission NEW /b/; user grant-role APP NEW; user revoke-role APP OLD"},
	} {
		if got := strings.NewReplacer(oldRole, "OLD", newRole, "NEW").Replace(format(planUser(u, credentials{issued: true}, c.have))); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

// TestLimitsOfMostUsers verifies that the roles can still be listed while a restarted operator changes the limits in a cluster
// with the most users, which all have the longest names and different limits of each kind. It has no memory, as after a restore.
func TestLimitsOfMostUsers(t *testing.T) {
	if testing.Short() {
		t.Skip("it takes several seconds")
	}
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	member := realetcd.StartCluster(t, "demo-0")[0]
	store, users := member.Server.AuthStore(), make([]*v1alpha1.EtcdUser, v1alpha1.MaxUsers)
	must(store.RoleAdd(&pb.AuthRoleAddRequest{Name: strings.Repeat("x", 12<<10)})) // the room for other roles in decision 0071
	for i := range users {
		u := newUser(fmt.Sprintf("user-%014d", i))
		u.Spec.Limits = v1alpha1.UserLimits{
			RequestsPerSecond: new(int32(1_000_000 - i)), WrittenBytesPerSecond: new(resource.MustParse("1Gi")),
			ReadBytesPerSecond: new(resource.MustParse("1Gi")), Space: resource.NewQuantity(maxSpaceBytes-int64(i), resource.BinarySI),
		}
		must(store.RoleAdd(&pb.AuthRoleAddRequest{Name: u.Username()}))
		must(store.UserAdd(&pb.AuthUserAddRequest{Name: u.Username(), Options: &authpb.UserAddOptions{NoPassword: true}}))
		for _, role := range limitsRolesOf(u) {
			must(store.RoleAdd(&pb.AuthRoleAddRequest{Name: role}))
			must(store.UserGrantRole(&pb.AuthUserGrantRoleRequest{User: u.Username(), Role: role}))
		}
		users[i] = u
	}
	auth, err := etcdclient.NewAuth(etcdclient.Target{Endpoints: []string{member.ClientURL}})
	must(nil, err)
	defer auth.Close()
	p := &pass{etcd: auth, memory: &Memory{round: 1, limitsRoles: map[string][]string{}}}
	for _, u := range users[:30] { // Their former roles would exceed the bound.
		p.store.users, p.store.roles, err = auth.List(t.Context())
		must(nil, err)
		*u.Spec.Limits.RequestsPerSecond -= v1alpha1.MaxUsers
		u.Spec.Limits.Space.Sub(*resource.NewQuantity(v1alpha1.MaxUsers, resource.BinarySI))
		must(nil, p.syncAccount(t.Context(), u, &userMemory{}))
	}
	for _, u := range users {
		user, err := store.UserGet(&pb.AuthUserGetRequest{Name: u.Username()})
		if must(nil, err); !slices.Equal(etcd.LimitsOf(user.Roles).RoleNames(), limitsRolesOf(u)) {
			t.Fatalf("%s has the roles %v", u.Name, user.Roles)
		}
	}
}
