package volume

import (
	"fmt"
	"syscall"
)

// walReserveBytes is the space that must stay free in addition to a snapshot: two WAL segments.
const walReserveBytes = 128 << 20

// CheckSpace is CheckFreeSpace for the volume. Its error advises the user to enlarge the volume.
func (l Layout) CheckSpace(size int64) error {
	if err := CheckFreeSpace(l.Root(), size); err != nil {
		return fmt.Errorf("%w; raise spec.storage.size", err)
	}
	return nil
}

// CheckFreeSpace returns an error unless dir has size bytes free, plus the reserve for the WAL.
func CheckFreeSpace(dir string, size int64) error {
	var fs syscall.Statfs_t
	if err := syscall.Statfs(dir, &fs); err != nil {
		return fmt.Errorf("look how much room there is: %w", err)
	}
	free := int64(fs.Bavail) * fs.Bsize //nolint:unconvert // int64 on some platforms only
	if free < size+walReserveBytes {
		return fmt.Errorf("it takes %d MiB, %d MiB more have to be left, and %d MiB are free", size>>20, walReserveBytes>>20, free>>20)
	}
	return nil
}
