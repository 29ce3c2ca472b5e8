//go:build envtest

package controllers

import (
	"maps"
	"slices"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/test/cure"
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
			wantRoles[want.RoleNames()[0]] = true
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

// TestSpaceCondition verifies that a limit on space is shown as in force only while it is, and that the EtcdUser warns before it is reached.
func TestSpaceCondition(t *testing.T) {
	f := newUsersFixture(t)
	f.setAuth(v1alpha1.AuthEnabled)
	u, unlimited := f.addUser("orders", v1alpha1.CredentialsCertificate), f.addUser("unlimited", v1alpha1.CredentialsCertificate)
	f.updateUser(u, func() {
		u.Spec.Limits = v1alpha1.UserLimits{Space: new(resource.MustParse("1000Mi")), RequestsPerSecond: new(int32(5))}
	})
	readStatus := func() v1alpha1.EtcdUserStatus {
		f.syncUsers()
		return getAs[v1alpha1.EtcdUser](t, client.ObjectKeyFromObject(u)).Status
	}

	if space := meta.FindStatusCondition(readStatus().Conditions, v1alpha1.ConditionSpaceLow); space != nil {
		t.Errorf("with an earlier agent, the status has %+v", space)
	}
	f.wantUser(u.Name, reason.LimitsNotEnforced, "need an update: demo-0", "restart demo")
	f.wantUser(unlimited.Name, reason.UserReady)
	f.wantAccess(f.secret(u.SecretName()), "a")
	if got := f.readLimits(u); got != (etcd.UserLimits{RequestsPerSecond: 5, SpaceBytes: 1000 << 20}) {
		t.Errorf("etcd has the limits %+v", got)
	}

	f.agents[0].UserSpace.Store(&memberapi.UserSpace{})
	wantCondition(t, readStatus().Conditions, v1alpha1.ConditionSpaceLow, metav1.ConditionUnknown, string(reason.MeasuringSpace))
	for _, step := range []struct {
		usedMiB int64
		isLow   metav1.ConditionStatus
		want    reason.Reason
	}{{799, "False", reason.WithinSpaceLimit}, {800, "True", reason.NearSpaceLimit}, {1000, "True", reason.SpaceLimitReached}} {
		f.agents[0].UserSpace.Store(&memberapi.UserSpace{UsedBytes: map[string]int64{u.Username(): step.usedMiB << 20}})
		wantCondition(t, readStatus().Conditions, v1alpha1.ConditionSpaceLow, step.isLow, string(step.want))
		f.wantUser(u.Name, reason.UserReady)
	}

	full := readStatus()
	raise := cure.Follow(t, advice.RaiseSpaceLimit).Reached(diagnosis.Read(full.Conditions, full.Diagnoses, v1alpha1.ConditionSpaceLow))
	runCommand(t, raise.Command())
	raise.Cured(meta.FindStatusCondition(readStatus().Conditions, v1alpha1.ConditionSpaceLow).Reason)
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

	role := f.readLimits(one).RoleNames()[0]
	f.must(f.root.RoleGrantPermission(t.Context(), role, "/b/", "/b0", clientv3.PermissionType(clientv3.PermReadWrite)))
	f.must(f.root.UserRevokeRole(t.Context(), two.Username(), role))
	f.must(f.root.RoleAdd(t.Context(), etcd.UserLimits{RequestsPerSecond: 1}.RoleNames()[0]))
	f.syncLimits(one, two)
	f.wantAccess(f.secret(one.SecretName()), "a")

	f.setLimits(one, 0)
	f.syncLimits(one, two)
	remove(t, two)
	f.syncLimits(one)
}
