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

// writeImages writes an OCI archive for each binary, and lists their digests in images.txt and digests.yaml.
func (r release) writeImages() error {
	paths, err := filepath.Glob(filepath.Join(r.binariesDir, "linux-*", "*"))
	if err != nil {
		return err
	}
	binariesByName := map[string][]binary{}
	for _, path := range paths {
		b := newBinary(path)
		if err := b.checkArchitecture(); err != nil {
			return err
		}
		binariesByName[filepath.Base(path)] = append(binariesByName[filepath.Base(path)], b)
	}
	if len(binariesByName) == 0 {
		return fmt.Errorf("no program is in %s", r.binariesDir)
	}
	var imageList, memberDigests strings.Builder
	digests := "image:\n  digests:\n"
	for _, file := range slices.Sorted(maps.Keys(binariesByName)) {
		digest, err := r.writeArchive(file, binariesByName[file])
		if err != nil {
			return err
		}
		b := binariesByName[file][0]
		fmt.Fprintf(&imageList, "%s@%s\n", r.imageReference(b), digest)
		switch {
		case b.etcdVersion != "":
			fmt.Fprintf(&memberDigests, "      %q: %s\n", b.etcdVersion, digest)
		case b.name != "explorer": // the chart does not install it
			digests += fmt.Sprintf("    %s: %s\n", b.name, digest)
		}
	}
	if err := os.WriteFile(filepath.Join(r.outDir, "images.txt"), []byte(imageList.String()), 0o644); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(r.outDir, "digests.yaml"), []byte(digests+"    member:\n"+memberDigests.String()), 0o644)
}

func (r release) imageReference(b binary) string {
	return r.registry + "/" + b.name + ":" + b.imageTag(r.version)
}

// writeArchive writes an image index with one image for each platform, and returns its digest.
func (r release) writeArchive(file string, binaries []binary) (v1.Hash, error) {
	if len(binaries) != len(elfMachines) {
		return v1.Hash{}, fmt.Errorf("%s is there for %d platforms, want %d", file, len(binaries), len(elfMachines))
	}
	var index v1.ImageIndex = empty.Index
	for _, b := range binaries {
		image, err := r.buildImage(b)
		if err != nil {
			return v1.Hash{}, err
		}
		if err := r.writeSBOM(image, file+"-"+b.architecture); err != nil {
			return v1.Hash{}, err
		}
		platform := v1.Descriptor{Platform: &v1.Platform{OS: "linux", Architecture: b.architecture}}
		index = mutate.AppendManifests(index, mutate.IndexAddendum{Add: image, Descriptor: platform})
	}
	b := binaries[0]
	// skopeo and podman read the tag annotation, and containerd reads the one with the full name.
	annotations := map[string]string{"org.opencontainers.image.ref.name": b.imageTag(r.version), "io.containerd.image.name": r.imageReference(b)}
	err := r.withTempLayout(func(path layout.Path) error {
		if err := path.AppendIndex(index, layout.WithAnnotations(annotations)); err != nil {
			return err
		}
		return runCommand("tar", "--create", "--file="+filepath.Join(r.outDir, "image-"+file+".tar"), "--directory="+string(path), "--sort=name",
			"--mtime=@0", "--owner=0", "--group=0", "--numeric-owner", "blobs", "index.json", "oci-layout")
	})
	if err != nil {
		return v1.Hash{}, fmt.Errorf("image %s: %w", file, err)
	}
	return index.Digest()
}

// writeSBOM runs syft to write the SPDX software bill of materials of one image.
func (r release) writeSBOM(image v1.Image, name string) error {
	return r.withTempLayout(func(path layout.Path) error {
		if err := path.AppendImage(image); err != nil {
			return err
		}
		return runCommand(r.syftPath, "scan", "--quiet", "--source-name=quorate-"+name, "--source-version="+r.version, "oci-dir:"+string(path),
			"--output=spdx-json="+filepath.Join(r.outDir, "sbom-"+name+".json"))
	})
}

// withTempLayout calls fn with an empty OCI image layout, and deletes the layout afterwards.
func (r release) withTempLayout(fn func(layout.Path) error) error {
	dir, err := os.MkdirTemp(r.outDir, ".layout-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	path, err := layout.Write(dir, empty.Index)
	if err != nil {
		return err
	}
	return fn(path)
}

func runCommand(command string, args ...string) error {
	cmd := exec.Command(command, args...)
	cmd.Env = append(os.Environ(), "SYFT_CHECK_FOR_APP_UPDATE=false")
	if text, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", filepath.Base(command), err, text)
	}
	return nil
}
