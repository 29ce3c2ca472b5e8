package explorer

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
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
