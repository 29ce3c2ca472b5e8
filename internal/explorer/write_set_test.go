package explorer

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// postWrites sends writes, whose keys and values are not encoded yet, to a path below targets/.
func (b *browser) postWrites(path string, writes ...Write) (status int, text string) {
	b.Helper()
	var body bytes.Buffer
	for _, w := range writes {
		w.Key, w.Bytes = encodeBase64(w.Key), encodeBase64(w.Bytes)
		must(b.T, json.NewEncoder(&body).Encode(w))
	}
	resp, err := b.Post(b.baseURL+"/api/v1/targets/"+path, "application/x-ndjson", &body)
	must(b.T, err)
	defer func() { _ = resp.Body.Close() }()
	content, err := io.ReadAll(resp.Body)
	must(b.T, err)
	return resp.StatusCode, string(content)
}

func TestWriteSet(t *testing.T) {
	t.Parallel()
	b, etcd := startExplorer(t)
	lease, err := etcd.Grant(t.Context(), 3600)
	must(t, err)
	_, err = etcd.Put(t.Context(), "leased", "old", clientv3.WithLease(lease.ID))
	must(t, err)
	putKey(t, etcd, "same", "1")
	putKey(t, etcd, "obsolete", "1")
	writes := []Write{{Key: "new\xff"}, {Key: "leased", Bytes: "\x00new"}, {Key: "obsolete", Delete: true},
		{Key: "same", Bytes: "1"}, {Key: "absent", Delete: true}, {Key: "/registry/a"}}
	preview := func(want string) {
		t.Helper()
		status, text := b.postWrites("etcd/writes/preview", writes...)
		var effects []string
		for i, p := range mustDecode[[]WritePreview](b, status, text) {
			effects, writes[i].Modified = append(effects, string(p.Effect)), p.Modified
		}
		if got := strings.Join(effects, " "); got != want+" unchanged unchanged refused" {
			t.Fatalf("the effects are %s", got)
		}
	}
	preview("create update delete")
	putKey(t, etcd, "obsolete", "2")
	if status, text := b.postWrites("etcd/writes/apply", writes[:3]...); status != http.StatusConflict || !strings.Contains(text, "obsolete") {
		t.Fatalf("after a concurrent write: %d %s", status, text)
	}
	preview("create update delete")
	status, text := b.postWrites("etcd/writes/apply", writes[:3]...)
	revision := mustDecode[WriteResult](b, status, text).Revision
	preview("unchanged unchanged unchanged")
	if v := getJSON[Value](b, "value", "key", "leased"); v.Lease == "" || v.Modified != revision || writes[0].Modified != revision {
		t.Errorf("want the lease, and revision %d for all keys: %+v, %+v", revision, v, writes[0])
	}
	if log := b.log.String(); strings.Count(log, "verb=delete") != 1 || !strings.Contains(log, "verb=update") || !strings.Contains(log, "verb=create") {
		t.Errorf("the audit log:\n%s", log)
	}
}

// userWithoutDelete may update keys, but not delete them.
type userWithoutDelete struct{ localUser }

func (u userWithoutDelete) ResolveTarget(ctx context.Context, target string, permission Permission) (ResolvedTarget, error) {
	if permission == PermissionDelete {
		return ResolvedTarget{}, Errorf(CodeDenied, "You may not delete keys.")
	}
	return u.localUser.ResolveTarget(ctx, target, permission)
}

// TestWriteSetRefusals verifies that missing permissions and malformed requests write nothing and leak nothing.
func TestWriteSetRefusals(t *testing.T) {
	t.Parallel()
	target, etcd, _ := startCluster(t, "a")
	hidden, readOnly := target, target
	hidden.ID, hidden.CanReveal, readOnly.ID, readOnly.ReadOnly = "hidden", false, "readonly", "It is read-only."
	server := &Server{IsAllowedHost: func(string) bool { return true },
		Authenticate: func(*http.Request) (User, error) { return userWithoutDelete{localUser{target, hidden, readOnly}}, nil }}
	web := httptest.NewServer(server.Handler())
	defer server.connections.close()
	defer web.Close()
	b := &browser{T: t, Client: web.Client(), baseURL: web.URL}
	secret := storedSecret(t, "hunter2", 0)
	revision := putKey(t, etcd, "secret", secret)
	valid, tooMany := Write{Key: "a"}, make([]Write, maxBatchWrites+1)
	for i := range tooMany {
		tooMany[i].Key = fmt.Sprint(i)
	}
	for _, test := range []struct {
		path   string
		writes []Write
		want   string
	}{
		{"readonly/writes/apply", []Write{valid}, "read-only"},
		{"etcd/writes/preview", []Write{{Key: "secret", Delete: true}}, "may not delete"},
		{"etcd/writes/apply", []Write{valid, {Key: "secret", Delete: true, Modified: revision}}, "may not delete"},
		{"etcd/writes/apply", []Write{valid, {Key: "/registry/a"}}, "Kubernetes manages"},
		{"hidden/writes/preview", []Write{{Key: "secret", Bytes: secret}}, "may not see"},
		{"hidden/writes/apply", []Write{valid, {Key: "secret", Modified: revision}}, "may not see"},
		{"hidden/writes/diff?reveal=true", []Write{{Key: "secret", Modified: revision}}, CodeDenied},
		{"etcd/writes/diff?reveal=true", []Write{{Key: "secret", Source: "hidden"}}, CodeDenied},
		{"etcd/writes/diff", []Write{{Key: "secret", Source: "readonly", Modified: revision}}, `"masked":true`},
		{"etcd/writes/apply", []Write{valid, {Key: "b", Source: "unknown"}}, "no target"},
		{"etcd/writes/apply", []Write{valid, valid}, "twice"},
		{"etcd/writes/apply", []Write{valid, {}}, "needs a name"},
		{"etcd/writes/apply", []Write{{Key: "a", Bytes: "1", Delete: true}}, "only one of"},
		{"etcd/writes/apply", []Write{valid, {Key: "b", Bytes: strings.Repeat("v", 2<<20)}}, "too large"},
		{"etcd/writes/apply", tooMany, "1 to 128"},
		{"etcd/writes/diff", nil, CodeInvalid},
	} {
		if _, text := b.postWrites(test.path, test.writes...); !strings.Contains(text, test.want) || findLeak(text) != "" {
			t.Errorf("%s: want %q, got %.500s", test.path, test.want, text)
		}
	}
	if putKey(t, etcd, "last", "") != revision+1 {
		t.Error("a refused request has written")
	}
}
