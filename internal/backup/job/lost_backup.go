package job

import (
	"errors"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

// lostBackupError is an error whose cause is in the objects of one backup, and not in the store, the keys or the archive.
type lostBackupError struct {
	error
	backup backupformat.Name
}

// Unwrap returns the underlying error.
func (e *lostBackupError) Unwrap() error { return e.error }

// blameBackup adds the name of the backup that was read to an error that says it is missing or damaged. backup is empty for a plain file.
func blameBackup(err error, backup backupformat.Name) error {
	if err == nil || backup == "" {
		return err
	}
	switch ReasonOf(err) {
	case backupformat.NoBackup, backupformat.Damaged, backupformat.BrokenManifest:
		return &lostBackupError{err, backup}
	default:
		return err
	}
}

// LostBackupOf returns the backup that err shows to be missing or damaged, or "".
func LostBackupOf(err error) backupformat.Name {
	if e, ok := errors.AsType[*lostBackupError](err); ok {
		return e.backup
	}
	return ""
}
