package explorer

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/explorer/keyspace"
)

// TestPastRevision verifies that a past revision is read-only, and that a comparison with it confirms no guess of a Secret.
func TestPastRevision(t *testing.T) {
	t.Parallel()
	const secret = `{"apiVersion":"v1","kind":"Secret","data":{"pin":"MTIzNA=="}}`
	target, etcd, _ := startCluster(t, "a")
	target.CanReveal = false
	b := startAndSignIn(t, &LocalServer{Targets: []ResolvedTarget{target}})
	putKey(t, etcd, "secret", secret)
	putKey(t, etcd, "same", "1")
	past := fmt.Sprint(target.ID, "@", putKey(t, etcd, "text", "old"))
	for key, value := range map[string]string{"secret": secret, "same": "1", "text": "new"} {
		putKey(t, etcd, key, value)
	}
	inPast := func(path string) string { return strings.Replace(path, "/targets/"+target.ID, "/targets/"+past, 1) }

	if status, text := b.fetch("GET", inPast(apiPath("value", "key", "text")), nil); mustDecode[Value](b, status, text).Text != "old" {
		t.Errorf("the past value is %s", text)
	}
	if e := b.requireError("POST", inPast(apiPath("value")), Edit{Key: encodeBase64("new")}); e.Code != CodeDenied {
		t.Errorf("a write to the past: %+v", e)
	}
	lines := getLines[CompareLine](b, "compare", "snapshot", past)
	if counts := lines[len(lines)-1].Counts; counts[KeyChanged] != 2 || counts[KeyUnchanged] != 1 {
		t.Errorf("got %v, want that the rewritten Secret counts as changed", counts)
	}
	if status, text := b.postWrites(target.ID+"/writes/preview", Write{Key: "secret", Source: past}); status != http.StatusForbidden {
		t.Errorf("copying a past Secret: %d %s", status, text)
	}
	for _, id := range []string{"@0", "@-1", "@x", "@"} {
		if e := b.requireError("GET", apiPath("compare", "snapshot", target.ID+id), nil); e.Code != CodeInvalid {
			t.Errorf("%s: %+v", id, e)
		}
	}
}

// TestRevertInterrupted verifies that the outcome of a canceled revert is exact, and that a new plan has only the rest.
func TestRevertInterrupted(t *testing.T) {
	t.Parallel()
	target, etcd, _ := startCluster(t, "a")
	var revision int64
	for i := range 2*maxBatchWrites + 1 {
		revision = putKey(t, etcd, fmt.Sprintf("k%03d", i), "old")
	}
	_, err := etcd.Delete(t.Context(), "k", clientv3.WithPrefix())
	must(t, err)
	c, err := target.Connect(t.Context())
	must(t, err)
	defer c.Close()
	plan := func() *RevertPlan {
		p, err := PlanRevert(t.Context(), c.At(revision), c, c, RevertOptions{}, func(int) {})
		must(t, err)
		return p
	}
	ctx, cancel := context.WithCancel(t.Context())
	outcome, err := plan().Apply(ctx, c, func(int) { cancel() })
	if count, _ := c.Count(t.Context(), ""); err == nil || len(outcome.Written) != maxBatchWrites || count != maxBatchWrites {
		t.Fatalf("reported %d writes, and etcd has %d keys: %v", len(outcome.Written), count, err)
	}

	rest := plan()
	_, err = etcd.Compact(t.Context(), putKey(t, etcd, "k200", "newer"))
	must(t, err)
	outcome, err = rest.Apply(t.Context(), c, func(int) {})
	var kv keyspace.KeyValue
	if kv, _ = c.Get(t.Context(), "k200", 0); err != nil || len(outcome.Written) != maxBatchWrites || len(outcome.Conflicts) != 1 || kv.Value != "newer" {
		t.Errorf("wrote %d keys, left %q, and k200 is %q: %v", len(outcome.Written), outcome.Conflicts, kv.Value, err)
	}
}
