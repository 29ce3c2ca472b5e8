package cgroup

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"time"
)

// Freeze suspends every process in a cgroup and its descendants, until Kill.
func Freeze(group string) error {
	trees, err := activeHierarchies()
	for _, h := range trees {
		setFrozen(h, group, true)
	}
	return err
}

// Kill kills every process in a cgroup and its descendants, and returns when they are empty. To simulate a power
// failure it freezes the cgroup first, so that no process can react to the death of another.
func Kill(ctx context.Context, group string) error {
	trees, err := activeHierarchies()
	if err != nil {
		return err
	}
	for _, h := range trees {
		setFrozen(h, group, true)
	}
	defer func() {
		for _, h := range trees {
			setFrozen(h, group, false)
		}
	}()
	deadline := time.Now().Add(20 * time.Second)
	for {
		remaining := 0
		for _, h := range trees {
			remaining += killProcesses(h, group)
		}
		if remaining == 0 {
			return nil
		}
		for _, h := range trees {
			setFrozen(h, group, false) // a frozen version 1 process dies only when thawed
		}
		if time.Now().After(deadline) || ctx.Err() != nil {
			return fmt.Errorf("%d processes of %s do not end", remaining, group)
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// setFrozen freezes or thaws a cgroup. It ignores errors, because the cgroup may not exist.
func setFrozen(h hierarchy, group string, frozen bool) {
	file, text := filepath.Join(h.path(group), "freezer.state"), "THAWED"
	if frozen {
		text = "FROZEN"
	}
	if h.v2 {
		file, text = filepath.Join(h.path(group), "cgroup.freeze"), "0"
		if frozen {
			text = "1"
		}
	}
	if h.v2 || h.hasController("freezer") {
		_ = os.WriteFile(file, []byte(text), 0o644)
	}
}

// killProcesses sends SIGKILL to the processes that are in the cgroup now, and returns their number.
func killProcesses(h hierarchy, group string) int {
	pids := h.readIDs(group, "cgroup.procs")
	for _, pid := range pids {
		_ = syscall.Kill(pid, syscall.SIGKILL)
	}
	return len(pids)
}
