package main

import (
	"compress/gzip"
	"debug/buildinfo"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

const hostPlatform = runtime.GOOS + "-" + runtime.GOARCH

// TestSettings verifies what make derives from the workflow's repository.
func TestSettings(t *testing.T) {
	for _, c := range []struct{ args, want []string }{
		{[]string{"release-publish", "RELEASE_KEY=keyless"}, []string{
			"--certificate-identity=" + sourceURL + "/.github/workflows/release.yml@refs/tags/" + version, `"ghcr.io/example-org"`,
		}},
		{[]string{"release-compile"}, []string{"version.Repository=" + repository, "version.Registry=ghcr.io/example-org"}},
		{[]string{"release-files", "RELEASE_BASE=distroless"}, []string{`-base "gcr.io/distroless/static-`, `-registry "ghcr.io/example-org"`}},
		// The tests of a fork load images with the names in the sources.
		{[]string{"install-yaml"}, []string{"|ghcr.io/quorate|"}},
	} {
		commands, err := testRelease{dir: t.TempDir()}.tryMake(t, append(c.args, "--dry-run")...)
		if err != nil {
			t.Fatalf("make %v: %v\n%s", c.args, err, commands)
		}
		assertContains(t, commands, c.want...)
	}
}

// TestInvalidSettings verifies that a wrong setting is refused by its name, before anything is built.
func TestInvalidSettings(t *testing.T) {
	for _, setting := range []string{
		"VERSION=main", "VERSION=v0.2", "VERSION=v0.2.0-rc1", "VERSION=v0.2.0+build", "REPOSITORY=quorate", "REPOSITORY=https://github.com/a/b",
		"REGISTRY=ghcr.io/Example", "REGISTRY=https://ghcr.io/example", "REGISTRY=ghcr.io/example/",
	} {
		text, err := testRelease{dir: t.TempDir()}.tryMake(t, "release-build", setting)
		if err == nil || !strings.HasPrefix(text, setting+" ") {
			t.Errorf("%s: %v\n%s", setting, err, text)
		}
	}
}

// assertPlugin verifies the names and the version in the plugin's binary, its manifest, and that each archive has the
// licenses of its own platform.
func (r testRelease) assertPlugin(t *testing.T) {
	t.Helper()
	assertContains(t, r.readFile(t, "quorate.yaml"), "homepage: "+sourceURL+"\n",
		sourceURL+"/releases/download/"+version+"/kubectl-quorate-windows-amd64.tar.gz")
	const cobraLicense, windowsOnlyLicense = "/licenses/github.com/spf13/cobra/LICENSE.txt", "/licenses/github.com/inconshreveable/mousetrap/LICENSE"
	host, windows := r.readArchive(t, "kubectl-quorate-"+hostPlatform+".tar.gz"), r.readArchive(t, "kubectl-quorate-windows-amd64.tar.gz")
	for _, file := range []string{"/kubectl-quorate.exe", "/LICENSE", "/licenses/go/LICENSE", cobraLicense, windowsOnlyLicense} {
		if len(windows[file]) == 0 {
			t.Errorf("the archive for Windows lacks %s", file)
		}
	}
	if len(host[cobraLicense]) == 0 || len(host[windowsOnlyLicense]) > 0 {
		t.Errorf("the archive for %s does not have the licenses of its own binary", hostPlatform)
	}

	plugin := filepath.Join(t.TempDir(), "kubectl-quorate")
	must(t, os.WriteFile(plugin, host["/kubectl-quorate"], 0o755))
	output, err := exec.CommandContext(t.Context(), plugin).Output()
	must(t, err)
	assertContains(t, string(output), r.registry+"/backup:"+version+" "+sourceURL+"/blob/main/docs/")
	info, err := buildinfo.ReadFile(plugin)
	must(t, err)
	if strings.TrimSuffix(info.Main.Version, "+dirty") != version {
		t.Errorf("the plugin records the version %s of its module", info.Main.Version)
	}
}

// assertNoDefaultNames searches all files, and those in the compressed archives. It skips the plugin's binary, in which
// the linker leaves the strings that it has replaced.
func (r testRelease) assertNoDefaultNames(t *testing.T) {
	t.Helper()
	entries, err := os.ReadDir(r.dir)
	must(t, err)
	for _, entry := range entries {
		files := map[string][]byte{"": []byte(r.readFile(t, entry.Name()))}
		if strings.HasSuffix(entry.Name(), "gz") {
			files = r.readArchive(t, entry.Name())
		}
		for path, content := range files {
			if line := defaultNames.Find(content); line != nil && !strings.HasPrefix(path, "/kubectl-quorate") {
				t.Errorf("%s%s has a default name: %.200q", entry.Name(), path, line)
			}
		}
	}
}

func (r testRelease) readArchive(t *testing.T, file string) map[string][]byte {
	t.Helper()
	content, err := gzip.NewReader(strings.NewReader(r.readFile(t, file)))
	must(t, err)
	return readTar(t, content)
}

func assertContains(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing in:\n%.3000s", part, text)
		}
	}
}
