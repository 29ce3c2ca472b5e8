// Package handoff orders the two containers of a Job, through files on a shared volume. Neither notices if the other fails: the
// operator then stops the pod.
//
// In a backup with verification Restore, backupformat.Save writes a draft manifest and waits. "member prove" waits for the draft,
// verifies the snapshot, and approves the draft. In a restore, backupformat.Read approves the snapshot that Send waits for.
package handoff

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"time"
)

// The files in the shared directory.
const (
	SnapshotFile = "snapshot.db"
	DraftFile    = "manifest.json"
)

const (
	approvalSuffix = ".approved"
	pollInterval   = 100 * time.Millisecond
)

// WaitForDraft waits until the draft exists. Its writer must create it atomically.
func WaitForDraft(ctx context.Context, draftPath string) error { return waitForFile(ctx, draftPath) }

// Approve lets the container continue that waits for this file.
func Approve(path string) error { return os.WriteFile(path+approvalSuffix, nil, 0o600) }

// WaitForApproval waits until Approve was called for the file.
func WaitForApproval(ctx context.Context, path string) error {
	return waitForFile(ctx, path+approvalSuffix)
}

func waitForFile(ctx context.Context, path string) error {
	for {
		if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(pollInterval):
		}
	}
}
