package job

import (
	"errors"
	"io"
	"os"
	"path/filepath"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

const copyBufferSize = 256 << 10

// writeFileAtomic copies src to path and syncs it. The file appears only if all of src was read without an error.
func writeFileAtomic(path string, src io.Reader) (err error) {
	dir := filepath.Dir(path)
	tempPath := filepath.Join(dir, "."+filepath.Base(path)+".partial")
	f, err := os.OpenFile(tempPath, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return backupformat.DiskFailed.Errorf("keep the snapshot: %w", err)
	}
	defer func() {
		if err != nil {
			_ = f.Close()
			_ = os.Remove(tempPath)
		}
	}()
	if _, err := io.CopyBuffer(diskErrorWriter{f}, src, make([]byte, copyBufferSize)); err != nil {
		return err
	}
	for _, step := range []func() error{f.Sync, f.Close, func() error { return os.Rename(tempPath, path) }, func() error { return syncDir(dir) }} {
		if err := step(); err != nil {
			return backupformat.DiskFailed.Errorf("keep the snapshot: %w", err)
		}
	}
	return nil
}

// diskErrorWriter gives write errors the reason DiskFailed, to distinguish them from read errors.
type diskErrorWriter struct{ f *os.File }

// Write implements io.Writer.
func (d diskErrorWriter) Write(p []byte) (int, error) {
	n, err := d.f.Write(p)
	if err != nil {
		return n, backupformat.DiskFailed.Errorf("keep the snapshot: %w", err)
	}
	return n, nil
}

func syncDir(dir string) error {
	f, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

// writeScratchFile copies src to a file that only this process reads, and that therefore needs no sync.
func writeScratchFile(path string, src io.Reader) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return backupformat.DiskFailed.Errorf("keep the snapshot: %w", err)
	}

	_, err = io.CopyBuffer(diskErrorWriter{f}, src, make([]byte, copyBufferSize))
	if closeErr := f.Close(); err == nil && closeErr != nil {
		return backupformat.DiskFailed.Errorf("keep the snapshot: %w", closeErr)
	}
	return err
}
