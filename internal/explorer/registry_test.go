package explorer

import (
	"fmt"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/explorer/keyspace"
)

func manifest(apiVersion, kind string) string {
	return fmt.Sprintf(`{"apiVersion":%q,"kind":%q,"metadata":{"name":"a"}}`, apiVersion, kind)
}

// TestHostedObjectsAreProtected tries every write path on the objects of an API server with its own --etcd-prefix.
func TestHostedObjectsAreProtected(t *testing.T) {
	t.Parallel()
	b, etcd := startExplorer(t)
	requireRefusal := func(key, write string) func(int, string) {
		return func(status int, text string) {
			t.Helper()
			if status < 400 || !strings.Contains(text, "Kubernetes manages") {
				t.Errorf("%s %s: %d %s", write, key, status, text)
			}
		}
	}
	requireNoCreation := func(key, value string) {
		move := Move{Key: encodeBase64("draft"), Name: encodeBase64(key), Modified: putKey(t, etcd, "draft", value)}
		requireRefusal(key, "create")(b.fetch("POST", apiPath("value"), Edit{Key: encodeBase64(key), Bytes: encodeBase64(value)}))
		requireRefusal(key, "copy to")(b.fetch("POST", apiPath("copy"), move))
		requireRefusal(key, "rename to")(b.fetch("POST", apiPath("rename"), move))
		requireRefusal(key, "import")(b.postWrites("etcd/writes/apply", Write{Key: key, Bytes: value}))
	}
	for key, value := range map[string]string{
		"/blue/secrets/shop/a":                  storedSecret(t, "hunter2", 0),
		"/blue/secrets/shop/sealed":             "k8s:enc:aescbc:v1:key1:\x8f\x01",
		"/blue/namespaces/a":                    manifest("v1", "Namespace"),
		"/blue/services/specs/shop/a":           manifest("v1", "Service"),
		"/blue/networkpolicies/shop/a":          manifest("networking.k8s.io/v1", "NetworkPolicy"),
		"/tenants/blue/example.org/mice/shop/a": manifest("example.org/v1", "Mouse"),
	} {
		requireNoCreation(key, value)
		edit := Edit{Key: encodeBase64(key), Bytes: encodeBase64(value), Modified: putKey(t, etcd, key, "text")}
		requireRefusal(key, "overwrite text in")(b.fetch("PUT", apiPath("value"), edit))

		revision := putKey(t, etcd, key, value)
		if v := getJSON[Value](b, "value", "key", key); v.ReadOnlyReason != managedKeyReason || v.Masked != (v.Kind == "Secret") {
			t.Errorf("%s is shown as %+v", key, v)
		}
		requireRefusal(key, "edit")(b.fetch("PUT", apiPath("value"), Edit{Key: edit.Key, Text: "text", Modified: revision}))
		requireRefusal(key, "delete")(b.fetch("DELETE", apiPath("value", "key", key, "modified", fmt.Sprint(revision)), nil))
		requireRefusal(key, "rename")(b.fetch("POST", apiPath("rename"), Move{Key: edit.Key, Name: encodeBase64("other"), Modified: revision}))
		requireRefusal(key, "import over")(b.postWrites("etcd/writes/apply", Write{Key: key, Bytes: "text", Modified: revision}))
		requireRefusal(key, "delete the folder of")(b.postWrites("etcd/writes/apply", Write{Key: key, Delete: true, Modified: revision}))

		_, err := etcd.Delete(t.Context(), key)
		must(t, err)
		requireRefusal(key, "restore")(b.postWrites("etcd/writes/apply", Write{Key: key, Source: "etcd", Revision: revision}))
	}
	for _, prefix := range []string{"/blue", "/eu/tenants/green"} {
		putKey(t, etcd, prefix+"/namespaces/kube-system", manifest("v1", "Namespace"))
		requireNoCreation(prefix+"/pods/shop/a", "not an object")
	}
}

func TestApplicationKeysAreNotProtected(t *testing.T) {
	t.Parallel()
	b, etcd := startExplorer(t)
	putKey(t, etcd, "/blue/namespaces/kube-system", manifest("v1", "Namespace"))
	putKey(t, etcd, "/app/namespaces/kube-system", "monitored")
	for key, value := range map[string]string{
		"/blue-2/pods/shop/a": "text",
		"/app/pods/shop/a":    `{"kind":"Pod"}`,
		"/apps/templates/a":   manifest("apps/v1", "Deployment"),
		"saved/secrets/a":     storedSecret(t, "hunter2", 0),
	} {
		b.mustWrite("POST", "value", Edit{Key: encodeBase64(key), Bytes: encodeBase64(value)})
		status, text := b.fetch("DELETE", apiPath("value", "key", key, "modified", fmt.Sprint(getJSON[Value](b, "value", "key", key).Modified)), nil)
		mustDecode[WriteResult](b, status, text)
		status, text = b.postWrites("etcd/writes/apply", Write{Key: key, Bytes: value})
		mustDecode[WriteResult](b, status, text)
	}
}

// TestUnreadableMarkersAreSkipped verifies the protection for an etcd user that may read only its own prefix.
func TestUnreadableMarkersAreSkipped(t *testing.T) {
	t.Parallel()
	_, etcd, _ := startCluster(t, "a")
	putKey(t, etcd, "/eu/team/blue/namespaces/kube-system", manifest("v1", "Namespace"))
	ctx, check := t.Context(), func(_ any, err error) { must(t, err) }
	for _, name := range []string{"root", "team"} {
		check(etcd.RoleAdd(ctx, name))
		check(etcd.UserAdd(ctx, name, "password"))
		check(etcd.UserGrantRole(ctx, name, name))
	}
	check(etcd.RoleGrantPermission(ctx, "team", "/eu/team/", "/eu/team0", clientv3.PermissionType(clientv3.PermReadWrite)))
	check(etcd.AuthEnable(ctx))
	target := newTestTarget(keyspace.Target{Endpoints: etcd.Endpoints(), Username: "team", Password: "password"})
	b := startAndSignIn(t, &LocalServer{Targets: []ResolvedTarget{target}})
	status, text := b.postWrites("etcd/writes/preview", Write{Key: "/eu/team/shop/pods/a"}, Write{Key: "/eu/team/blue/pods/a"})
	if got := mustDecode[[]WritePreview](b, status, text); got[0].Effect != EffectCreate || got[1].Effect != EffectRefused {
		t.Errorf("got %+v", got)
	}
}
