package module

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/mod/module"
	"golang.org/x/mod/zip"
)

const (
	rootModule = "github.com/quorate/quorate"
	apiModule  = rootModule + "/api"
)

// release is a version of the working tree, stored in a directory that serves as a module proxy.
type release struct{ version, proxyDir string }

// publishRelease simulates pushing the tags of both modules. The version contains a hash of all files, because Go
// never downloads a cached version again.
func publishRelease(t *testing.T) release {
	t.Helper()
	sources, sum := listWorkingTree(t), sha256.New()
	for _, source := range sources {
		fmt.Fprintln(sum, source.path)
		sum.Write(readFile(t, source.diskPath))
	}
	r := release{version: "v0.0.0-test" + hex.EncodeToString(sum.Sum(nil))[:12], proxyDir: t.TempDir()}
	for i, source := range sources {
		if source.path == "go.mod" {
			sources[i].diskPath = writeRootGoMod(t, r.version)
		}
	}
	r.writeModule(t, rootModule, sources)
	r.writeModule(t, apiModule, filesUnder(sources, "api/"))
	t.Cleanup(func() { r.removeFromModCache(t) })
	return r
}

// writeModule writes the files that a proxy serves for one version of a module: https://go.dev/ref/mod#goproxy-protocol.
func (r release) writeModule(t *testing.T, path string, sources []source) {
	t.Helper()
	var archive bytes.Buffer
	files := make([]zip.File, len(sources))
	for i, source := range sources {
		files[i] = source
	}
	if err := zip.Create(&archive, module.Version{Path: path, Version: r.version}, files); err != nil {
		t.Fatalf("Go cannot publish %s: %v", path, err)
	}
	dir := filepath.Join(r.proxyDir, filepath.FromSlash(path), "@v")
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	for _, source := range sources {
		if source.path == "go.mod" {
			writeFile(t, filepath.Join(dir, r.version+".mod"), readFile(t, source.diskPath))
		}
	}
	writeFile(t, filepath.Join(dir, "list"), []byte(r.version+"\n"))
	writeFile(t, filepath.Join(dir, r.version+".info"), fmt.Appendf(nil, `{"Version": %q}`, r.version))
	writeFile(t, filepath.Join(dir, r.version+".zip"), archive.Bytes())
}

// writeRootGoMod writes a copy of the root go.mod that requires the given version of the API module, and returns its path.
func writeRootGoMod(t *testing.T, version string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "go.mod")
	writeFile(t, file, readFile(t, "../../go.mod"))
	if out, err := exec.CommandContext(t.Context(), "go", "mod", "edit", "-require="+apiModule+"@"+version, file).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return file
}

// run runs a command in a directory outside the repository, as an external user would. It keeps this project's
// GOFLAGS, because they do not affect module selection and let the build reuse most compiled packages.
func (r release) run(t *testing.T, dir, name string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "GOWORK=", "GOBIN="+dir, "GONOSUMDB="+rootModule, "GOPROXY=file://"+r.proxyDir+","+goEnv(t, "GOPROXY"))
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, &stderr)
	}
	return string(out)
}

// removeFromModCache deletes the release from the module cache. Go makes those directories read-only, so their
// permissions are changed first.
func (r release) removeFromModCache(t *testing.T) {
	cache := goEnv(t, "GOMODCACHE")
	for _, path := range []string{rootModule, apiModule} {
		moduleDir := filepath.Join(cache, filepath.FromSlash(path)+"@"+r.version)
		_ = filepath.WalkDir(moduleDir, func(path string, entry fs.DirEntry, err error) error {
			if err == nil && entry.IsDir() {
				err = os.Chmod(path, 0o755)
			}
			return err
		})
		downloaded, _ := filepath.Glob(filepath.Join(cache, "cache", "download", filepath.FromSlash(path), "@v", r.version+".*"))
		for _, cachedPath := range append(downloaded, moduleDir) {
			if err := os.RemoveAll(cachedPath); err != nil {
				t.Error(err)
			}
		}
	}
}

func goEnv(t *testing.T, name string) string {
	t.Helper()
	out, err := exec.Command("go", "env", name).Output()
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(string(out))
}
