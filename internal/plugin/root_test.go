package plugin

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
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
	plugintest.Must(t, os.WriteFile(config, []byte(text), 0o600))
	for _, test := range []struct{ context, want string }{
		{"other", "no EtcdCluster in the namespace team"},
		{"gone", "context was not found for specified context: gone"},
	} {
		code, printed := runPlugin(t, "ui", "--kubeconfig", config, "--context", test.context)
		if code != exit.Failed || !strings.Contains(printed, test.want) {
			t.Errorf("--context %s: got exit code %d: %s", test.context, code, printed)
		}
	}
}

// runPlugin runs the plugin and returns its exit code and combined output.
func runPlugin(t *testing.T, args ...string) (code int, printed string) {
	var out bytes.Buffer
	code = Run(t.Context(), args, genericiooptions.IOStreams{In: &bytes.Buffer{}, Out: &out, ErrOut: &out})
	return code, out.String()
}

// TestControlPlaneHasNoName verifies that a cluster name with --control-plane is rejected instead of ignored.
func TestControlPlaneHasNoName(t *testing.T) {
	t.Parallel()
	code, printed := runPlugin(t, "ui", "demo", "--control-plane")
	if code != exit.Usage || !strings.Contains(printed, "specify only one of them") {
		t.Errorf("got exit code %d: %s", code, printed)
	}
}
