//go:build kubernetes

package kubernetes

import (
	"encoding/json"
	"flag"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

var plainEtcd = flag.Bool("plain-etcd", false, "keep Kubernetes' own test server")

const (
	upstream = "k8s.io/apiserver/pkg/storage/"
	// copies is a directory of this module that exists only in an overlay.
	copies = "test/kubernetes/storage/"
	// minTests is the number of top-level tests in Kubernetes 1.37.
	minTests = 70
)

var copiedFiles = []string{"etcd3/*.go", "etcd3/testserver/*.go", "testing/*.go", "testing/testdata/*"}

// edits are all changes of the upstream sources. Each must apply at least once.
var edits = map[string]string{
	upstream + `etcd3/testserver"`: "github.com/quorate/quorate/" + copies + `etcd3/testserver"`,
	upstream + `testing"`:          "github.com/quorate/quorate/" + copies + `testing"`,

	// A busy machine exceeds these two timeouts, also with plain etcd. One is for a compaction, and one for a watch event that must arrive.
	"waitTimeout = 100 * waitDelay":      "waitTimeout = 3000 * waitDelay",
	"time.After(150 * time.Millisecond)": "time.After(150*time.Millisecond + time.Duration(len(expectedEvents)-checkIndex)*wait.ForeverTestTimeout)",
}

// TestKubernetesStorage runs each upstream test in a process of its own, as root and as a user who may read and write all keys.
func TestKubernetesStorage(t *testing.T) {
	binary := buildUpstreamTests(t)
	tests := strings.Fields(run(t, exec.CommandContext(t.Context(), binary, "-test.list=^Test")))
	if len(tests) < minTests {
		t.Fatalf("%setcd3 has %d tests, want at least %d", upstream, len(tests), minTests)
	}
	for _, user := range []string{"root", "user"} {
		t.Run(user, func(t *testing.T) {
			t.Parallel()
			outputs := make([]string, len(tests))
			t.Cleanup(func() { requireOwnReads(t, outputs) })
			for i, test := range tests {
				t.Run(test, func(t *testing.T) {
					t.Parallel()
					command := exec.CommandContext(t.Context(), binary, "-test.v", "-test.timeout=10m", "-test.run=^"+test+"$")
					command.Env = append(os.Environ(), "QUORATE_TEST_USER="+user)
					if outputs[i] = run(t, command); !strings.Contains(outputs[i], "--- PASS: "+test+" ") || strings.Contains(outputs[i], "--- SKIP") {
						t.Errorf("the test, or a part of it, did not run:\n%s", outputs[i])
					}
				})
			}
		})
	}
}

// requireOwnReads checks that the members have served old watches and later pages themselves, if all tests have run.
func requireOwnReads(t *testing.T, outputs []string) {
	if *plainEtcd || slices.Contains(outputs, "") {
		return
	}
	for _, counter := range []string{"quorate_member_catch_up_events_total", "quorate_member_continued_pages_total"} {
		if !strings.Contains(strings.Join(outputs, ""), "counted "+counter) {
			t.Errorf("no test has raised %s", counter)
		}
	}
}

// buildUpstreamTests compiles edited copies of the upstream packages as a part of this module, so that they share the
// module's compiled dependencies. Go refuses an overlay of the module cache itself.
func buildUpstreamTests(t *testing.T) (binary string) {
	dir := t.TempDir()
	root, err := filepath.Abs("../..")
	must(t, err)
	modFile, overlayFile, binary := filepath.Join(dir, "go.mod"), filepath.Join(dir, "overlay.json"), filepath.Join(dir, "etcd3.test")
	writeFile(t, modFile, readFile(t, root, "go.mod")+"\nreplace github.com/quorate/quorate/api => ./api\n")
	writeFile(t, filepath.Join(dir, "go.sum"), readFile(t, root, "go.sum")+readFile(t, root, "hack/cluster/kubernetes/go.sum"))
	runGo := func(verb string, args ...string) string {
		command := exec.CommandContext(t.Context(), "go", append([]string{verb, "-mod=mod", "-modfile=" + modFile}, args...)...)
		command.Dir, command.Env = root, append(os.Environ(), "GOWORK=off")
		return run(t, command)
	}

	sources := readSources(t, strings.TrimSpace(runGo("list", "-f={{.Dir}}", path.Clean(upstream))))
	applyEdits(t, sources)
	overlay := map[string]string{}
	for name, source := range sources {
		file := filepath.Join(dir, strings.ReplaceAll(name, "/", "-"))
		writeFile(t, file, source)
		overlay[filepath.Join(root, copies, name)] = file
	}
	text, err := json.Marshal(map[string]any{"Replace": overlay})
	must(t, err)
	writeFile(t, overlayFile, string(text))
	runGo("test", "-c", "-vet=off", "-overlay="+overlayFile, "-o="+binary, "./"+copies+"etcd3")
	return binary
}

// readSources returns the copiedFiles by their paths below dir.
func readSources(t *testing.T, dir string) map[string]string {
	sources := map[string]string{}
	for _, pattern := range copiedFiles {
		if path.Dir(pattern) == "etcd3/testserver" && !*plainEtcd {
			sources["etcd3/testserver/testserver.go"] = readFile(t, "testdata", "testserver.go")
			continue
		}
		files, err := fs.Glob(os.DirFS(dir), pattern)
		must(t, err)
		for _, file := range files {
			sources[file] = readFile(t, dir, file)
		}
	}
	return sources
}

func applyEdits(t *testing.T, sources map[string]string) {
	for original, replacement := range edits {
		count := 0
		for name, source := range sources {
			count += strings.Count(source, original)
			sources[name] = strings.ReplaceAll(source, original, replacement)
		}
		if count == 0 {
			t.Fatalf("Kubernetes' sources no longer contain %s. Adapt the edit", original)
		}
	}
}

// run returns the standard output of a command that must succeed.
func run(t *testing.T, command *exec.Cmd) string {
	t.Helper()
	var stderr strings.Builder
	command.Stderr = &stderr
	output, err := command.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s%s", command, err, output, stderr.String())
	}
	return string(output)
}

func readFile(t *testing.T, dir, name string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(dir, name))
	must(t, err)
	return string(content)
}

func writeFile(t *testing.T, path, content string) {
	t.Helper()
	must(t, os.WriteFile(path, []byte(content), 0o600))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
