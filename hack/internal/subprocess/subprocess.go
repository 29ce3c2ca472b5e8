// Package subprocess runs a command, and ends it with all that it started when the program itself is told to end.
package subprocess

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strconv"
	"syscall"
	"time"
)

// patience is how long what was told to end may take before it is killed.
const patience = 10 * time.Second

// Interrupted is the error of a run that a signal ended.
type Interrupted struct{ Signal syscall.Signal }

func (i Interrupted) Error() string { return "interrupted: " + i.Signal.String() }

// ExitCode is what a shell would tell of a program that the signal ended.
func (i Interrupted) ExitCode() int { return 128 + int(i.Signal) }

// Run starts the command and waits for its end. It ends it when the context ends.
func Run(ctx context.Context, command *exec.Cmd) error {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP)
	defer signal.Stop(signals)
	command.WaitDelay = 5 * time.Second
	if err := command.Start(); err != nil {
		return err
	}
	var err error
	ended := make(chan struct{})
	go func() { err = command.Wait(); close(ended) }()
	select {
	case <-ended:
		if errors.Is(err, exec.ErrWaitDelay) {
			return nil // it ended well, and something that it has started holds its output open
		}
		return err
	case <-ctx.Done():
		end(descendants(command.Process.Pid))
		<-ended
		return ctx.Err()
	case s := <-signals:
		end(descendants(command.Process.Pid))
		<-ended
		return Interrupted{s.(syscall.Signal)}
	}
}

// end asks the processes to end, and kills those that do not.
func end(pids []int) {
	for _, pid := range pids {
		_ = syscall.Kill(pid, syscall.SIGTERM) // it may have ended by now
	}
	for deadline := time.Now().Add(patience); time.Now().Before(deadline); time.Sleep(50 * time.Millisecond) {
		if !anyRuns(pids) {
			return
		}
	}
	for _, pid := range pids {
		_ = syscall.Kill(pid, syscall.SIGKILL)
	}
}

func anyRuns(pids []int) bool {
	for _, pid := range pids {
		if s, err := readStat(pid); err == nil && s.state != 'Z' {
			return true
		}
	}
	return false
}

// descendants are the process and all below it, but for those that began a session of their own: these are meant to stay,
// as the local Kubernetes is.
func descendants(root int) []int {
	below := map[int][]int{}
	top, err := readStat(root)
	if err != nil {
		return nil // it has ended
	}
	entries, _ := filepath.Glob("/proc/[0-9]*")
	for _, entry := range entries {
		pid, _ := strconv.Atoi(filepath.Base(entry))
		if s, err := readStat(pid); err == nil && s.session == top.session {
			below[s.parent] = append(below[s.parent], pid)
		}
	}
	all := []int{root}
	for i := 0; i < len(all); i++ {
		all = append(all, below[all[i]]...)
	}
	return all
}

// stat is what /proc tells of a process.
type stat struct {
	state                  rune
	parent, group, session int
}

func readStat(pid int) (stat, error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return stat{}, err
	}
	var s stat
	afterName := text[bytes.LastIndexByte(text, ')')+1:]
	_, err = fmt.Sscanf(string(afterName), " %c %d %d %d", &s.state, &s.parent, &s.group, &s.session)
	return s, err
}
