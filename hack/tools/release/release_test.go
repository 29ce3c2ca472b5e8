package main

import (
	"archive/tar"
	"bytes"
	"debug/elf"
	"errors"
	"io"
	"log"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
)

const version = "v9.8.7"

// testRelease is a release that is published to an in-memory registry.
type testRelease struct {
	registry, dir string
	baseDigest    v1.Hash
}

// TestRelease builds, signs and publishes a release with a small stub in place of Quorate's binaries, and verifies it
// as a user would.
func TestRelease(t *testing.T) {
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	defer server.Close()
	r := testRelease{registry: strings.TrimPrefix(server.URL, "http://") + "/quorate", dir: t.TempDir()}
	binariesDir := buildStubBinaries(t)
	r.baseDigest = r.pushBaseImage(t)
	r.runMake(t, "release-files", "release_programs="+binariesDir, "RELEASE_BASE="+r.registry+"/base:latest")
	if !strings.Contains(r.readFile(t, "provenance.json"), r.baseDigest.Hex) {
		t.Error("the provenance lacks the digest of the base image")
	}
	r.assertAddedFileIsNotSigned(t)
	r.runMake(t, "release-sign")
	r.runMake(t, "release-publish", "REGISTRY="+r.registry)

	references := r.imageReferences(t)
	if len(references) != 4 {
		t.Fatalf("%d images are listed, want 4: %v", len(references), references)
	}
	for _, reference := range references {
		r.assertSigned(t, reference)
		r.assertImageContents(t, reference)
	}
	r.assertChartUsesImages(t, references)
	for _, chart := range []string{"quorate", "etcd-cluster"} {
		runTool(t, ".release/bin/cosign", "verify", "--key=../../../dist/test-key/cosign.pub", "--insecure-ignore-tlog=true",
			r.registry+"/charts/"+chart+":"+version[1:])
	}
	r.assertManifestsUseRelease(t)
	r.assertTamperingIsDetected(t)
}

// TestWrongPlatform verifies that an amd64 binary is not packed into an arm64 image.
func TestWrongPlatform(t *testing.T) {
	dir := buildStubBinaries(t)
	if err := copyFile(filepath.Join(dir, "linux-amd64", "backup"), filepath.Join(dir, "linux-arm64", "backup")); err != nil {
		t.Fatal(err)
	}
	err := release{version: version, binariesDir: dir, outDir: t.TempDir()}.writeImages()
	if err == nil || !strings.Contains(err.Error(), "linux-arm64/backup is for EM_X86_64") {
		t.Errorf("got %v", err)
	}
}

// TestPluginLicenses verifies that the licenses of the plugin's dependencies are packed, because the plugin's archives
// redistribute their code.
func TestPluginLicenses(t *testing.T) {
	r := release{pluginPath: filepath.Join(buildStubBinaries(t), "linux-amd64", "operator"), outDir: t.TempDir()}
	if err := r.writePluginLicenses(); err != nil {
		t.Fatal(err)
	}
	listing, err := exec.CommandContext(t.Context(), "tar", "--list", "--file="+filepath.Join(r.outDir, "licenses.tar.gz")).Output()
	if err != nil || !strings.Contains(string(listing), "./golang.org/x/mod/LICENSE\n") {
		t.Errorf("%v\n%s", err, listing)
	}
}

// buildStubBinaries builds the stub for each platform, copies it under the names of Quorate's binaries, and returns
// the directory.
func buildStubBinaries(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	for architecture := range elfMachines {
		platformDir := filepath.Join(dir, "linux-"+architecture)
		cmd := exec.CommandContext(t.Context(), "go", "build", "-o", filepath.Join(platformDir, "operator"), "./testdata/program")
		cmd.Env = append(os.Environ(), "GOOS=linux", "GOARCH="+architecture, "CGO_ENABLED=0")
		if text, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, text)
		}
		for _, component := range []string{"backup", "explorer", "member-3.7.3"} {
			if err := copyFile(filepath.Join(platformDir, "operator"), filepath.Join(platformDir, component)); err != nil {
				t.Fatal(err)
			}
		}
	}
	return dir
}

func (r testRelease) pushBaseImage(t *testing.T) v1.Hash {
	t.Helper()
	image, err := buildLocalBaseImage(t.TempDir())
	must(t, err)
	must(t, remote.Write(parseReference(t, r.registry+"/base:latest"), image))
	digest, err := image.Digest()
	must(t, err)
	return digest
}

func (r testRelease) assertAddedFileIsNotSigned(t *testing.T) {
	t.Helper()
	path := filepath.Join(r.dir, "added.sh")
	must(t, os.WriteFile(path, nil, 0o644))
	if text, err := r.tryMake(t, "release-sign"); err == nil || !strings.Contains(text, "added.sh") {
		t.Errorf("a file that the build did not write was not detected: %v\n%s", err, text)
	}
	must(t, os.Remove(path))
}

func (r testRelease) runMake(t *testing.T, args ...string) {
	t.Helper()
	if text, err := r.tryMake(t, args...); err != nil {
		t.Fatalf("make %v: %v\n%s", args, err, text)
	}
}

func (r testRelease) tryMake(t *testing.T, args ...string) (string, error) {
	args = append([]string{"--no-print-directory", "-C", "../../..", "VERSION=" + version, "release_dir=" + r.dir}, args...)
	text, err := exec.CommandContext(t.Context(), "make", args...).CombinedOutput()
	return string(text), err
}

// runTool runs a tool from bin, such as cosign or helm, and returns its stdout.
func runTool(t *testing.T, path string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), filepath.Join("../../../bin", path), args...)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s %v: %v\n%s", path, args, err, &stderr)
	}
	return string(out)
}

// imageReferences returns the images of images.txt as digest references into the test's registry.
func (r testRelease) imageReferences(t *testing.T) []string {
	t.Helper()
	var refs []string
	for line := range strings.Lines(r.readFile(t, "images.txt")) {
		image, digest, _ := strings.Cut(strings.TrimSpace(line), "@")
		_, image, _ = strings.Cut(image, "ghcr.io/quorate/")
		repository, _, _ := strings.Cut(image, ":")
		refs = append(refs, r.registry+"/"+repository+"@"+digest)
	}
	return refs
}

func (testRelease) readSourceChart(t *testing.T) []byte {
	t.Helper()
	text, err := os.ReadFile("../../../charts/quorate/Chart.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func (r testRelease) readFile(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(r.dir, file))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func (r testRelease) assertSigned(t *testing.T, reference string) {
	t.Helper()
	verifyArgs := []string{"--key=../../../dist/test-key/cosign.pub", "--insecure-ignore-tlog=true", reference}
	runTool(t, ".release/bin/cosign", append([]string{"verify"}, verifyArgs...)...)
	for _, kind := range []string{"slsaprovenance1", "spdxjson"} {
		runTool(t, ".release/bin/cosign", append([]string{"verify-attestation", "--type=" + kind}, verifyArgs...)...)
	}
}

func (r testRelease) assertImageContents(t *testing.T, reference string) {
	t.Helper()
	for architecture, machine := range elfMachines {
		image, err := remote.Image(parseReference(t, reference), remote.WithPlatform(v1.Platform{OS: "linux", Architecture: architecture}))
		if err != nil {
			t.Fatal(err)
		}
		config, err := image.ConfigFile()
		if err != nil {
			t.Fatal(err)
		}
		if got := config.Config.Labels["org.opencontainers.image.base.digest"]; got != r.baseDigest.String() {
			t.Errorf("%s names the base image %q, want %s", reference, got, r.baseDigest)
		}
		files := extractFiles(t, image)
		entrypoint, err := elf.NewFile(bytes.NewReader(files[config.Config.Entrypoint[0]]))
		if err != nil {
			t.Fatalf("%s for %s starts %v: %v", reference, architecture, config.Config.Entrypoint, err)
		}
		if entrypoint.Machine != machine || config.Architecture != architecture {
			t.Errorf("%s for %s has a program for %v", reference, architecture, entrypoint.Machine)
		}
		for _, wantFile := range []string{"/licenses/golang.org/x/mod/LICENSE", "/licenses/go/LICENSE", "/etc/ssl/certs/ca-certificates.crt"} {
			if len(files[wantFile]) == 0 {
				t.Errorf("%s for %s lacks %s", reference, architecture, wantFile)
			}
		}
	}
}

func parseReference(t *testing.T, reference string) name.Reference {
	t.Helper()
	parsed, err := name.ParseReference(reference)
	if err != nil {
		t.Fatal(err)
	}
	return parsed
}

func extractFiles(t *testing.T, image v1.Image) map[string][]byte {
	t.Helper()
	content := mutate.Extract(image)
	defer content.Close()
	files := map[string][]byte{}
	for reader := tar.NewReader(content); ; {
		header, err := reader.Next()
		if errors.Is(err, io.EOF) {
			return files
		}
		if err != nil {
			t.Fatal(err)
		}
		if files[filepath.Join("/", header.Name)], err = io.ReadAll(reader); err != nil {
			t.Fatal(err)
		}
	}
}

// assertChartUsesImages verifies that the chart, with digests.yaml as values, references the published images and no
// other version.
func (r testRelease) assertChartUsesImages(t *testing.T, references []string) {
	t.Helper()
	rendered := runTool(t, "helm", "template", "quorate", "oci://"+r.registry+"/charts/quorate", "--version", version[1:], "--plain-http",
		"--set", "image.registry="+r.registry, "--values", filepath.Join(r.dir, "digests.yaml"))
	for _, reference := range references {
		repository, digest, _ := strings.Cut(reference, "@")
		switch {
		case strings.HasSuffix(repository, "/explorer"):
			continue
		case strings.HasSuffix(repository, "/member"):
			reference = "--member-digest=3.7.3=" + digest
		}
		if !strings.Contains(rendered, reference) {
			t.Errorf("the chart does not name %s", reference)
		}
	}
	sourceVersion := regexp.MustCompile(`appVersion: (\S+)`).FindSubmatch(r.readSourceChart(t))[1]
	if strings.Contains(rendered, string(sourceVersion)) {
		t.Errorf("the chart still names %s, the appVersion in the source tree", sourceVersion)
	}
}

// assertManifestsUseRelease verifies that install.yaml has the images and the CRDs of this release.
func (r testRelease) assertManifestsUseRelease(t *testing.T) {
	t.Helper()
	manifests := r.readFile(t, "install.yaml")
	for _, want := range []string{
		"image: ghcr.io/quorate/operator:" + version,
		"=ghcr.io/quorate/member:" + version + "-etcd{version}",
		"etcd.quorate.dev/release: " + version,
	} {
		if !strings.Contains(manifests, want) {
			t.Errorf("install.yaml lacks %q", want)
		}
	}
}

// assertTamperingIsDetected verifies that a modified file fails its checksum, and that updated checksums fail the
// signature check.
func (r testRelease) assertTamperingIsDetected(t *testing.T) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(r.dir, "install.yaml"), []byte("kind: List\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	if text, err := r.tryMake(t, "release-verify"); err == nil || !strings.Contains(text, "install.yaml: FAILED") {
		t.Errorf("a modified file was not detected: %v\n%s", err, text)
	}
	updateChecksums := exec.CommandContext(t.Context(), "sh", "-c", "sha256sum $(cut -c67- checksums.txt) > new && mv new checksums.txt")
	updateChecksums.Dir = r.dir
	if text, err := updateChecksums.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	if text, err := r.tryMake(t, "release-verify"); err == nil || !strings.Contains(text, "invalid signature") {
		t.Errorf("modified checksums were not detected: %v\n%s", err, text)
	}
}
