package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
)

const runAsPluginEnv = "TEST_AS_PLUGIN"

// TestMain runs the plugin instead of the tests if runAsPluginEnv is set.
func TestMain(m *testing.M) {
	if os.Getenv(runAsPluginEnv) != "" {
		main()
	}
	os.Exit(m.Run())
}

// TestCompletes verifies that the binary prints shell completions when it is run as kubectl_complete-quorate.
func TestCompletes(t *testing.T) {
	binary, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	link := filepath.Join(t.TempDir(), "kubectl_complete-quorate")
	if err := os.Symlink(binary, link); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), link, "stat")
	cmd.Env = append(os.Environ(), runAsPluginEnv+"=1")
	out, err := cmd.Output()
	if err != nil || !strings.HasPrefix(string(out), "status\t") {
		t.Errorf("completions of \"stat\": got %q, %v", out, err)
	}
}

// TestEndsQuietlyWithoutReader verifies that commands that would run forever end without a message when stdout is closed.
func TestEndsQuietlyWithoutReader(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		switch path.Base(r.URL.Path) {
		case "demo":
			fmt.Fprint(w, `{"apiVersion": "etcd.quorate.dev/v1alpha1", "kind": "EtcdCluster", "metadata": {"name": "demo", "namespace": "default"}}`)
		case "pods":
			fmt.Fprint(w, `{"apiVersion": "v1", "kind": "PodList", "items": [{"metadata": {"name": "demo-0", "namespace": "default"}}]}`)
		case "log":
			fmt.Fprintln(w, "2026-01-31T02:30:00Z a line")
		default:
			http.NotFound(w, r)
		}
	}))
	t.Cleanup(server.Close)
	for _, line := range []string{"logs demo --follow", "status demo --watch"} {
		t.Run(line, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			reader, writer, err := os.Pipe()
			plugintest.Must(t, errors.Join(err, reader.Close()))
			defer func() { _ = writer.Close() }()
			var stderr strings.Builder
			cmd := exec.CommandContext(ctx, os.Args[0], append(strings.Fields(line), "--server", server.URL, "--kubeconfig", os.DevNull)...)
			cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), runAsPluginEnv+"=1"), writer, &stderr
			if err := cmd.Run(); cmd.ProcessState.ExitCode() != exit.Interrupted || stderr.Len() > 0 {
				t.Errorf("got %v and the message %q", err, &stderr)
			}
		})
	}
}
