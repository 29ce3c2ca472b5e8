package main

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
)

// images writes an archive for each program, and the list of them.
func (r release) images() error {
	found, err := filepath.Glob(filepath.Join(r.programs, "linux-*", "*"))
	if err != nil {
		return err
	}
	platforms := map[string][]program{}
	for _, path := range found {
		p := newProgram(path)
		if err := p.check(); err != nil {
			return err
		}
		platforms[filepath.Base(path)] = append(platforms[filepath.Base(path)], p)
	}
	if len(platforms) == 0 {
		return fmt.Errorf("no program is in %s", r.programs)
	}
	var list, members strings.Builder
	digests := "image:\n  digests:\n"
	for _, file := range slices.Sorted(maps.Keys(platforms)) {
		digest, err := r.archive(file, platforms[file])
		if err != nil {
			return err
		}
		p := platforms[file][0]
		fmt.Fprintf(&list, "%s@%s\n", r.reference(p), digest)
		switch {
		case p.etcd != "":
			fmt.Fprintf(&members, "      %q: %s\n", p.etcd, digest)
		case p.name != "explorer": // the chart does not install it
			digests += fmt.Sprintf("    %s: %s\n", p.name, digest)
		}
	}
	if err := os.WriteFile(filepath.Join(r.out, "images.txt"), []byte(list.String()), 0o644); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(r.out, "digests.yaml"), []byte(digests+"    member:\n"+members.String()), 0o644)
}

func (r release) reference(p program) string {
	return r.registry + "/" + p.name + ":" + p.tag(r.version)
}

// archive writes one index with an image for each platform, and returns its digest.
func (r release) archive(file string, platforms []program) (v1.Hash, error) {
	if len(platforms) != len(machines) {
		return v1.Hash{}, fmt.Errorf("%s is there for %d platforms, want %d", file, len(platforms), len(machines))
	}
	var index v1.ImageIndex = empty.Index
	for _, p := range platforms {
		image, err := r.image(p)
		if err != nil {
			return v1.Hash{}, err
		}
		if err := r.sbom(image, file+"-"+p.architecture); err != nil {
			return v1.Hash{}, err
		}
		platform := v1.Descriptor{Platform: &v1.Platform{OS: "linux", Architecture: p.architecture}}
		index = mutate.AppendManifests(index, mutate.IndexAddendum{Add: image, Descriptor: platform})
	}
	p := platforms[0]
	// The tag is for skopeo and podman, the whole name for containerd.
	names := map[string]string{"org.opencontainers.image.ref.name": p.tag(r.version), "io.containerd.image.name": r.reference(p)}
	err := r.withLayout(func(path layout.Path) error {
		if err := path.AppendIndex(index, layout.WithAnnotations(names)); err != nil {
			return err
		}
		return run("tar", "--create", "--file="+filepath.Join(r.out, "image-"+file+".tar"), "--directory="+string(path), "--sort=name",
			"--mtime=@0", "--owner=0", "--group=0", "--numeric-owner", "blobs", "index.json", "oci-layout")
	})
	if err != nil {
		return v1.Hash{}, fmt.Errorf("image %s: %w", file, err)
	}
	return index.Digest()
}

// sbom lists what one image is made of.
func (r release) sbom(image v1.Image, name string) error {
	return r.withLayout(func(path layout.Path) error {
		if err := path.AppendImage(image); err != nil {
			return err
		}
		return run(r.syft, "scan", "--quiet", "--source-name=quorate-"+name, "--source-version="+r.version, "oci-dir:"+string(path),
			"--output=spdx-json="+filepath.Join(r.out, "sbom-"+name+".json"))
	})
}

// withLayout gives a folder in OCI's layout for as long as use takes.
func (r release) withLayout(use func(layout.Path) error) error {
	folder, err := os.MkdirTemp(r.out, ".layout-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	path, err := layout.Write(folder, empty.Index)
	if err != nil {
		return err
	}
	return use(path)
}

func run(program string, args ...string) error {
	cmd := exec.Command(program, args...)
	cmd.Env = append(os.Environ(), "SYFT_CHECK_FOR_APP_UPDATE=false")
	if text, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", filepath.Base(program), err, text)
	}
	return nil
}
