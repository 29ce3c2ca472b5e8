package volume

import (
	"errors"
	"path/filepath"
	"strings"
)

const (
	keptPrefix = "before-"
	keptSuffix = ".db"
)

// KeptFile is the snapshot of the database that was taken before the upgrade to a
// release line.
func (l Layout) KeptFile(to string) string {
	return filepath.Join(string(l), keptPrefix+to+keptSuffix)
}

// Kept is the release line before the upgrade to which a snapshot was kept; empty
// when none lies there.
func (l Layout) Kept() string {
	files, err := filepath.Glob(l.KeptFile("*"))
	if err != nil || len(files) == 0 {
		return ""
	}
	name := filepath.Base(files[len(files)-1])
	return strings.TrimSuffix(strings.TrimPrefix(name, keptPrefix), keptSuffix)
}

// RemoveKept deletes whatever was kept, or begun.
func (l Layout) RemoveKept() error {
	return errors.Join(removeMatching(l.KeptFile("*")), removeMatching(l.KeptFile("*")+".tmp"))
}
