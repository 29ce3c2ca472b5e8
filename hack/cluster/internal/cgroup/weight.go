package cgroup

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
)

// SetCPUWeight sets a cgroup's CPU weight to factor times the default, which is the weight of one sibling process. The
// weight matters only under CPU contention.
func SetCPUWeight(group string, factor int) error {
	trees, err := activeHierarchies()
	if err != nil {
		return err
	}
	for _, h := range trees {
		file, defaultWeight := "cpu.shares", 1024
		if h.v2 {
			file, defaultWeight = "cpu.weight", 100
		}
		if !h.v2 && !h.hasController("cpu") {
			continue
		}
		if err := os.WriteFile(filepath.Join(h.path(group), file), []byte(strconv.Itoa(factor*defaultWeight)), 0o644); err != nil {
			return fmt.Errorf("prefer cgroup %s: %w", h.path(group), err)
		}
	}
	return nil
}
