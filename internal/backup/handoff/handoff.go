// Package handoff orders the two containers of a backup with verification Restore, through files on a shared volume.
// backupformat.Save writes a draft manifest and waits. "member prove" waits for the draft, verifies the snapshot, and
// approves the draft. Neither notices if the other fails: the operator then stops the pod.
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

// Approve reports that the snapshot matches the draft.
func Approve(draftPath string) error { return os.WriteFile(draftPath+approvalSuffix, nil, 0o600) }

// WaitForApproval waits until Approve was called for the draft.
func WaitForApproval(ctx context.Context, draftPath string) error {
	return waitForFile(ctx, draftPath+approvalSuffix)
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
