package cgroup

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// subtreeControl lists the controllers that a version 2 group enables for its children.
const subtreeControl = "cgroup.subtree_control"

// kubeletControllers are required by the kubelet in its cgroup root, if the kernel has them.
var kubeletControllers = []string{"cpu", "cpuset", "hugetlb", "memory", "pids"}

// enableControllers enables the kubelet's controllers for the children of a version 2 group.
func enableControllers(dir string) error {
	available, err := os.ReadFile(filepath.Join(dir, "cgroup.controllers"))
	if err != nil {
		return err
	}
	var changes []string
	for _, name := range strings.Fields(string(available)) {
		if slices.Contains(kubeletControllers, name) {
			changes = append(changes, "+"+name)
		}
	}
	return os.WriteFile(filepath.Join(dir, subtreeControl), []byte(strings.Join(changes, " ")), 0o644)
}

// SaveControllers records in a file which controllers the version 2 root enables, unless the file exists. It does nothing on version 1.
func SaveControllers(file string) error { return saveControllers(mountpoint, file) }

func saveControllers(root, file string) error {
	if _, err := os.Stat(file); err == nil {
		return nil
	}
	enabled, err := os.ReadFile(filepath.Join(root, subtreeControl))
	if err != nil {
		return ignoreNotExist(err)
	}
	return os.WriteFile(file, enabled, 0o644)
}

// RestoreControllers disables the controllers that Create or runc has enabled in the root since SaveControllers. A
// controller stays enabled while another cgroup enables it for its children, because the kernel returns EBUSY.
func RestoreControllers(file string) error { return restoreControllers(mountpoint, file) }

func restoreControllers(root, file string) error {
	saved, err := os.ReadFile(file)
	if err != nil {
		return ignoreNotExist(err)
	}
	controlFile := filepath.Join(root, subtreeControl)
	enabled, err := os.ReadFile(controlFile)
	if err != nil {
		return ignoreNotExist(err)
	}
	for _, name := range strings.Fields(string(enabled)) {
		if slices.Contains(strings.Fields(string(saved)), name) {
			continue
		}
		if err := os.WriteFile(controlFile, []byte("-"+name), 0o644); err != nil && !errors.Is(err, syscall.EBUSY) {
			return fmt.Errorf("disable cgroup controller %s: %w", name, err)
		}
	}
	return nil
}

func ignoreNotExist(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
