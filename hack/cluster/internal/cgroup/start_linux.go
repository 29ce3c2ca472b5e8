package cgroup

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
)

// Start starts a command in a group, or in the caller's cgroup if group is empty. On version 2 the kernel creates the
// process in the group (Linux 5.7), so that no early child escapes. Version 1 can only move it after the start.
func Start(cmd *exec.Cmd, group string) error {
	if group == "" {
		return cmd.Start()
	}
	trees, err := activeHierarchies()
	if err != nil {
		return err
	}
	if trees[0].v2 {
		return startInCgroupV2(cmd, trees[0].path(group))
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	for _, h := range trees {
		if err := os.WriteFile(filepath.Join(h.path(group), "cgroup.procs"), []byte(strconv.Itoa(cmd.Process.Pid)), 0o644); err != nil {
			_ = cmd.Process.Kill()
			_ = cmd.Wait()
			return fmt.Errorf("join cgroup: %w", err)
		}
	}
	return nil
}

func startInCgroupV2(cmd *exec.Cmd, dir string) error {
	group, err := os.Open(dir)
	if err != nil {
		return fmt.Errorf("join cgroup: %w", err)
	}
	defer group.Close()
	if cmd.SysProcAttr == nil {
		cmd.SysProcAttr = &syscall.SysProcAttr{}
	}
	cmd.SysProcAttr.UseCgroupFD, cmd.SysProcAttr.CgroupFD = true, int(group.Fd())
	return cmd.Start()
}
