package main

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// imageUser is numeric, because runAsNonRoot cannot verify a user name.
const imageUser = "65532:65532"

// buildImage adds the binary and the licenses of its dependencies to the base image. The result is reproducible.
func (r release) buildImage(b binary) (v1.Image, error) {
	base, err := r.getBaseImage(b.architecture)
	if err != nil {
		return nil, err
	}
	root, err := os.MkdirTemp(r.outDir, ".root-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(root)
	if err := copyFile(b.path, filepath.Join(root, b.name)); err != nil {
		return nil, err
	}
	if err := copyLicenses(b.path, filepath.Join(root, "licenses")); err != nil {
		return nil, err
	}
	layer, err := buildLayer(root)
	if err != nil {
		return nil, err
	}
	image, err := mutate.AppendLayers(base, layer)
	if err != nil {
		return nil, err
	}
	config, err := image.ConfigFile()
	if err != nil {
		return nil, err
	}
	config = config.DeepCopy()
	config.OS, config.Architecture = "linux", b.architecture
	config.Config.User, config.Config.Entrypoint, config.Config.Cmd = imageUser, []string{"/" + b.name}, nil
	config.Config.Labels = r.imageLabels(b)
	return mutate.ConfigFile(image, config)
}

// imageLabels returns the standard OCI labels, which registries and scanners display.
func (r release) imageLabels(b binary) map[string]string {
	const prefix = "org.opencontainers.image."
	return map[string]string{
		prefix + "title": "quorate " + b.name, prefix + "version": b.imageTag(r.version), prefix + "revision": r.revision,
		prefix + "source": r.sourceURL, prefix + "licenses": "Apache-2.0",
		prefix + "base.name": r.baseImage, prefix + "base.digest": r.baseDigest,
	}
}

// resolveDigest returns the current digest of an image, or "" for no image. A tag can move while a release is built.
func resolveDigest(image string) (string, error) {
	if image == "" {
		return "", nil
	}
	reference, err := name.ParseReference(image)
	if err != nil {
		return "", err
	}
	descriptor, err := remote.Get(reference)
	if err != nil {
		return "", err
	}
	return descriptor.Digest.String(), nil
}

func (r release) getBaseImage(architecture string) (v1.Image, error) {
	if r.baseImage == "" {
		return buildLocalBaseImage(r.outDir)
	}
	reference, err := name.ParseReference(r.baseImage)
	if err != nil {
		return nil, err
	}
	image, err := remote.Image(reference.Context().Digest(r.baseDigest), remote.WithPlatform(v1.Platform{OS: "linux", Architecture: architecture}))
	if err != nil {
		return nil, fmt.Errorf("base image: %w", err)
	}
	return image, nil
}

// buildLocalBaseImage returns a substitute for the distroless static image. It has the only part that the binaries
// use: the CA bundle, for cloud stores.
func buildLocalBaseImage(dir string) (v1.Image, error) {
	const caBundlePath = "/etc/ssl/certs/ca-certificates.crt"
	root, err := os.MkdirTemp(dir, ".base-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(root)
	if err := copyFile(caBundlePath, filepath.Join(root, caBundlePath)); err != nil {
		return nil, fmt.Errorf("the local base image: %w; install ca-certificates", err)
	}
	layer, err := buildLayer(root)
	if err != nil {
		return nil, err
	}
	image := mutate.ConfigMediaType(mutate.MediaType(empty.Image, types.OCIManifestSchema1), types.OCIConfigJSON)
	return mutate.AppendLayers(image, layer)
}

// buildLayer packs a directory with normalized owners, timestamps and modes.
func buildLayer(root string) (v1.Layer, error) {
	tarBytes, err := exec.Command("tar", "--create", "--directory="+root, "--sort=name", "--format=gnu", "--mtime=@0", "--owner=0", "--group=0",
		"--numeric-owner", "--mode=u=rwX,go=rX", ".").Output()
	if err != nil {
		return nil, fmt.Errorf("tar %s: %w", root, err)
	}
	open := func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(tarBytes)), nil }
	return tarball.LayerFromOpener(open, tarball.WithCompressedCaching, tarball.WithMediaType(types.OCILayer))
}

func copyFile(src, dst string) error {
	content, err := os.ReadFile(src)
	if err != nil {
		return err
	}
	info, err := os.Stat(src)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(dst), 0o755); err != nil {
		return err
	}
	return os.WriteFile(dst, content, info.Mode().Perm()|0o200)
}
