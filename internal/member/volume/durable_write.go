package volume

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// writeDurable replaces a file atomically. A crash leaves either the old or the new content, and the new content is
// durable on return.
func writeDurable(path string, content []byte) error {
	temporary := path + ".tmp"
	if err := writeSynced(temporary, content); err != nil {
		return err
	}
	return RenameDurable(temporary, path)
}

// RenameDurable renames a file that is already synced. The rename is durable on return.
func RenameDurable(from, to string) error {
	if err := os.Rename(from, to); err != nil {
		return fmt.Errorf("put %s in place: %w", filepath.Base(to), err)
	}
	return syncDir(filepath.Dir(to))
}

func writeSynced(path string, content []byte) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return fmt.Errorf("create %s: %w", filepath.Base(path), err)
	}
	_, err = f.Write(content)
	if err == nil {
		err = f.Sync()
	}
	if err := errors.Join(err, f.Close()); err != nil {
		return fmt.Errorf("write %s: %w", filepath.Base(path), err)
	}
	return nil
}

// RemoveDurable deletes path if it exists. The deletion is durable on return.
func RemoveDurable(path string) error {
	if err := os.Remove(path); err != nil {
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return fmt.Errorf("remove %s: %w", filepath.Base(path), err)
	}
	return syncDir(filepath.Dir(path))
}

// removeMatching deletes the files that match a glob pattern.
func removeMatching(pattern string) error {
	files, err := filepath.Glob(pattern)
	if err != nil {
		return fmt.Errorf("list %s: %w", filepath.Base(pattern), err)
	}
	for _, f := range files {
		if err := RemoveDurable(f); err != nil {
			return err
		}
	}
	return nil
}

// SyncSnapDir makes the names in the directory of the database durable.
func (l Layout) SyncSnapDir() error { return syncDir(l.SnapDir()) }

func syncDir(path string) error {
	d, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("open directory: %w", err)
	}
	if err := errors.Join(d.Sync(), d.Close()); err != nil {
		return fmt.Errorf("sync directory %s: %w", path, err)
	}
	return nil
}

// Wipe deletes etcd's data directory. It first renames the directory, so that the data disappears atomically.
func (l Layout) Wipe() error {
	if err := os.RemoveAll(l.DiscardedDir()); err != nil {
		return fmt.Errorf("remove earlier discarded data: %w", err)
	}
	if err := os.Rename(l.EtcdDir(), l.DiscardedDir()); err != nil {
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return fmt.Errorf("move data away: %w", err)
	}
	if err := syncDir(l.Root()); err != nil {
		return err
	}
	if err := os.RemoveAll(l.DiscardedDir()); err != nil {
		return fmt.Errorf("remove discarded data: %w", err)
	}
	return nil
}
