//go:build page

package page

import (
	"bytes"
	"os"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/test/apiserver"
	"github.com/quorate/quorate/test/realetcd"
)

// saveAPIServerSnapshot stores objects through a real API server, takes a snapshot of its etcd, and stops both.
func saveAPIServerSnapshot(t *testing.T) (path string, content []byte) {
	server, err := apiserver.Start(apiserver.Options{WithoutCRDs: true})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = server.Stop() }()

	api := server.Client
	meta, web := metav1.ObjectMeta{Namespace: "default", Name: "database"}, newDeployment("web", "nginx:1.28")
	for _, o := range []client.Object{web, &corev1.Event{ObjectMeta: meta}, &corev1.Secret{ObjectMeta: meta, StringData: map[string]string{"pin": "horse"}}} {
		if err := api.Create(t.Context(), o); err != nil {
			t.Fatal(err)
		}
	}
	web.Spec.Template.Spec.Containers[0].Image = "nginx:1.29"
	if err := api.Update(t.Context(), web); err != nil {
		t.Fatal(err)
	}
	return realetcd.SaveSnapshot(t, newEtcdClient(t, []*realetcd.Member{{ClientURL: server.ControlPlane.Etcd.URL.String()}}))
}

// TestOpenSnapshot verifies that the snapshot of an API server's etcd can be browsed without Kubernetes, and stays unchanged.
func TestOpenSnapshot(t *testing.T) {
	path, content := saveAPIServerSnapshot(t)
	t.Cleanup(func() { // This runs after the plugin has exited.
		if after, _ := os.ReadFile(path); !bytes.Equal(after, content) {
			t.Error("the snapshot was changed")
		}
	})
	b := browsePlugin(t, "--snapshot", path)
	b.WaitForText("nightly.db", "verified", "registry") // Until the keys are listed, the page may still reset the search box.
	b.Find("/registry/dep")
	b.WaitForText("deployments/")
	b.WaitUntil("nothing offers a change or looks live", `!/New key|Import|Live|Overview|Answered by/.test(document.body.innerText)`)
	b.checkScreen("snapshot")

	b.Find("/registry/deployments/default/web")
	b.WaitForText("kind: Deployment", "nginx:1.29")
	b.Click("Revisions")
	b.WaitForText("nginx:1.28")
	b.Find("database")
	b.WaitForText("2 found")
	b.Click("/registry/secrets/default/database")
	b.WaitForText("are masked", "pin")
	const secretIsShown = `/horse|aG9yc2U/.test(document.body.innerText)`
	b.WaitUntil("the Secret is masked", "!"+secretIsShown)
	b.Click("Show them")
	b.WaitUntil("the Secret is shown", secretIsShown)
	b.Click("Usage")
	b.WaitForText("Complete", "of the snapshot", "Kubernetes objects by kind")
	b.Click("Leases")
	b.WaitForText("/registry/events/default/database")
	b.Click("Compare")
	b.WaitForText("started without a cluster")
	for _, message := range b.TakeConsoleErrors() {
		t.Error("console error: " + message)
	}
}

// TestRecoverKeys verifies that exactly the chosen keys come back, except for one that has changed since the preview.
func TestRecoverKeys(t *testing.T) {
	f := &fixture{TB: t, Client: newEtcdClient(t, realetcd.StartCluster(t, "demo-0"))}
	f.populateDemo()
	const managed = "/registry/pods/default/web"
	secret := encodeProtobuf(t, &corev1.Secret{ObjectMeta: newObjectMeta("database", "shop"), Data: map[string][]byte{"pin": []byte("horse")}})
	f.put("shop/database", secret)
	f.putObject(f.Client, registryEntry{managed, newPod("web", "nginx")})
	logo := f.getValue("shop/logo")
	path, _ := realetcd.SaveSnapshot(t, f.Client)
	deletePrefixes := func(prefixes ...string) {
		for _, prefix := range prefixes {
			if _, err := f.Delete(t.Context(), prefix, clientv3.WithPrefix()); err != nil {
				t.Fatal(err)
			}
		}
	}
	expect := func(values map[string]string) {
		t.Helper()
		for key, want := range values {
			if got := f.getValue(key); got != want {
				t.Fatalf("%q is %q, want %q", key, got, want)
			}
		}
	}
	deletePrefixes("shop/logo", "shop/odd", "shop/session", "shop/database", managed)
	f.put("shop/settings", `{"listen": ":9090"}`)
	f.put("shop/leader", "shop-new")
	f.put("shop/banner", "Sale")

	b := browsePlugin(t, "--snapshot", path, "--endpoints", f.Endpoints()[0])
	check := b.toggleCheckbox
	b.Click("shop/")
	b.WaitUntil("the folder is shown", `document.querySelector('h1').innerText === 'shop/'`)
	b.Click("Compare with the cluster")
	b.WaitForText("3,002 unchanged", "4 keys deleted", "2 keys changed", "1 key created")
	b.WaitUntil("the snapshot counts as the cluster's own", `!/another cluster/.test(document.body.innerText)`)
	b.Click("shop/database")
	b.WaitForText("are masked", "pin")
	b.WaitUntil("the Secret is masked", `!/horse|aG9yc2U/.test(document.body.innerText)`)
	b.Click("shop/database")
	check(".delete label input")
	check(`[aria-label="shop/session"]`)
	check(`[aria-label="shop/settings"]`)
	b.Click("shop/settings")
	b.WaitForText("4 keys selected", ":9090", ":8080")
	b.checkScreen("compare")

	b.Click("Preview…")
	b.WaitForText("1 key to overwrite", "3 keys to create")
	f.put("shop/settings", "unseen")
	b.Click("Bring back 4 keys")
	b.WaitForText("3 keys written. Left 1 key that changed", "shop/settings")
	expect(map[string]string{"shop/settings": "unseen", "shop/logo": logo})
	b.Click("Close")
	b.WaitForText("3,005 unchanged")
	check(`[aria-label="shop/settings"]`)
	b.Click("Preview…")
	b.Click("Bring back 1 key")
	b.WaitForText("3,006 unchanged")
	expect(map[string]string{
		"shop/settings": settingsJSON, "shop/logo": logo, "shop/database": secret, "shop/odd \xff\x01\u202ename": "a key is any bytes",
		"shop/leader": "shop-new", "shop/banner": "Sale", "shop/session": "",
	})

	// Many keys take several transactions. A key of Kubernetes is skipped, and one with a lease keeps it.
	deletePrefixes("shop/orders/001", "shop/orders/002")
	b.Click("Compare")
	b.WaitForText("202 keys deleted", "2,806 unchanged")
	check(".delete label input")
	b.Click("Preview…")
	b.WaitForText("Not atomic", "1 key not allowed")
	b.Click("Show more")
	b.WaitForText("with lease")
	b.checkScreen("recover")
	b.Click("Bring back 201 keys")
	b.WaitForText("3,007 unchanged")
	expect(map[string]string{"shop/orders/00299": `{"total": 299}`, "shop/session": "9kq4d", managed: ""})
	b.Find("shop/orders/")
	b.WaitForText("There are no differences")
	for _, message := range b.TakeConsoleErrors() {
		t.Error("console error: " + message)
	}
}
