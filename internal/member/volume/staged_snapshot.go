package volume

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
)

// The file name of a snapshot encodes its state: partial, staged or restoring. The last two names include the SHA-256.
const (
	snapshotPrefix  = "snapshot-"
	restoringPrefix = "restoring-"
	snapshotSuffix  = ".db"
)

// ErrSnapshotChanged means that a staged snapshot no longer has the checksum with which it was received.
var ErrSnapshotChanged = errors.New("it was changed on the volume")

// PartialSnapshotFile returns the path of a snapshot that is still being received.
func (l Layout) PartialSnapshotFile() string { return filepath.Join(string(l), "snapshot.tmp") }

// SnapshotFile returns the path of a staged snapshot. A file with this name is complete and unmodified.
func (l Layout) SnapshotFile(sha256 string) string {
	return filepath.Join(string(l), snapshotPrefix+sha256+snapshotSuffix)
}

// RestoringFile returns the path of a snapshot that is being converted into the member's database. The file was
// complete when it got this name. It holds either the entries of the backup or the member's initial entries.
func (l Layout) RestoringFile(sha256 string) string {
	return filepath.Join(string(l), restoringPrefix+sha256+snapshotSuffix)
}

// StagedFile returns RestoringFile if that file exists, and SnapshotFile otherwise.
func (l Layout) StagedFile(sha256 string) string {
	if _, err := os.Stat(l.RestoringFile(sha256)); err == nil {
		return l.RestoringFile(sha256)
	}
	return l.SnapshotFile(sha256)
}

// StagedSnapshot returns the SHA-256 of the staged snapshot, or "" if there is none.
func (l Layout) StagedSnapshot() string {
	for _, pathFor := range []func(string) string{l.RestoringFile, l.SnapshotFile} {
		files, err := filepath.Glob(pathFor("*"))
		if err != nil || len(files) == 0 {
			continue
		}
		before, after, _ := strings.Cut(pathFor("*"), "*")
		return strings.TrimSuffix(strings.TrimPrefix(files[0], before), after)
	}
	return ""
}

// CommitSnapshot renames a completely received snapshot to its SnapshotFile.
func (l Layout) CommitSnapshot(sha256 string) error {
	return RenameDurable(l.PartialSnapshotFile(), l.SnapshotFile(sha256))
}

// MarkRestoring renames a staged snapshot to its RestoringFile, after which it may be modified. It is idempotent.
func (l Layout) MarkRestoring(sha256 string) (path string, err error) {
	path = l.RestoringFile(sha256)
	if l.StagedFile(sha256) == path {
		return path, nil
	}
	return path, RenameDurable(l.SnapshotFile(sha256), path)
}

// CheckStaged verifies the checksum of a staged snapshot. The error wraps ErrSnapshotChanged on a mismatch.
func (l Layout) CheckStaged(sha256 string) error {
	if l.StagedFile(sha256) == l.RestoringFile(sha256) {
		return nil // the checksum was verified before the restore started
	}
	sum, _, err := HashFile(l.SnapshotFile(sha256))
	if err == nil && sum != sha256 {
		err = fmt.Errorf("%w: expected sha256 %s, got %s", ErrSnapshotChanged, sha256, sum)
	}
	return err
}

// HashFile returns the SHA-256 of a file in lowercase hex, and its size in bytes.
func HashFile(path string) (sum string, size int64, err error) {
	f, err := os.Open(path)
	if err != nil {
		return "", 0, fmt.Errorf("open snapshot: %w", err)
	}
	defer func() { _ = f.Close() }() // only read from
	hash := sha256.New()
	if size, err = io.Copy(hash, f); err != nil {
		return "", 0, fmt.Errorf("read snapshot: %w", err)
	}
	return hex.EncodeToString(hash.Sum(nil)), size, nil
}

// RemoveSnapshots deletes all partial, staged and restoring snapshots.
func (l Layout) RemoveSnapshots() error {
	return errors.Join(l.RemoveRestoring(), removeMatching(l.SnapshotFile("*")), RemoveDurable(l.PartialSnapshotFile()))
}

// RemoveRestoring deletes a snapshot that one bootstrap has started to modify, because no other bootstrap can use it.
func (l Layout) RemoveRestoring() error { return removeMatching(l.RestoringFile("*")) }
