//go:build page

package page

import (
	"os"
	"path/filepath"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/realetcd"
)

// TestUsersScreen verifies the list of users for an admin and for a restricted user, and the tree of the latter.
func TestUsersScreen(t *testing.T) {
	member := realetcd.StartProcesses(t, "", "demo-0")[0] // In this process, it would serve the metrics of other tests' members.
	f := &fixture{TB: t, Client: newEtcdClient(t, []*realetcd.Member{{ClientURL: member.ClientURL}})}
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	for name, ranges := range map[string][][2]string{
		"quorate-orders-5b1f0c0e-3f55-4c39-9d8e-0d6a3f1f7c11": {{"/orders/", "/orders0"}, {"/stock/", "/stock0"}},
		"<b>legacy\u202e": {{"a", "c"}, {"lock", ""}},
		"unused":          nil,
	} {
		must(f.RoleAdd(t.Context(), name))
		must(f.UserAddWithOptions(t.Context(), name, "", &clientv3.UserAddOptions{NoPassword: true}))
		must(f.UserGrantRole(t.Context(), name, name))
		for _, r := range ranges {
			must(f.RoleGrantPermission(t.Context(), name, r[0], r[1], clientv3.PermissionType(clientv3.PermReadWrite)))
		}
	}
	f.populateTeam(f.Endpoints()[0])
	password := filepath.Join(t.TempDir(), "password")
	must(nil, os.WriteFile(password, []byte(realetcd.Password), 0o600))
	openUsers := func(user string) *browser {
		b := browsePlugin(t, "--endpoints", f.Endpoints()[0], "--etcd-user", user, "--etcd-password-file", password)
		b.Click("Users")
		return b
	}

	b := openUsers("root")
	b.WaitForText("Authentication is on", "orders EtcdUser", "prefix /orders/", `<b>legacy\u{202e}`, "from a, before c", "key lock", "root current user", "None")
	b.WaitForText("No member reports the load")
	b.checkScreen("users")

	b = openUsers("reader")
	b.WaitForText("Only the current user", "prefix mine/")
	b.Click("mine/")
	b.WaitForText("first/", "second", "Live")
	b.Click("All keys")
	b.WaitForText("any folder", "Live")
	b.checkScreen("users-tree")
}
