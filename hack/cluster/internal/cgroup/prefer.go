package cgroup

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
)

// Prefer lets a group weigh so many times as much as a process beside it when there is too little processor time.
func Prefer(group string, times int) error {
	all, err := hierarchies()
	if err != nil {
		return err
	}
	for _, h := range all {
		file, usual := "cpu.shares", 1024
		if h.v2 {
			file, usual = "cpu.weight", 100
		}
		if !h.v2 && !h.has("cpu") {
			continue
		}
		if err := os.WriteFile(filepath.Join(h.path(group), file), []byte(strconv.Itoa(times*usual)), 0o644); err != nil {
			return fmt.Errorf("prefer cgroup %s: %w", h.path(group), err)
		}
	}
	return nil
}
