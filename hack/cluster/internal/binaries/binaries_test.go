package binaries

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

// fixture fakes all four sources. Each fake binary contains the name of its source.
type fixture struct {
	Installer
	server     *httptest.Server
	micromamba string
	// serveLastBinary, if set, handles the last download.
	serveLastBinary http.HandlerFunc
}

func writeExecutable(t *testing.T, path, content string) string {
	t.Helper()
	if err := os.WriteFile(path, []byte(content), 0o755); err != nil {
		t.Fatal(err)
	}
	return path
}

func newFixture(t *testing.T) *fixture {
	f, tools, assets := &fixture{}, t.TempDir(), t.TempDir()
	writeScript := func(name, dir, content string) string {
		return writeExecutable(t, filepath.Join(tools, name), fmt.Sprintf(
			"#!/bin/sh\nPATH='%s'; mkdir -p \"%s\" && cd \"%[2]s\" && for p in %s; do printf %s >$p; chmod +x $p; done\n",
			os.Getenv("PATH"), dir, strings.Join(Names, " "), content))
	}
	serveOfficial := func(out http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(out, "official") }
	mux := http.NewServeMux()
	for _, name := range Names {
		writeExecutable(t, filepath.Join(assets, name), "assets")
		path := fmt.Sprintf("/v1.2.3/bin/%s/%s/%s", runtime.GOOS, runtime.GOARCH, name)
		mux.HandleFunc(path+".sha256", func(out http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(out, "%x\n", sha256.Sum256([]byte("official")))
		})
		mux.HandleFunc(path, func(out http.ResponseWriter, r *http.Request) {
			if name == "kubectl" && f.serveLastBinary != nil {
				f.serveLastBinary(out, r)
			} else {
				serveOfficial(out, r)
			}
		})
	}
	f.server, f.micromamba = httptest.NewServer(mux), writeScript("micromamba", "$5/bin", "conda")
	t.Cleanup(f.server.Close)
	f.Installer = Installer{
		Release: Release{Conda: "1.2.2", Official: "1.2.3", AnyVersion: true}, Dir: filepath.Join(t.TempDir(), "a clone"), Out: io.Discard,
		Assets: assets, ReleaseURL: f.server.URL, BuildScript: writeScript("build.sh", "$1", "compiled"),
	}
	t.Setenv("PATH", tools)
	return f
}

func (f *fixture) requireInstallFrom(t *testing.T, want string) {
	t.Helper()
	if err := f.Install(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, name := range Names {
		if got, err := os.ReadFile(filepath.Join(f.Dir, name)); string(got) != want || !hasBinaries(f.Dir) {
			t.Errorf("%s is %q (%v), want an executable from %s", name, got, err, want)
		}
	}
}

func TestOrderOfSources(t *testing.T) {
	f := newFixture(t)
	for _, step := range []struct {
		source  string
		disable func()
	}{
		{"assets", func() { _ = os.Remove(filepath.Join(f.Assets, "kube-scheduler")) }}, // envtest's download has no scheduler either
		{"conda", func() { writeExecutable(t, f.micromamba, "#!/bin/sh\nexit 1") }},
		{"official", func() { _ = os.Remove(f.micromamba) }},
		{"official", f.server.Close},
		{"compiled", func() { _ = os.Remove(f.BuildScript) }},
	} {
		f.requireInstallFrom(t, step.source)
		step.disable()
		f.Dir += "+"
	}
	if err := f.Install(t.Context()); err == nil || !strings.Contains(err.Error(), "Check the network") || strings.Contains(err.Error(), "\n") {
		t.Errorf("without any source: %v", err)
	}
}

func TestSecondRunNeedsNoSource(t *testing.T) {
	f := newFixture(t)
	f.Assets = ""
	f.requireInstallFrom(t, "conda")
	_ = os.Remove(f.micromamba)
	f.requireInstallFrom(t, "conda")
	f.Assets = f.Dir // the API tests set $KUBEBUILDER_ASSETS like this
	f.requireInstallFrom(t, "conda")
}

func TestPinnedReleaseIgnoresAssets(t *testing.T) {
	f := newFixture(t)
	f.Release.AnyVersion = false
	f.requireInstallFrom(t, "conda")
}

func TestBadDownload(t *testing.T) {
	f := newFixture(t)
	f.Assets = ""
	_ = os.Remove(f.micromamba)
	f.serveLastBinary = func(out http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(out, "tampered") }
	if err := f.Install(t.Context()); !errors.Is(err, ErrChecksum) || strings.Contains(err.Error(), "\n") {
		t.Errorf("got %v, want one line about the checksum", err)
	}
	if leftovers, _ := os.ReadDir(f.Dir); len(leftovers) > 0 {
		t.Errorf("files are left: %v", leftovers)
	}
	f.serveLastBinary = nil
	f.requireInstallFrom(t, "official")
}

// TestFailedBuildIsNotRecorded verifies that the next run retries a build that has failed, for example without a network.
func TestFailedBuildIsNotRecorded(t *testing.T) {
	tools, bin := t.TempDir(), t.TempDir()
	writeExecutable(t, filepath.Join(tools, "go"), "#!/bin/sh\ntest \"$1\" = env")
	t.Setenv("PATH", tools+":"+os.Getenv("PATH"))
	for _, component := range []string{"kubernetes", "etcd", "coredns", "cni", "tool", "installer"} {
		for range 2 {
			if out, err := exec.Command("../../build.sh", bin, component).CombinedOutput(); err == nil || !strings.Contains(string(out), "failed") {
				t.Errorf("%s: got %v and %q", component, err, out)
			}
		}
	}
}
