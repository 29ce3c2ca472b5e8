package users

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// TestPlanLimits verifies that a user with limits never has access without them.
func TestPlanLimits(t *testing.T) {
	u := newUser("app")
	u.Spec.Limits = v1alpha1.UserLimits{RequestsPerSecond: new(int32(5)), WrittenBytesPerSecond: new(resource.MustParse("1Mi"))}
	oldRole, newRole := etcd.UserLimits{RequestsPerSecond: 9}.RoleName(), etcd.UserLimits{RequestsPerSecond: 5, WrittenBytesPerSecond: 1 << 20}.RoleName()
	with := func(role string, permissions ...etcd.Permission) account {
		return account{hasUser: true, hasRole: true, hasLimitsRole: true, roles: []string{appName, role}, limitsPermissions: permissions}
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
