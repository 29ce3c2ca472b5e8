package main

import (
	"archive/tar"
	"bytes"
	"debug/elf"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
)

// The release is a candidate, and its owner is not the default one. Go would ignore a tag of another major version.
const (
	version    = "v0.98.7-rc.1"
	repository = "Example-Org/etcd-operator"
	sourceURL  = "https://github.com/" + repository
)

// defaultNames matches the registry and the repository of the sources, but not the path of the Go module.
var defaultNames = regexp.MustCompile(`(ghcr\.io/quorate|https://github\.com/quorate).*`)

// testRelease is a release that is published to an in-memory registry.
type testRelease struct {
	registry, dir string
	baseDigest    v1.Hash
}

// TestRelease builds, signs and publishes a release with small stubs in place of Quorate's binaries, and verifies it
// as a user would.
func TestRelease(t *testing.T) {
	server := serveRegistry(t)
	r := testRelease{registry: server.address + "/example-org", dir: t.TempDir()}
	r.baseDigest = r.pushBaseImage(t)
	r.runMake(t, "release-plugin", "RELEASE_PLUGINS="+hostPlatform+" windows-amd64", "krew_package=./hack/krew/testdata/plugin", "krew_dir="+t.TempDir())
	r.runMake(t, "release-files", "release_programs="+buildStubBinaries(t), "RELEASE_BASE="+r.registry+"/base:latest")
	assertContains(t, r.readFile(t, "provenance.json"), r.baseDigest.Hex, `"git+`+sourceURL+`"`)
	assertContains(t, r.readFile(t, "notes.md"), "]("+sourceURL+"/blob/"+version+"/docs/")
	r.assertPlugin(t)
	r.assertNoDefaultNames(t)
	r.assertAddedFileIsNotSigned(t)
	r.runMake(t, "release-sign")
	r.assertRefusalsPushNothing(t, server)
	r.publishWithInterruption(t, server)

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
	r.assertChartsAreReproducible(t)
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
	if r.registry != "" {
		args = append(args, "REGISTRY="+r.registry)
	}
	cmd := exec.CommandContext(t.Context(), "make", args...)
	cmd.Env = append(os.Environ(), "GITHUB_REPOSITORY="+repository)
	text, err := cmd.CombinedOutput()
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

// imageReferences returns the images of images.txt as digest references.
func (r testRelease) imageReferences(t *testing.T) []string {
	t.Helper()
	var refs []string
	for line := range strings.Lines(r.readFile(t, "images.txt")) {
		image, digest, _ := strings.Cut(strings.TrimSpace(line), "@")
		refs = append(refs, image[:strings.LastIndex(image, ":")]+"@"+digest)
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
		if got := config.Config.Labels["org.opencontainers.image.source"]; got != sourceURL {
			t.Errorf("%s names the source %q, want %s", reference, got, sourceURL)
		}
		content := mutate.Extract(image)
		files := readTar(t, content)
		must(t, content.Close())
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

// readTar returns the files of an archive by their absolute paths.
func readTar(t *testing.T, content io.Reader) map[string][]byte {
	t.Helper()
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
		"--values", filepath.Join(r.dir, "digests.yaml"))
	for _, reference := range references {
		image, digest, _ := strings.Cut(reference, "@")
		switch {
		case strings.HasSuffix(image, "/explorer"):
			continue
		case strings.HasSuffix(image, "/member"):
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
	assertContains(t, r.readFile(t, "install.yaml"), "image: "+r.registry+"/operator:"+version+"\n", "="+r.registry+"/backup:"+version+"\n",
		"="+r.registry+"/member:"+version+"-etcd{version}", "etcd.quorate.dev/release: "+version+"\n")
	assertContains(t, string(r.readArchive(t, "olm-bundle.tar.gz")["/manifests/quorate.clusterserviceversion.yaml"]),
		"containerImage: "+r.registry+"/operator:"+version+"@", "repository: "+sourceURL, "name: quorate."+version)
}

// assertChartsAreReproducible verifies that a second build gives the same charts, which publishing then accepts.
func (r testRelease) assertChartsAreReproducible(t *testing.T) {
	t.Helper()
	r.runMake(t, "chart", "REPOSITORY="+repository)
	for _, file := range []string{"quorate-" + version[1:] + ".tgz", "etcd-cluster-" + version[1:] + ".tgz"} {
		second, err := os.ReadFile("../../../dist/" + file)
		must(t, err)
		must(t, os.Remove("../../../dist/"+file))
		if string(second) != r.readFile(t, file) {
			t.Errorf("a second build gives another %s", file)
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
