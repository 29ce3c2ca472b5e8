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

// TestContext: --context names another cluster and its namespace, and nobody speaks to the present one.
func TestContext(t *testing.T) {
	t.Parallel()
	serve := func(answer http.HandlerFunc) string {
		server := httptest.NewServer(answer)
		t.Cleanup(server.Close)
		return server.URL
	}
	present := serve(func(_ http.ResponseWriter, r *http.Request) { t.Errorf("the present context is asked for %s", r.URL) })
	other := serve(func(w http.ResponseWriter, r *http.Request) {
		if !strings.Contains(r.URL.Path, "/namespaces/team/") {
			t.Errorf("the other context is asked for %s", r.URL)
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"apiVersion": "etcd.quorate.dev/v1alpha1", "kind": "EtcdClusterList", "items": []}`)
	})
	config := filepath.Join(t.TempDir(), "kubeconfig")
	text := fmt.Sprintf(`{apiVersion: v1, kind: Config, current-context: present,
clusters: [{name: present, cluster: {server: %q}}, {name: other, cluster: {server: %q}}],
contexts: [{name: present, context: {cluster: present}}, {name: other, context: {cluster: other, namespace: team}}]}`, present, other)
	must(t, os.WriteFile(config, []byte(text), 0o600))
	for _, of := range []struct{ context, want string }{{"other", "no EtcdCluster in the namespace team"}, {"gone", "context was not found for specified context: gone"}} {
		code, said := run(t, "ui", "--kubeconfig", config, "--context", of.context)
		if code != exitFailed || !strings.Contains(said, of.want) {
			t.Errorf("--context %s: it ends with %d: %s", of.context, code, said)
		}
	}
}
