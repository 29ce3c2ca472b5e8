package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"sigs.k8s.io/yaml"
)

// releaseBaseURL is the base URL of the published archives.
const releaseBaseURL = "https://github.com/quorate/quorate/releases/download/"

// packager writes the archives and the manifest of one release of the plugin.
type packager struct{ dir, version, license string }

func (p packager) run() error {
	binaries, err := filepath.Glob(filepath.Join(p.dir, "kubectl-quorate-*-*"))
	if err != nil {
		return err
	}
	m := newManifest(p.version)
	for _, binary := range binaries {
		nameParts := strings.Split(strings.TrimSuffix(filepath.Base(binary), ".exe"), "-")
		if len(nameParts) != 4 || strings.HasSuffix(binary, ".tar.gz") {
			continue
		}
		goos, goarch := nameParts[2], nameParts[3]
		binaryName := "kubectl-quorate"
		if goos == "windows" {
			binaryName += ".exe"
		}
		archive, err := p.buildArchive(binary, binaryName)
		if err != nil {
			return err
		}
		name := fmt.Sprintf("kubectl-quorate-%s-%s.tar.gz", goos, goarch)
		if err := os.WriteFile(filepath.Join(p.dir, name), archive, 0o644); err != nil {
			return err
		}
		sum := sha256.Sum256(archive)
		m.Spec.Platforms = append(m.Spec.Platforms, newPlatform(goos, goarch, releaseBaseURL+p.version+"/"+name, hex.EncodeToString(sum[:]), binaryName))
	}
	if len(m.Spec.Platforms) == 0 {
		return errors.New("no binary is there: make krew builds them")
	}
	text, err := yaml.Marshal(m)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(p.dir, "quorate.yaml"), text, 0o644)
}

// buildArchive returns a reproducible tar.gz with the binary and the license.
func (p packager) buildArchive(binaryPath, binaryName string) ([]byte, error) {
	var buf bytes.Buffer
	gzipWriter := gzip.NewWriter(&buf)
	tarWriter := tar.NewWriter(gzipWriter)
	for _, file := range []struct {
		name, path string
		mode       int64
	}{{binaryName, binaryPath, 0o755}, {"LICENSE", p.license, 0o644}} {
		content, err := os.ReadFile(file.path)
		if err != nil {
			return nil, err
		}
		if err := tarWriter.WriteHeader(&tar.Header{Name: file.name, Mode: file.mode, Size: int64(len(content))}); err != nil {
			return nil, err
		}
		if _, err := tarWriter.Write(content); err != nil {
			return nil, err
		}
	}
	err := errors.Join(tarWriter.Close(), gzipWriter.Close())
	return buf.Bytes(), err
}
