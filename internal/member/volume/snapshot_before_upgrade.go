package volume

import (
	"errors"
	"path/filepath"
	"strings"
)

const (
	upgradeSnapshotPrefix = "before-"
	upgradeSnapshotSuffix = ".db"
)

// UpgradeSnapshotFile returns the path of the database snapshot that is taken before an upgrade to the target release line.
func (l Layout) UpgradeSnapshotFile(target string) string {
	return filepath.Join(string(l), upgradeSnapshotPrefix+target+upgradeSnapshotSuffix)
}

// UpgradeSnapshotTarget returns the target release line of the pre-upgrade snapshot, or "" if there is no such snapshot.
func (l Layout) UpgradeSnapshotTarget() string {
	files, err := filepath.Glob(l.UpgradeSnapshotFile("*"))
	if err != nil || len(files) == 0 {
		return ""
	}
	name := filepath.Base(files[len(files)-1])
	return strings.TrimSuffix(strings.TrimPrefix(name, upgradeSnapshotPrefix), upgradeSnapshotSuffix)
}

// RemoveUpgradeSnapshots deletes all complete and partial pre-upgrade snapshots.
func (l Layout) RemoveUpgradeSnapshots() error {
	return errors.Join(removeMatching(l.UpgradeSnapshotFile("*")), removeMatching(l.UpgradeSnapshotFile("*")+".tmp"))
}
