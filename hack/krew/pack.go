package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"sigs.k8s.io/yaml"
)

// packager writes the archives and the manifest of one release of the plugin.
type packager struct{ dir, version, sourceURL, license string }

func (p packager) run() error {
	binaries, err := filepath.Glob(filepath.Join(p.dir, "kubectl-quorate-*-*"))
	if err != nil {
		return err
	}
	m := newManifest(p.version, p.sourceURL)
	for _, binary := range binaries {
		nameParts := strings.Split(filepath.Base(binary), "-")
		if len(nameParts) != 4 || strings.HasSuffix(binary, ".tar.gz") {
			continue
		}
		goos, goarch := nameParts[2], nameParts[3]
		binaryName := "kubectl-quorate"
		if goos == "windows" {
			binaryName += ".exe"
		}
		archive, err := p.buildArchive(binary, binaryName, filepath.Join(p.dir, "licenses-"+goos+"-"+goarch))
		if err != nil {
			return err
		}
		name := fmt.Sprintf("kubectl-quorate-%s-%s.tar.gz", goos, goarch)
		if err := os.WriteFile(filepath.Join(p.dir, name), archive, 0o644); err != nil {
			return err
		}
		sum := sha256.Sum256(archive)
		uri := p.sourceURL + "/releases/download/" + p.version + "/" + name
		m.Spec.Platforms = append(m.Spec.Platforms, newPlatform(goos, goarch, uri, hex.EncodeToString(sum[:]), binaryName))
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

// archiveFile is a file on disk, with its name and mode in the archive.
type archiveFile struct {
	name, path string
	mode       int64
}

// buildArchive returns a reproducible tar.gz with the binary, its license, and the licenses of its dependencies.
func (p packager) buildArchive(binaryPath, binaryName, licensesDir string) ([]byte, error) {
	files := []archiveFile{{binaryName, binaryPath, 0o755}, {"LICENSE", p.license, 0o644}}
	err := fs.WalkDir(os.DirFS(licensesDir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			files = append(files, archiveFile{"licenses/" + name, filepath.Join(licensesDir, name), 0o644})
		}
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("read the licenses in %s, which make krew collects: %w", licensesDir, err)
	}
	var buf bytes.Buffer
	gzipWriter := gzip.NewWriter(&buf)
	tarWriter := tar.NewWriter(gzipWriter)
	for _, file := range files {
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
	err = errors.Join(tarWriter.Close(), gzipWriter.Close())
	return buf.Bytes(), err
}
