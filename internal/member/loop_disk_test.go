package member

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"
)

const (
	loopDiskBytes = 1 << 30
	// controlFile is written just before a power cut and never synced. If its content survives, the cut was not real.
	controlFile = "unsynced"

	// shutdownRequest is the ioctl XFS_IOC_GOINGDOWN, which ext4 also implements. Neither of its modes writes file data.
	shutdownRequest                                 = 0x8004587d
	shutdownAfterJournalCommit, shutdownImmediately = 1, 2
)

// loopDisk is a file system on a loop device, whose power a test can cut. Its blocks are in memory.
type loopDisk struct {
	dir, fileSystem string
	blocks          *os.File
}

// newLoopDisk mounts an empty "xfs" or "ext4" until the test ends. The test fails if the machine cannot do that.
func newLoopDisk(t *testing.T, fileSystem string) *loopDisk {
	t.Helper()
	descriptor, err := unix.MemfdCreate("quorate-power-cut", unix.MFD_CLOEXEC)
	must(t, err)
	d := &loopDisk{dir: t.TempDir(), fileSystem: fileSystem, blocks: os.NewFile(uintptr(descriptor), "blocks")}
	t.Cleanup(func() {
		_ = unix.Unmount(d.dir, unix.MNT_DETACH) // the runtime keeps a member's crash.log open
		_ = d.blocks.Close()
	})
	must(t, d.blocks.Truncate(loopDiskBytes))
	if err := errors.Join(d.format(t), d.mount()); err != nil {
		t.Fatalf("cannot mount %s on a loop device, so no power cut is tested. Run make test-power-cuts as root: %v", fileSystem, err)
	}
	return d
}

func (d *loopDisk) format(t *testing.T) error {
	mkfs, err := tryLaunch(t, Command{Path: "mkfs." + d.fileSystem, Args: []string{"-q", fmt.Sprintf("/proc/%d/fd/%d", os.Getpid(), d.blocks.Fd())}})
	if err == nil && mkfs.Wait() != nil {
		return fmt.Errorf("mkfs: %s", mkfs.ErrOut)
	}
	return err
}

// mount uses a new loop device, which has no cached blocks. The kernel frees the device when it is unmounted.
func (d *loopDisk) mount() error {
	control, err := os.Open("/dev/loop-control")
	if err != nil {
		return err
	}
	defer func() { _ = control.Close() }()
	for {
		number, err := unix.IoctlRetInt(int(control.Fd()), unix.LOOP_CTL_GET_FREE)
		if err != nil {
			return err
		}
		device, err := os.OpenFile(fmt.Sprint("/dev/loop", number), os.O_RDWR, 0)
		if err == nil {
			err = unix.IoctlLoopConfigure(int(device.Fd()), &unix.LoopConfig{Fd: uint32(d.blocks.Fd()), Info: unix.LoopInfo64{Flags: unix.LO_FLAGS_AUTOCLEAR}})
		}
		if errors.Is(err, unix.EBUSY) || errors.Is(err, unix.ENXIO) { // another test has taken the device, or is freeing it
			_ = device.Close()
			continue
		}
		if err != nil {
			_ = device.Close()
			return err
		}
		return errors.Join(unix.Mount(device.Name(), d.dir, d.fileSystem, 0, ""), device.Close())
	}
}

// sync makes all files durable.
func (d *loopDisk) sync(t *testing.T) {
	t.Helper()
	dir, err := os.Open(d.dir)
	must(t, err)
	must(t, errors.Join(unix.Syncfs(int(dir.Fd())), dir.Close()))
}

// cutPower makes the file system at dir drop all that is not synced. With commitJournal it keeps the names of all files, as
// it does if its periodic commit comes just before the cut.
func cutPower(dir string, commitJournal bool) error {
	control, err := os.Create(filepath.Join(dir, controlFile))
	if err != nil {
		return err
	}
	defer func() { _ = control.Close() }() // only after the cut, because closing can write the data
	if _, err := control.WriteString(controlFile); err != nil {
		return err
	}
	mode := shutdownImmediately
	if commitJournal {
		mode = shutdownAfterJournalCommit
	}
	return unix.IoctlSetPointerInt(int(control.Fd()), shutdownRequest, mode)
}

// restorePower mounts the disk again after cutPower, and checks that the control file has lost its content.
func (d *loopDisk) restorePower(t *testing.T) {
	t.Helper()
	waitFor(t, "the killed process to release the disk", func() bool { return unix.Unmount(d.dir, 0) == nil })
	must(t, d.mount())
	path := filepath.Join(d.dir, controlFile)
	content, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return
	}
	must(t, errors.Join(err, os.Remove(path)))
	if string(content) == controlFile {
		t.Fatal("a file that was never synced has survived the power cut")
	}
}
