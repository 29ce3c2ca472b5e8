package job

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/handoff"
)

const (
	// maxKeptBackupBytes fits on every node. For a larger backup, the start of another Job is a small part of the outage.
	maxKeptBackupBytes = 256 << 20
	orderPollInterval  = 50 * time.Millisecond
	// A kept file is sent a few times, because the Job that follows a failure merges again while the cluster is down.
	keptAttempts, keptRetryDelay = 4, time.Second
)

// ReadAndKeep is Read, and leaves the result of a merge, or a small backup, in ScratchDir for KeptFile.
func (r Reader) ReadAndKeep(ctx context.Context, s backupformat.Selection) (FetchResult, error) {
	r.keepPath = filepath.Join(r.ScratchDir, handoff.SnapshotFile)
	fetched, err := r.Read(ctx, s)
	if err != nil {
		return fetched, err
	}
	return fetched, handoff.Approve(r.keepPath)
}

// KeptFile is the result of ReadAndKeep in another container of the same pod.
type KeptFile struct {
	Paths backupformat.Paths
	Log   *slog.Logger
}

func (k KeptFile) path() string { return filepath.Join(k.Paths.Scratch, handoff.SnapshotFile) }

// AwaitOrder waits for ReadAndKeep, and then at most timeout for the order. It returns nil if there is no file, or no order in time.
func (k KeptFile) AwaitOrder(ctx context.Context, timeout time.Duration) (*backupformat.SendOrder, error) {
	if err := handoff.WaitForApproval(ctx, k.path()); err != nil {
		return nil, backupformat.Interrupted.Errorf("wait for the verification: %w", err)
	}
	if _, err := os.Stat(k.path()); errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	k.Log.Info("waiting for the new members")
	for expired := time.After(timeout); ; {
		if text, _ := os.ReadFile(k.Paths.Order); len(text) > 0 { // The kubelet replaces the file atomically.
			order := &backupformat.SendOrder{}
			if err := json.Unmarshal(text, order); err != nil || order.SHA256 == "" {
				return nil, backupformat.BadRequest.Errorf("the annotation %s is not valid", backupformat.AnnotationSendOrder)
			}
			return order, nil
		}
		select {
		case <-ctx.Done():
			return nil, backupformat.Interrupted.Errorf("told to stop")
		case <-expired:
			return nil, nil
		case <-time.After(orderPollInterval):
		}
	}
}

// Send streams the file to all targets. It does not hash the file, because each target compares it with sha256.
func (k KeptFile) Send(ctx context.Context, sha256 string, targets []Target) error {
	for attempt := 1; ; attempt++ {
		err := k.sendOnce(ctx, sha256, targets)
		if err == nil || ReasonOf(err) != backupformat.SnapshotNotDelivered || attempt == keptAttempts {
			return err
		}
		k.Log.Warn("attempt failed, another follows", "error", err.Error())
		select {
		case <-ctx.Done():
			return backupformat.Interrupted.Errorf("told to stop")
		case <-time.After(keptRetryDelay):
		}
	}
}

func (k KeptFile) sendOnce(ctx context.Context, sha256 string, targets []Target) error {
	file, err := os.Open(k.path())
	if err != nil {
		return err
	}
	defer file.Close()
	stat, err := file.Stat()
	if err != nil {
		return err
	}
	return copyToTargets(ctx, file, Upload{Plain: backupformat.Content{Size: stat.Size(), SHA256: sha256}}, targets)
}
