package storage

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/quorate/quorate/hack/cluster/internal/run"
)

// MinSizeBytes is the smallest size that mkfs.xfs accepts. Smaller requests are rounded up to it.
const MinSizeBytes = 300 << 20

// loopDeviceMu serializes the search for a free loop device, because concurrent searches would race for the same device.
var loopDeviceMu sync.Mutex

// Volume is one volume in a node's volume directory.
type Volume struct {
	Dir  string
	Name string
}

// File returns the path of the volume's sparse backing file.
func (v Volume) File() string { return filepath.Join(v.Dir, v.Name+".img") }

// Mountpoint returns the path at which the volume's filesystem is mounted.
func (v Volume) Mountpoint() string { return filepath.Join(v.Dir, v.Name) }

// roundUpSize rounds a request in bytes up to a multiple of the block size, and to at least MinSizeBytes.
func roundUpSize(requestBytes int64) int64 {
	const blockSize = 4096
	return max((requestBytes+blockSize-1)/blockSize*blockSize, MinSizeBytes)
}

// Create creates, formats and mounts the volume. After a failure, another call resumes at the step that failed.
func (v Volume) Create(ctx context.Context, requestBytes int64) error {
	if err := v.createFile(ctx, roundUpSize(requestBytes)); err != nil {
		return err
	}
	return v.Attach(ctx)
}

// createFile creates the formatted backing file. It writes to a temporary name first, so that an interrupted copy is
// never mistaken for a volume.
func (v Volume) createFile(ctx context.Context, bytes int64) error {
	if _, err := os.Stat(v.File()); err == nil {
		return nil
	}
	template, err := v.ensureTemplate(ctx, bytes)
	if err != nil {
		return err
	}
	tmpPath := v.File() + ".new"
	if err := run.Quiet(ctx, "cp", "--sparse=always", template, tmpPath); err != nil {
		return err
	}
	return os.Rename(tmpPath, v.File())
}

// ensureTemplate returns the path of an empty XFS image of the given size, from which volumes are copied. mkfs.xfs
// writes 64 MiB of zeros for the journal. Copying a sparse template avoids these writes, which take I/O time and disk
// space from the volumes in use.
func (v Volume) ensureTemplate(ctx context.Context, bytes int64) (string, error) {
	template := filepath.Join(filepath.Dir(v.Dir), fmt.Sprintf("blank-%d.xfs", bytes))
	if _, err := os.Stat(template); err == nil {
		return template, nil
	}
	dir, err := os.MkdirTemp(filepath.Dir(v.Dir), "blank-")
	if err != nil {
		return "", fmt.Errorf("create blank volume: %w", err)
	}
	defer func() { _ = os.RemoveAll(dir) }()
	full, sparse := filepath.Join(dir, "full"), filepath.Join(dir, "sparse")
	if err := os.WriteFile(full, nil, 0o600); err != nil {
		return "", fmt.Errorf("create blank volume: %w", err)
	}
	if err := os.Truncate(full, bytes); err != nil {
		return "", fmt.Errorf("size blank volume: %w", err)
	}
	if err := run.Quiet(ctx, "mkfs.xfs", "-q", "-K", full); err != nil {
		return "", err
	}
	if err := run.Quiet(ctx, "cp", "--sparse=always", full, sparse); err != nil {
		return "", err
	}
	return template, os.Rename(sparse, template)
}

// Attach mounts an existing volume, for example after a reboot. It does nothing if the volume has been deleted.
func (v Volume) Attach(ctx context.Context) error {
	return v.withLock(ctx, func() error { return v.attach(ctx) })
}

func (v Volume) attach(ctx context.Context) error {
	if mounted, err := isMounted(v.Mountpoint()); err != nil || mounted {
		return err
	}
	if err := os.MkdirAll(v.Mountpoint(), 0o755); err != nil {
		return fmt.Errorf("create mountpoint: %w", err)
	}
	device, err := v.findLoopDevice(ctx)
	if err != nil {
		return err
	}
	if device == "" {
		if device, err = v.attachLoopDevice(ctx); err != nil {
			return err
		}
	}
	return run.Quiet(ctx, "mount", "-t", "xfs", "-o", "nouuid,noatime", device, v.Mountpoint())
}

func (v Volume) attachLoopDevice(ctx context.Context) (string, error) {
	loopDeviceMu.Lock()
	defer loopDeviceMu.Unlock()
	out, err := run.Output(ctx, "losetup", "--find", "--show", v.File())
	return strings.TrimSpace(out), err
}

// findLoopDevice returns the volume's loop device, or "" if it has none.
func (v Volume) findLoopDevice(ctx context.Context) (string, error) {
	if _, err := os.Stat(v.File()); errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	out, err := run.Output(ctx, "losetup", "--noheadings", "--output", "NAME", "--associated", v.File())
	if err != nil {
		return "", err
	}
	first, _, _ := strings.Cut(strings.TrimSpace(out), "\n")
	return strings.TrimSpace(first), nil
}

// Expand enlarges a mounted volume while it is in use.
func (v Volume) Expand(ctx context.Context, requestBytes int64) error {
	want := roundUpSize(requestBytes)
	stat, err := os.Stat(v.File())
	if err != nil {
		return err
	}
	if stat.Size() < want {
		if err := os.Truncate(v.File(), want); err != nil {
			return fmt.Errorf("grow volume file: %w", err)
		}
	}
	device, err := v.findLoopDevice(ctx)
	if err != nil {
		return err
	}
	if device == "" {
		return fmt.Errorf("volume %s is not attached", v.Name)
	}
	if err := run.Quiet(ctx, "losetup", "--set-capacity", device); err != nil {
		return err
	}
	return run.Quiet(ctx, "xfs_growfs", v.Mountpoint())
}

// Delete unmounts the volume and removes its loop device and file. The file is removed last, because it marks the
// volume as existing.
func (v Volume) Delete(ctx context.Context) error {
	if err := os.Remove(v.File() + ".new"); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("remove volume: %w", err)
	}
	return v.withLock(ctx, func() error {
		if err := v.detach(ctx); err != nil {
			return err
		}
		for _, path := range []string{v.Mountpoint(), v.File()} {
			if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return fmt.Errorf("remove volume: %w", err)
			}
		}
		return nil
	})
}

// Detach unmounts the volume and frees its device; the file stays.
func (v Volume) Detach(ctx context.Context) error {
	return v.withLock(ctx, func() error { return v.detach(ctx) })
}

func (v Volume) detach(ctx context.Context) error {
	if err := UnmountBelow(v.Mountpoint()); err != nil {
		return err
	}
	device, err := v.findLoopDevice(ctx)
	if err != nil || device == "" {
		return err
	}
	return run.Quiet(ctx, "losetup", "--detach", device)
}
