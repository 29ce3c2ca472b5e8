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

// user is numeric: runAsNonRoot cannot check a name.
const user = "65532:65532"

// image has the program, and the licenses of what it is made of, upon the base. The same files give the same image.
func (r release) image(p program) (v1.Image, error) {
	base, err := r.baseFor(p.architecture)
	if err != nil {
		return nil, err
	}
	root, err := os.MkdirTemp(r.out, ".root-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(root)
	if err := copyFile(p.path, filepath.Join(root, p.name)); err != nil {
		return nil, err
	}
	if err := licenses(p.path, filepath.Join(root, "licenses")); err != nil {
		return nil, err
	}
	layer, err := layerOf(root)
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
	config.OS, config.Architecture = "linux", p.architecture
	config.Config.User, config.Config.Entrypoint, config.Config.Cmd = user, []string{"/" + p.name}, nil
	config.Config.Labels = r.annotations(p)
	return mutate.ConfigFile(image, config)
}

// annotations are those that registries and scanners show.
func (r release) annotations(p program) map[string]string {
	const prefix = "org.opencontainers.image."
	return map[string]string{
		prefix + "title": "quorate " + p.name, prefix + "version": p.tag(r.version), prefix + "revision": r.revision,
		prefix + "source": "https://github.com/quorate/quorate", prefix + "licenses": "Apache-2.0", prefix + "base.name": r.base,
	}
}

func (r release) baseFor(architecture string) (v1.Image, error) {
	if r.base == "" {
		return standIn(r.out)
	}
	reference, err := name.ParseReference(r.base)
	if err != nil {
		return nil, err
	}
	image, err := remote.Image(reference, remote.WithPlatform(v1.Platform{OS: "linux", Architecture: architecture}))
	if err != nil {
		return nil, fmt.Errorf("base image: %w", err)
	}
	return image, nil
}

// standIn has what the programs use of distroless' static image: certificate authorities, for stores in the cloud.
func standIn(folder string) (v1.Image, error) {
	const authorities = "/etc/ssl/certs/ca-certificates.crt"
	root, err := os.MkdirTemp(folder, ".base-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(root)
	if err := copyFile(authorities, filepath.Join(root, authorities)); err != nil {
		return nil, fmt.Errorf("the local base image: %w; install ca-certificates", err)
	}
	layer, err := layerOf(root)
	if err != nil {
		return nil, err
	}
	image := mutate.ConfigMediaType(mutate.MediaType(empty.Image, types.OCIManifestSchema1), types.OCIConfigJSON)
	return mutate.AppendLayers(image, layer)
}

// layerOf packs a folder without the owners, times and modes that it has on this machine.
func layerOf(root string) (v1.Layer, error) {
	packed, err := exec.Command("tar", "--create", "--directory="+root, "--sort=name", "--format=gnu", "--mtime=@0", "--owner=0", "--group=0",
		"--numeric-owner", "--mode=u=rwX,go=rX", ".").Output()
	if err != nil {
		return nil, fmt.Errorf("tar %s: %w", root, err)
	}
	open := func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(packed)), nil }
	return tarball.LayerFromOpener(open, tarball.WithCompressedCaching, tarball.WithMediaType(types.OCILayer))
}

func copyFile(from, to string) error {
	content, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	info, err := os.Stat(from)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
		return err
	}
	return os.WriteFile(to, content, info.Mode().Perm()|0o200)
}
