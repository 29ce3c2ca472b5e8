package explorer

import (
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/explorer/keyspace"
)

func (b *browser) preview(edit Edit, pairs ...string) Preview {
	b.Helper()
	status, text := b.fetch("POST", apiPath("preview", pairs...), edit)
	return mustDecode[Preview](b, status, text)
}

func readStored(t *testing.T, etcd *clientv3.Client, key string) (value string, lease clientv3.LeaseID) {
	t.Helper()
	resp, err := etcd.Get(t.Context(), key)
	must(t, err)
	if len(resp.Kvs) == 0 {
		t.Fatalf("%s does not exist", key)
	}
	return string(resp.Kvs[0].Value), clientv3.LeaseID(resp.Kvs[0].Lease)
}

// TestOnlyManagedObjectsAreEncoded verifies that an object is encoded again only under a key of Kubernetes, and only if
// the edit changes it.
func TestOnlyManagedObjectsAreEncoded(t *testing.T) {
	t.Parallel()
	target, etcd, _ := startCluster(t, "a")
	b := startAndSignIn(t, &LocalServer{Targets: []ResolvedTarget{target}, AllowRegistryWrites: true})
	const object = `{"kind":"Mouse", "apiVersion":"example.org/v1","ratio":1.0,"size":"old"}`
	configMap := storedConfigMap(t, "a", "old")

	for _, c := range []struct{ key, stored, want string }{
		{"/app/config", object, strings.Replace(object, "old", "new", 1)},
		{"/registry/example.org/mice/a", object, `{"apiVersion":"example.org/v1","kind":"Mouse","ratio":1,"size":"new"}`},
		{"/registry/configmaps/x/a", configMap, storedConfigMap(t, "a", "new")},
	} {
		putKey(t, etcd, c.key, c.stored)
		v := getJSON[Value](b, "value", "key", c.key)
		edit := Edit{Key: v.Key, Modified: v.Modified, Text: v.Text}
		if p := b.preview(edit); !p.Unchanged || p.After.Bytes != v.Bytes {
			t.Errorf("%s without an edit: %+v", c.key, p)
		}

		edit.Text = strings.Replace(v.Text, "old", "new", 1)
		reviewed := b.preview(edit).After.Bytes
		b.mustWrite("PUT", "value", edit)
		if got, _ := readStored(t, etcd, c.key); got != c.want || encodeBase64(got) != reviewed {
			t.Errorf("%s is %q, want %q; the review had %s", c.key, got, c.want, reviewed)
		}
	}

	putKey(t, etcd, "saved/a", configMap)
	v := getJSON[Value](b, "value", "key", "saved/a")
	if e := b.requireError("PUT", apiPath("value"), Edit{Key: v.Key, Modified: v.Modified, Text: v.Text}); e.Message != v.ReadOnlyReason {
		t.Errorf("a copy of an object has the reason %q, and an edit fails with %v", v.ReadOnlyReason, e)
	}
}

// TestBringBackCopiesBytes brings back each kind of value over each other kind, and after a deletion.
func TestBringBackCopiesBytes(t *testing.T) {
	t.Parallel()
	b, etcd := startExplorer(t)
	values := []string{
		"", "a\r\nb", "\xff\x00", `{"kind":"A", "apiVersion":"v2","n":1.0}`, storedSecret(t, "hunter2", 0), strings.Repeat("x", maxDisplayBytes+1),
	}

	for _, earlier := range values {
		edit := Edit{Key: encodeBase64("a"), Revision: putKey(t, etcd, "a", earlier)}
		requireEarlier := func(method string) {
			t.Helper()
			if _, text := b.fetch("POST", apiPath("preview"), edit); findLeak(text) != "" {
				t.Errorf("the preview reveals the Secret: %.500s", text)
			}
			b.mustWrite(method, "value", edit)
			if got, _ := readStored(t, etcd, "a"); got != earlier {
				t.Errorf("%s brought back %.60q, want %.60q", method, got, earlier)
			}
		}

		for _, current := range values {
			edit.Modified = putKey(t, etcd, "a", current)
			requireEarlier("PUT")
		}

		_, err := etcd.Delete(t.Context(), "a")
		must(t, err)
		edit.Modified = 0
		requireEarlier("POST")
	}
}

// TestBringBackIsRefused verifies that a revision is no way around the protection of Secrets and of Kubernetes' keys.
func TestBringBackIsRefused(t *testing.T) {
	t.Parallel()
	target, etcd, _ := startCluster(t, "a")
	target.CanReveal = false
	b := startAndSignIn(t, &LocalServer{Targets: []ResolvedTarget{target}})
	secret := storedSecret(t, "hunter2", 0)

	for _, c := range []struct{ key, earlier, current, code string }{
		{"a", secret, "text", CodeDenied},
		{"a", "text", secret, CodeDenied},
		{"/registry/a", "text", "other", CodeRejected},
		{"/blue/configmaps/x/a", storedConfigMap(t, "a", ""), "text", CodeRejected},
		{"/blue/configmaps/x/a", "text", storedConfigMap(t, "a", ""), CodeRejected},
	} {
		edit := Edit{Key: encodeBase64(c.key), Revision: putKey(t, etcd, c.key, c.earlier), Modified: putKey(t, etcd, c.key, c.current)}
		for method, endpoint := range map[string]string{"POST": "preview", "PUT": "value"} {
			if e := b.requireError(method, apiPath(endpoint), edit); e.Code != c.code {
				t.Errorf("%s of %s: %v", endpoint, c.key, e)
			}
		}
	}
}

// TestBringBackLease verifies that a key gets its earlier lease, and never another one than the review has shown.
func TestBringBackLease(t *testing.T) {
	t.Parallel()
	b, etcd := startExplorer(t)
	lease, err := etcd.Grant(t.Context(), 600)
	must(t, err)
	put, err := etcd.Put(t.Context(), "a", "1", clientv3.WithLease(lease.ID))
	must(t, err)

	edit := Edit{Key: encodeBase64("a"), Revision: put.Header.Revision, Modified: putKey(t, etcd, "a", "2")}
	edit.Lease = b.preview(edit).After.Lease
	b.mustWrite("PUT", "value", edit)
	if _, got := readStored(t, etcd, "a"); got != lease.ID {
		t.Errorf("the key has the lease %x, want %x", got, lease.ID)
	}

	_, err = etcd.Revoke(t.Context(), lease.ID)
	must(t, err)
	edit.Modified = 0
	if e := b.requireError("POST", apiPath("value"), edit); !strings.Contains(e.Message, "lease has ended") {
		t.Errorf("with a lease that has ended since the review: %v", e)
	}
	if p := b.preview(edit); p.After.Lease != "" || p.EndedLease != edit.Lease {
		t.Errorf("the second review is %+v", p)
	}
}

// TestUnconditionalNeedsAnUnreadableKey verifies that a user that may read a key cannot skip the condition.
func TestUnconditionalNeedsAnUnreadableKey(t *testing.T) {
	t.Parallel()
	b, etcd := startExplorer(t)
	putKey(t, etcd, "a", "1")
	if e := b.requireError("POST", apiPath("value"), Edit{Key: encodeBase64("a"), Text: "2", Unconditional: true}); e.Code != CodeConflict {
		t.Errorf("got %v", e)
	}
}

func TestBinaryValueSaysWhy(t *testing.T) {
	t.Parallel()
	for stored, want := range map[string]string{"\ufffd caf\xe9": "0xe9 at offset 7", "a\x00": "0x00 at offset 1", "[\"\xff\"]": "0xff at offset 2"} {
		if v := renderValue(keyspace.KeyValue{Key: "a", Value: stored}, false); v.Format != "binary" || !strings.Contains(v.ReadOnlyReason, want) {
			t.Errorf("%q is shown as %+v", stored, v)
		}
	}
}
