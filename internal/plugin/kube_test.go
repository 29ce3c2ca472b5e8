package plugin

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestContext verifies that --context selects the API server and the namespace, and that the current context gets no
// request.
func TestContext(t *testing.T) {
	t.Parallel()
	startServer := func(handler http.HandlerFunc) string {
		server := httptest.NewServer(handler)
		t.Cleanup(server.Close)
		return server.URL
	}
	currentURL := startServer(func(_ http.ResponseWriter, r *http.Request) {
		t.Errorf("the current context got a request for %s", r.URL)
	})
	otherURL := startServer(func(w http.ResponseWriter, r *http.Request) {
		if !strings.Contains(r.URL.Path, "/namespaces/team/") {
			t.Errorf("the other context is asked for %s", r.URL)
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"apiVersion": "etcd.quorate.dev/v1alpha1", "kind": "EtcdClusterList", "items": []}`)
	})
	config := filepath.Join(t.TempDir(), "kubeconfig")
	text := fmt.Sprintf(`{apiVersion: v1, kind: Config, current-context: present,
clusters: [{name: present, cluster: {server: %q}}, {name: other, cluster: {server: %q}}],
contexts: [{name: present, context: {cluster: present}}, {name: other, context: {cluster: other, namespace: team}}]}`, currentURL, otherURL)
	must(t, os.WriteFile(config, []byte(text), 0o600))
	for _, test := range []struct{ context, want string }{{"other", "no EtcdCluster in the namespace team"}, {"gone", "context was not found for specified context: gone"}} {
		code, printed := runPlugin(t, "ui", "--kubeconfig", config, "--context", test.context)
		if code != exitFailed || !strings.Contains(printed, test.want) {
			t.Errorf("--context %s: got exit code %d: %s", test.context, code, printed)
		}
	}
}
