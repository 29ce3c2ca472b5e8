package realetcd

import (
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// Password is the password of every user that EnableAuthWithReader creates.
const Password = "x"

// EnableAuthWithReader creates the root user and a user that can only read keys with the given prefix. It then enables
// etcd's authentication.
func EnableAuthWithReader(t testing.TB, etcd *clientv3.Client, user, prefix string) {
	t.Helper()
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(etcd.RoleAdd(t.Context(), user))
	must(etcd.RoleGrantPermission(t.Context(), user, prefix, clientv3.GetPrefixRangeEnd(prefix), clientv3.PermissionType(clientv3.PermRead)))
	for _, name := range []string{"root", user} {
		must(etcd.UserAdd(t.Context(), name, Password))
		must(etcd.UserGrantRole(t.Context(), name, name))
	}
	must(etcd.AuthEnable(t.Context()))
}
