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

// published is a release in a registry of the test's own.
type published struct{ registry, folder string }

// TestRelease goes the whole way of a release, with a small program in place of Quorate's, and looks at it as its users do.
func TestRelease(t *testing.T) {
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	defer server.Close()
	p := published{strings.TrimPrefix(server.URL, "http://") + "/quorate", t.TempDir()}
	programs := programs(t)
	p.make(t, "release-files", "release-sign", "release_programs="+programs)
	p.make(t, "release-publish", "REGISTRY="+p.registry)

	references := p.references(t)
	if len(references) != 4 {
		t.Fatalf("%d images are listed, want 4: %v", len(references), references)
	}
	for _, reference := range references {
		p.signed(t, reference)
		p.runsOnItsPlatforms(t, reference)
	}
	p.chartNamesThem(t, references)
	p.manifestsNameThem(t)
	p.changedFileIsNoticed(t)
}

// TestWrongPlatform: images for arm64 once had programs for amd64.
func TestWrongPlatform(t *testing.T) {
	folder := programs(t)
	if err := copyFile(filepath.Join(folder, "linux-amd64", "backup"), filepath.Join(folder, "linux-arm64", "backup")); err != nil {
		t.Fatal(err)
	}
	err := release{version: version, programs: folder, out: t.TempDir()}.images()
	if err == nil || !strings.Contains(err.Error(), "linux-arm64/backup is for EM_X86_64") {
		t.Errorf("got %v", err)
	}
}

// TestPluginLicenses: the plugin's archives are copies of its modules too.
func TestPluginLicenses(t *testing.T) {
	r := release{plugin: filepath.Join(programs(t), "linux-amd64", "operator"), out: t.TempDir()}
	if err := r.pluginLicenses(); err != nil {
		t.Fatal(err)
	}
	packed, err := exec.CommandContext(t.Context(), "tar", "--list", "--file="+filepath.Join(r.out, "licenses.tar.gz")).Output()
	if err != nil || !strings.Contains(string(packed), "./golang.org/x/mod/LICENSE\n") {
		t.Errorf("%v\n%s", err, packed)
	}
}

// programs builds one program for each platform, and calls it by the names of Quorate's.
func programs(t *testing.T) string {
	t.Helper()
	folder := t.TempDir()
	for architecture := range machines {
		to := filepath.Join(folder, "linux-"+architecture)
		cmd := exec.CommandContext(t.Context(), "go", "build", "-o", filepath.Join(to, "operator"), "./testdata/program")
		cmd.Env = append(os.Environ(), "GOOS=linux", "GOARCH="+architecture, "CGO_ENABLED=0")
		if text, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, text)
		}
		for _, other := range []string{"backup", "explorer", "member-3.7.3"} {
			if err := copyFile(filepath.Join(to, "operator"), filepath.Join(to, other)); err != nil {
				t.Fatal(err)
			}
		}
	}
	return folder
}

func (p published) make(t *testing.T, args ...string) {
	t.Helper()
	if text, err := p.tryMake(t, args...); err != nil {
		t.Fatalf("make %v: %v\n%s", args, err, text)
	}
}

func (p published) tryMake(t *testing.T, args ...string) (string, error) {
	args = append([]string{"--no-print-directory", "-C", "../../..", "VERSION=" + version, "release_dir=" + p.folder}, args...)
	text, err := exec.CommandContext(t.Context(), "make", args...).CombinedOutput()
	return string(text), err
}

// tool runs one of those that users verify with.
func tool(t *testing.T, path string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), filepath.Join("../../../bin", path), args...)
	var problem bytes.Buffer
	cmd.Stderr = &problem
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s %v: %v\n%s", path, args, err, &problem)
	}
	return string(out)
}

// references are the listed images, in the test's registry.
func (p published) references(t *testing.T) []string {
	t.Helper()
	var all []string
	for line := range strings.Lines(p.read(t, "images.txt")) {
		image, digest, _ := strings.Cut(strings.TrimSpace(line), "@")
		_, image, _ = strings.Cut(image, "ghcr.io/quorate/")
		repository, _, _ := strings.Cut(image, ":")
		all = append(all, p.registry+"/"+repository+"@"+digest)
	}
	return all
}

func (published) source(t *testing.T) []byte {
	t.Helper()
	text, err := os.ReadFile("../../../charts/quorate/Chart.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func (p published) read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(p.folder, file))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func (p published) signed(t *testing.T, reference string) {
	t.Helper()
	key := []string{"--key=../../../dist/test-key/cosign.pub", "--insecure-ignore-tlog=true", reference}
	tool(t, ".release/bin/cosign", append([]string{"verify"}, key...)...)
	for _, kind := range []string{"slsaprovenance1", "spdxjson"} {
		tool(t, ".release/bin/cosign", append([]string{"verify-attestation", "--type=" + kind}, key...)...)
	}
}

func (p published) runsOnItsPlatforms(t *testing.T, reference string) {
	t.Helper()
	for architecture, machine := range machines {
		image, err := remote.Image(parse(t, reference), remote.WithPlatform(v1.Platform{OS: "linux", Architecture: architecture}))
		if err != nil {
			t.Fatal(err)
		}
		config, err := image.ConfigFile()
		if err != nil {
			t.Fatal(err)
		}
		files := filesOf(t, image)
		program, err := elf.NewFile(bytes.NewReader(files[config.Config.Entrypoint[0]]))
		if err != nil {
			t.Fatalf("%s for %s starts %v: %v", reference, architecture, config.Config.Entrypoint, err)
		}
		if program.Machine != machine || config.Architecture != architecture {
			t.Errorf("%s for %s has a program for %v", reference, architecture, program.Machine)
		}
		for _, needed := range []string{"/licenses/golang.org/x/mod/LICENSE", "/licenses/go/LICENSE", "/etc/ssl/certs/ca-certificates.crt"} {
			if len(files[needed]) == 0 {
				t.Errorf("%s for %s lacks %s", reference, architecture, needed)
			}
		}
	}
}

func parse(t *testing.T, reference string) name.Reference {
	t.Helper()
	parsed, err := name.ParseReference(reference)
	if err != nil {
		t.Fatal(err)
	}
	return parsed
}

func filesOf(t *testing.T, image v1.Image) map[string][]byte {
	t.Helper()
	content := mutate.Extract(image)
	defer content.Close()
	files := map[string][]byte{}
	for from := tar.NewReader(content); ; {
		header, err := from.Next()
		if errors.Is(err, io.EOF) {
			return files
		}
		if err != nil {
			t.Fatal(err)
		}
		if files[filepath.Join("/", header.Name)], err = io.ReadAll(from); err != nil {
			t.Fatal(err)
		}
	}
}

// chartNamesThem: with digests.yaml, the chart names what the registry has, and no other release.
func (p published) chartNamesThem(t *testing.T, references []string) {
	t.Helper()
	rendered := tool(t, "helm", "template", "quorate", "oci://"+p.registry+"/charts/quorate", "--version", version[1:], "--plain-http",
		"--set", "image.registry="+p.registry, "--values", filepath.Join(p.folder, "digests.yaml"))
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
	source := regexp.MustCompile(`appVersion: (\S+)`).FindSubmatch(p.source(t))[1]
	if strings.Contains(rendered, string(source)) {
		t.Errorf("the chart still names %s, the release that its source is of", source)
	}
}

// manifestsNameThem: install.yaml has the images and the CRDs of this release.
func (p published) manifestsNameThem(t *testing.T) {
	t.Helper()
	manifests := p.read(t, "install.yaml")
	for _, want := range []string{"image: ghcr.io/quorate/operator:" + version, "=ghcr.io/quorate/member:" + version + "-etcd{version}", "etcd.quorate.dev/release: " + version} {
		if !strings.Contains(manifests, want) {
			t.Errorf("install.yaml lacks %q", want)
		}
	}
}

// changedFileIsNoticed, by its sum; and by the signature, if the sums were changed with it.
func (p published) changedFileIsNoticed(t *testing.T) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(p.folder, "install.yaml"), []byte("kind: List\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	if text, err := p.tryMake(t, "release-verify"); err == nil || !strings.Contains(text, "install.yaml: FAILED") {
		t.Errorf("a changed file is verified: %v\n%s", err, text)
	}
	sums := exec.CommandContext(t.Context(), "sh", "-c", "sha256sum $(cut -c67- checksums.txt) > new && mv new checksums.txt")
	sums.Dir = p.folder
	if text, err := sums.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	if text, err := p.tryMake(t, "release-verify"); err == nil || !strings.Contains(text, "invalid signature") {
		t.Errorf("changed sums are verified: %v\n%s", err, text)
	}
}
