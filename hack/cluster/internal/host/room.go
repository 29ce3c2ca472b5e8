package host

import (
	"bufio"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
)

// What the local Kubernetes takes with Quorate on it, measured and rounded up. A first build writes most of it into Go's caches.
const (
	gibibyte    = 1 << 30
	roomToBuild = 10 * gibibyte
	roomToRun   = 2 * gibibyte
	memory      = 3.5 * gibibyte
)

// CheckRoom says whether disk and memory suffice to build the cluster of that state folder, or to run it where it is built.
func CheckRoom(state string) error {
	if err := checkMemory("/proc/meminfo"); err != nil {
		return err
	}
	if _, err := os.Stat(filepath.Join(state, "bin", "kubernetes")); err == nil {
		return checkDisk(roomToRun, state)
	}
	caches, err := goCaches()
	if err != nil {
		return err
	}
	return checkDisk(roomToBuild, append(caches, state)...)
}

func goCaches() ([]string, error) {
	out, err := exec.Command("go", "env", "GOCACHE", "GOMODCACHE").Output()
	if err != nil {
		return nil, fmt.Errorf("ask go for its caches: %w", err)
	}
	return strings.Split(strings.TrimSuffix(string(out), "\n"), "\n"), nil
}

func checkDisk(need uint64, folders ...string) error {
	for _, folder := range folders {
		free, err := freeBytes(folder)
		if err != nil {
			return err
		}
		if free < need {
			return fmt.Errorf("the disk of %s has %.1f GiB free, and this takes %d GiB. Free some, or put Go's caches on "+
				"another disk with GOCACHE and GOMODCACHE", folder, float64(free)/gibibyte, need/gibibyte)
		}
	}
	return nil
}

// freeBytes looks at the nearest folder above that exists.
func freeBytes(folder string) (uint64, error) {
	var s syscall.Statfs_t
	err := syscall.Statfs(folder, &s)
	if errors.Is(err, fs.ErrNotExist) && folder != filepath.Dir(folder) {
		return freeBytes(filepath.Dir(folder))
	}
	if err != nil {
		return 0, fmt.Errorf("ask how much of the disk of %s is free: %w", folder, err)
	}
	return s.Bavail * uint64(s.Bsize), nil
}

func checkMemory(meminfo string) error {
	file, err := os.Open(meminfo)
	if err != nil {
		return err
	}
	defer file.Close()
	for lines := bufio.NewScanner(file); lines.Scan(); {
		var kibibytes float64
		if _, err := fmt.Sscanf(lines.Text(), "MemTotal: %f kB", &kibibytes); err == nil && kibibytes*1024 < memory {
			return fmt.Errorf("this machine has %.1f GiB of memory, and the local Kubernetes takes %.1f GiB. With Quorate "+
				"on another cluster: make demo CLUSTER=current", kibibytes*1024/gibibyte, float64(memory)/gibibyte)
		}
	}
	return nil
}
