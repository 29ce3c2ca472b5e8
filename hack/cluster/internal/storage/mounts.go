package storage

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/moby/sys/mountinfo"
	"golang.org/x/sys/unix"
)

// mountpoints lists every mountpoint of the machine, in the order of mounting.
func mountpoints() ([]string, error) {
	mounts, err := mountinfo.GetMounts(nil)
	var paths []string
	for _, m := range mounts {
		paths = append(paths, m.Mountpoint)
	}
	return paths, err
}

func isMounted(path string) (bool, error) {
	paths, err := mountpoints()
	return slices.Contains(paths, path), err
}

// UnmountBelow unmounts path and all mounts below it, in reverse order of mounting. Busy mounts are unmounted lazily.
func UnmountBelow(path string) error {
	paths, err := mountpoints()
	if err != nil {
		return err
	}
	var errs []error
	for _, m := range slices.Backward(paths) {
		if m != path && !strings.HasPrefix(m, path+string(filepath.Separator)) {
			continue
		}
		if unix.Unmount(m, 0) == nil {
			continue
		}
		if err := unix.Unmount(m, unix.MNT_DETACH); err != nil && !errors.Is(err, unix.EINVAL) {
			errs = append(errs, fmt.Errorf("unmount %s: %w", m, err))
		}
	}
	return errors.Join(errs...)
}
