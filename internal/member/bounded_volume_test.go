package member

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/member/volume"
	"github.com/quorate/quorate/test/tier"
)

// mountEnv makes the test binary mount a tmpfs on the directory in this variable, and wait until it is killed.
const mountEnv = "MEMBER_TEST_MOUNT"

// boundedVolumeBytes is 1Gi less a tenth, for the overhead of a file system on a disk.
const boundedVolumeBytes = 920 << 20

func runMount(dir string) int {
	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, fmt.Sprint("size=", boundedVolumeBytes)); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	time.Sleep(time.Hour)
	return 0
}

// newBoundedVolume returns a file system that really fills up. It is mounted in the user namespace of a child process,
// so it needs no root and cannot outlive the test.
func newBoundedVolume(t *testing.T) string {
	t.Helper()
	mountPoint := t.TempDir()
	holder, err := tryLaunch(t, Command{Path: os.Args[0], Env: []string{mountEnv + "=" + mountPoint}, Unshare: true})
	if err != nil {
		tier.Lacks(t, "this machine allows no user namespaces: %v", err)
	}
	exited := make(chan error, 1)
	go func() { exited <- holder.Wait() }()
	dir := fmt.Sprintf("/proc/%d/root%s", holder.Pid, mountPoint)
	waitFor(t, "the mount", func() bool {
		if len(exited) > 0 {
			tier.Lacks(t, "this machine allows no mounts in user namespaces: %s", holder.ErrOut)
		}
		space, _ := volume.ReadSpace(dir)
		return space.Size == boundedVolumeBytes
	})
	return dir
}

// fillVolume leaves the given space on a bounded volume, as another user of a shared disk might.
func (p *pod) fillVolume(available int64) (release func()) {
	p.t.Helper()
	space, err := volume.ReadSpace(p.config.Dir)
	must(p.t, err)
	f, err := os.CreateTemp(p.config.Dir, "filler")
	must(p.t, err)
	must(p.t, errors.Join(syscall.Fallocate(int(f.Fd()), 0, 0, space.Available-available), f.Close()))
	return func() { must(p.t, os.Remove(f.Name())) }
}

// awaitShortWAL waits until the WAL has two segments and the preallocated one.
func (p *pod) awaitShortWAL() {
	p.t.Helper()
	waitFor(p.t, "the purge of the WAL of "+string(p.config.Name), func() bool {
		files, _ := filepath.Glob(filepath.Join(volume.Layout(p.config.Dir).WALDir(), "*"))
		return len(files) <= 3
	})
}
