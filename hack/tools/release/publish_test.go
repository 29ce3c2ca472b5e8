package main

import (
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/remote"
)

// testRegistry is an in-memory registry that can refuse requests, and that records the pushed tags of the release.
type testRegistry struct {
	address string
	mu      sync.Mutex
	// refused is a part of "METHOD PATH" of the requests that fail.
	refused string
	pushed  []string
}

func serveRegistry(t *testing.T) *testRegistry {
	t.Helper()
	s, handler := &testRegistry{}, registry.New(registry.Logger(log.New(io.Discard, "", 0)))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.refused != "" && strings.Contains(r.Method+" "+r.URL.Path, s.refused) {
			http.Error(w, "out of order", http.StatusBadRequest) // clients would retry a 503 for a long time
			return
		}
		if r.Method == http.MethodPut && strings.Contains(r.URL.Path, version[1:]) {
			s.pushed = append(s.pushed, r.URL.Path)
		}
		handler.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	s.address = strings.TrimPrefix(server.URL, "http://")
	return s
}

// reset sets the requests to refuse, and returns the tags that were pushed since the last call.
func (s *testRegistry) reset(refused string) (pushed []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	pushed, s.pushed, s.refused = s.pushed, nil, refused
	return pushed
}

// assertRefusalsPushNothing verifies that no tag is pushed if another one is taken or cannot be checked, or if the
// release was built for another registry.
func (r testRelease) assertRefusalsPushNothing(t *testing.T, server *testRegistry) {
	t.Helper()
	assertRefused := func(r testRelease, refusedRequests, want string) {
		t.Helper()
		server.reset(refusedRequests)
		text, err := r.tryMake(t, "release-publish")
		if pushed := server.reset(""); err == nil || !strings.Contains(text, want) || len(pushed) > 0 {
			t.Fatalf("want %q, got %v after pushing %v:\n%s", want, err, pushed, text)
		}
	}
	for _, tag := range []string{r.registry + "/operator:" + version, r.registry + "/charts/etcd-cluster:" + version[1:]} {
		must(t, remote.Write(parseReference(t, tag), empty.Image))
		assertRefused(r, "", tag+" is already published with other contents")
		must(t, remote.Delete(parseReference(t, tag)))
	}
	assertRefused(r, "GET /v2/example-org/operator/manifests/", "The registry does not say whether")
	assertRefused(testRelease{registry: server.address + "/other", dir: r.dir}, "", "was built for "+r.registry)
}

// publishWithInterruption verifies that a second run completes a release, and pushes no tag again. The first run fails
// when it has pushed a chart, but not yet signed it.
func (r testRelease) publishWithInterruption(t *testing.T, server *testRegistry) {
	t.Helper()
	server.reset("PUT /v2/example-org/charts/quorate/manifests/sha256-") // the tag that lists the signatures
	text, err := r.tryMake(t, "release-publish")
	first := server.reset("")
	if err == nil || !slices.Contains(first, "/v2/example-org/charts/quorate/manifests/"+version[1:]) {
		t.Fatalf("the first run ended with %v after pushing %v:\n%s", err, first, text)
	}
	r.runMake(t, "release-publish")
	if got, want := server.reset(""), []string{"/v2/example-org/charts/etcd-cluster/manifests/" + version[1:]}; !slices.Equal(got, want) {
		t.Errorf("the second run pushed %v, want %v", got, want)
	}
}

// fakeGH records the commands of `gh release`, and answers from the environment.
const fakeGH = `#!/bin/sh
echo "$*" >>"$0.log"
case $2 in
view) case $STATE in true | false) echo "$STATE" ;; *) echo "$STATE" >&2; exit 1 ;; esac ;;
download) echo "$PUBLISHED" ;;
esac
`

// TestGitHubRelease verifies the step that creates the release on GitHub, in each state that an earlier run can leave.
func TestGitHubRelease(t *testing.T) {
	for name, c := range map[string]struct{ version, state, published, commands, refusal string }{
		"first run":   {"v0.2.0", "release not found", "", "view create", ""},
		"candidate":   {"v0.2.0-rc.1", "release not found", "", "view create", ""},
		"draft":       {"v0.2.0", "true", "", "view delete create", ""},
		"published":   {"v0.2.0", "false", "sums", "view download", ""},
		"other files": {"v0.2.0", "false", "other sums", "view download", "already published with other files"},
		"no answer":   {"v0.2.0", "HTTP 502", "", "view", "HTTP 502"},
	} {
		t.Run(name, func(t *testing.T) {
			tools, dir := t.TempDir(), t.TempDir()
			must(t, os.WriteFile(filepath.Join(tools, "gh"), []byte(fakeGH), 0o755))
			must(t, os.WriteFile(filepath.Join(dir, "checksums.txt"), []byte("sums\n"), 0o644))
			cmd := exec.CommandContext(t.Context(), "./github-release.sh", dir, c.version)
			cmd.Env = append(os.Environ(), "PATH="+tools+":"+os.Getenv("PATH"), "STATE="+c.state, "PUBLISHED="+c.published)
			if text, err := cmd.CombinedOutput(); (err == nil) != (c.refusal == "") || !strings.Contains(string(text), c.refusal) {
				t.Errorf("want %q, got %v: %s", c.refusal, err, text)
			}
			calls, commands := testRelease{dir: tools}.readFile(t, "gh.log"), []string{}
			for line := range strings.Lines(calls) {
				commands = append(commands, strings.Fields(line)[1])
			}
			if strings.Join(commands, " ") != c.commands || strings.Contains(calls, "--prerelease") != (name == "candidate") {
				t.Errorf("want %s, got:\n%s", c.commands, calls)
			}
		})
	}
}
