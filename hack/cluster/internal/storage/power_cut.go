package storage

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// shutdownRequest is the ioctl XFS_IOC_GOINGDOWN. With shutdownImmediately, XFS writes neither its log nor any data.
	shutdownRequest     = 0x8004587d
	shutdownImmediately = 2

	// controlFile is written just before a power cut and never synced. If its content survives, the cut was not real.
	controlFile = ".unsynced"

	releaseTimeout = 20 * time.Second
)

// CutPower makes all volumes of a node drop what is not synced. Every access then fails, until RestorePower.
func CutPower(ctx context.Context, dir string) error {
	var errs []error
	for _, v := range listVolumes(dir) {
		errs = append(errs, v.withLock(ctx, v.shutDown))
	}
	return errors.Join(errs...)
}

// RestorePower mounts all volumes of a node again, which replays their logs. No process may still use them.
func RestorePower(ctx context.Context, dir string) error {
	var errs []error
	for _, v := range listVolumes(dir) {
		errs = append(errs, v.withLock(ctx, func() error { return v.remount(ctx) }))
	}
	return errors.Join(errs...)
}

func (v Volume) shutDown() error {
	if mounted, err := isMounted(v.Mountpoint()); err != nil || !mounted { // the ioctl would reach the host's file system
		return err
	}
	root, err := os.Open(v.Mountpoint())
	if errors.Is(err, unix.EIO) { // an interrupted command has shut it down
		return nil
	}
	if err != nil {
		return fmt.Errorf("open volume %s: %w", v.Name, err)
	}
	defer func() { _ = root.Close() }()
	_ = os.WriteFile(filepath.Join(v.Mountpoint(), controlFile), []byte(controlFile), 0o600) // a full volume has no control
	if err := unix.IoctlSetPointerInt(int(root.Fd()), shutdownRequest, shutdownImmediately); err != nil {
		return fmt.Errorf("shut down volume %s: %w", v.Name, err)
	}
	return nil
}

func (v Volume) remount(ctx context.Context) error {
	if err := v.detach(ctx); err != nil {
		return err
	}
	if err := v.waitForRelease(ctx); err != nil {
		return err
	}
	if err := v.attach(ctx); err != nil {
		return err
	}
	control := filepath.Join(v.Mountpoint(), controlFile)
	content, err := os.ReadFile(control)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if string(content) == controlFile {
		err = fmt.Errorf("volume %s has kept a file that was never synced, so the power cut was not real", v.Name)
	}
	return errors.Join(err, os.Remove(control))
}

// waitForRelease waits until the loop device is free. Until then, a mount would return the file system that is shut down.
func (v Volume) waitForRelease(ctx context.Context) error {
	for deadline := time.Now().Add(releaseTimeout); ; time.Sleep(10 * time.Millisecond) {
		device, err := v.findLoopDevice(ctx)
		if err != nil || device == "" {
			return err
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("%s of volume %s is still in use by a process or a mount namespace; end that, and repeat the command", device, v.Name)
		}
	}
}
