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
	var all []string
	for _, m := range mounts {
		all = append(all, m.Mountpoint)
	}
	return all, err
}

func isMounted(path string) (bool, error) {
	all, err := mountpoints()
	return slices.Contains(all, path), err
}

// UnmountBelow unmounts path and everything below it, the last mounted first. Mounts still in use are detached.
func UnmountBelow(path string) error {
	all, err := mountpoints()
	if err != nil {
		return err
	}
	var failed []error
	for _, m := range slices.Backward(all) {
		if m != path && !strings.HasPrefix(m, path+string(filepath.Separator)) {
			continue
		}
		if unix.Unmount(m, 0) == nil {
			continue
		}
		if err := unix.Unmount(m, unix.MNT_DETACH); err != nil && !errors.Is(err, unix.EINVAL) {
			failed = append(failed, fmt.Errorf("unmount %s: %w", m, err))
		}
	}
	return errors.Join(failed...)
}
