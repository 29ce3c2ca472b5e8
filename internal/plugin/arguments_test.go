package plugin

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
)

// TestTargetArguments verifies that no command acts on an object other than the one that the user may mean. Every
// namespace has a cluster named demo, and only the namespace team has one named single.
func TestTargetArguments(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet {
			t.Errorf("unexpected request: %s %s", r.Method, r.URL)
		}
		if !strings.HasSuffix(r.URL.Path, "/etcdclusters/demo") && !strings.HasSuffix(r.URL.Path, "/team/etcdclusters/single") {
			http.NotFound(w, r)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"apiVersion": "etcd.quorate.dev/v1alpha1", "kind": "EtcdCluster", "metadata": {"name": %q}}`, path.Base(r.URL.Path))
	}))
	t.Cleanup(server.Close)
	config := filepath.Join(t.TempDir(), "kubeconfig")
	plugintest.Must(t, os.WriteFile(config, fmt.Appendf(nil, `{apiVersion: v1, kind: Config, current-context: test, clusters: [{name: c, cluster: {server: %q}}],
contexts: [{name: test, context: {cluster: c, namespace: team}}, {name: prod, context: {cluster: c}}], users: [{name: oncall, user: {}}]}`, server.URL), 0o600))
	check := func(line string, wantCode int, want string) {
		t.Helper()
		if code, printed := runPlugin(t, append([]string{"--kubeconfig", config}, strings.Fields(line)...)...); code != wantCode || !strings.Contains(printed, want) {
			t.Errorf("%s: got exit code %d, want %d and %q: %s", line, code, wantCode, want, printed)
		}
	}
	for _, line := range []string{
		"status X", "ui X", "etcdctl X -- del k", "logs X", "report X", "backup X", "restore X --backup b", "restore demo --backup X", "import X --into new",
		"approve X", "replace X demo-0", "replace demo X", "restart X", "hibernate X --yes", "wake X", "defrag X", "move-leader demo X",
		"download X", "ui --backup X", "ui X --snapshot file", "usage X", "wal X", "wal demo X", "adopt-backups X", "backup-keys X",
	} {
		check(strings.ReplaceAll(line, "X", "other/demo"), exit.Usage, "demo -n other")
	}
	for line, want := range map[string]string{
		"hibernate etcd/demo":                  "ambiguous",
		"hibernate etcd/other/demo":            "neither NAME nor",
		"hibernate pod/demo":                   "neither NAME nor",
		"hibernate /demo":                      "neither NAME nor",
		"etcdctl demo -- del k -n other":       "before the --",
		"etcdctl demo -- --context=prod del k": "before the --",
		"status demo --user root":              "write --etcd-user",
		"usage --endpoints a:1 --user root":    "write --etcd-user",
		"import old --into new --user root":    "write --etcd-user",
		"etcdctl demo --user root -- get k":    "write --etcd-user",
		"history demo --etcd-user root:secret": "takes no password",
		"history demo --etcd-password-file f":  "requires --etcd-user",
		"import old --etcd-password-file f":    "--etcd-password-secret",
		"status demo -w -o json":               "cannot be combined",
		"logs demo --level loud":               "unknown level",
		"status demo -A":                       "Use -n",
		"scale demo --replicas=0":              "hibernate",
	} {
		check(line, exit.Usage, want)
	}
	for line, want := range map[string]string{
		"demo --etcd-user root":             "namespace team, context test.",
		"demo --user oncall":                "namespace team, context test.",
		"etcd/single":                       "namespace team, context test.",
		"etcdcluster.etcd.quorate.dev/demo": "namespace team, context test.",
		"etcd/demo -n other --context prod": "namespace other, context prod.",
		"EtcdClusters/demo --cluster c":     "context test, server " + server.URL,
	} {
		check("hibernate "+line, exit.NotConfirmed, want)
	}
}
