package cgroup

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// Create creates a cgroup, such as "a/b/c", and its parents in every hierarchy.
func Create(group string) error {
	trees, err := activeHierarchies()
	if err != nil {
		return err
	}
	for _, h := range trees {
		if err := h.createGroup(group); err != nil {
			return fmt.Errorf("make cgroup %s: %w", h.path(group), err)
		}
	}
	return nil
}

func (h hierarchy) createGroup(group string) error {
	parent := h.root
	for _, part := range strings.Split(group, "/") {
		if h.v2 {
			if err := enableControllers(parent); err != nil {
				return err
			}
		}
		child := filepath.Join(parent, part)
		if err := os.MkdirAll(child, 0o755); err != nil {
			return err
		}
		if h.hasController("cpuset") {
			if err := copyFromParent(parent, child, "cpuset.cpus", "cpuset.mems"); err != nil {
				return err
			}
		}
		parent = child
	}
	return nil
}

// copyFromParent copies control files that are empty in a new version 1 cgroup, and must be set before the cgroup can
// be used.
func copyFromParent(parent, child string, files ...string) error {
	for _, f := range files {
		text, err := os.ReadFile(filepath.Join(parent, f))
		if err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(child, f), text, 0o644); err != nil {
			return err
		}
	}
	return nil
}

// Remove removes a cgroup and its descendants. They must contain no processes.
func Remove(group string) error {
	trees, err := mountedHierarchies()
	if err != nil {
		return err
	}
	var errs []error
	for _, h := range trees {
		errs = append(errs, removeTree(h.path(group)))
	}
	return errors.Join(errs...)
}

func removeTree(dir string) error {
	children, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	for _, c := range children {
		if c.IsDir() {
			if err := removeTree(filepath.Join(dir, c.Name())); err != nil {
				return err
			}
		}
	}
	if err := os.Remove(dir); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("remove cgroup: %w", err)
	}
	return nil
}
