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

// The disk and memory requirements of the local Kubernetes with Quorate, measured and rounded up. The first build uses
// most of its disk space for Go's caches.
const (
	gibibyte            = 1 << 30
	minDiskBytesToBuild = 10 * gibibyte
	minDiskBytesToRun   = 2 * gibibyte
	minMemoryBytes      = 3.5 * gibibyte
)

// CheckResources returns an error if the host has too little memory or disk space to build the cluster in stateDir or,
// if it is already built, to run it.
func CheckResources(stateDir string) error {
	if err := checkMemory("/proc/meminfo"); err != nil {
		return err
	}
	if _, err := os.Stat(filepath.Join(stateDir, "bin", "kubernetes")); err == nil {
		return checkDisk(minDiskBytesToRun, stateDir)
	}
	caches, err := goCaches()
	if err != nil {
		return err
	}
	return checkDisk(minDiskBytesToBuild, append(caches, stateDir)...)
}

func goCaches() ([]string, error) {
	out, err := exec.Command("go", "env", "GOCACHE", "GOMODCACHE").Output()
	if err != nil {
		return nil, fmt.Errorf("ask go for its caches: %w", err)
	}
	return strings.Split(strings.TrimSuffix(string(out), "\n"), "\n"), nil
}

func checkDisk(minBytes uint64, dirs ...string) error {
	for _, dir := range dirs {
		free, err := freeBytes(dir)
		if err != nil {
			return err
		}
		if free < minBytes {
			return fmt.Errorf("the disk of %s has %.1f GiB free, and this takes %d GiB. Free some, or put Go's caches on "+
				"another disk with GOCACHE and GOMODCACHE", dir, float64(free)/gibibyte, minBytes/gibibyte)
		}
	}
	return nil
}

// freeBytes returns the free space on the filesystem of dir, or of its nearest existing parent.
func freeBytes(dir string) (uint64, error) {
	var s syscall.Statfs_t
	err := syscall.Statfs(dir, &s)
	if errors.Is(err, fs.ErrNotExist) && dir != filepath.Dir(dir) {
		return freeBytes(filepath.Dir(dir))
	}
	if err != nil {
		return 0, fmt.Errorf("ask how much of the disk of %s is free: %w", dir, err)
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
		if _, err := fmt.Sscanf(lines.Text(), "MemTotal: %f kB", &kibibytes); err == nil && kibibytes*1024 < minMemoryBytes {
			return fmt.Errorf("this machine has %.1f GiB of memory, and the local Kubernetes takes %.1f GiB. With Quorate "+
				"on another cluster: make demo CLUSTER=current", kibibytes*1024/gibibyte, float64(minMemoryBytes)/gibibyte)
		}
	}
	return nil
}
