package daemon

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/quorate/quorate/hack/cluster/internal/cgroup"
)

// Spec describes a daemon to start.
type Spec struct {
	Name string
	Argv []string
	Env  []string
	// Netns is the file of the network namespace to run in; empty means the host's.
	Netns string
	// Log is the file to which stdout and stderr are appended.
	Log string
	// Files become descriptors 3 and up.
	Files []*os.File
	// Cgroup is the existing cgroup to run in; empty means the caller's.
	Cgroup string
}

// Set is a group of daemons whose records are stored in one directory.
type Set struct{ Dir string }

// gcPercentEnv saves CPU time at the cost of a few hundred megabytes. One garbage collection of the API server takes
// 0.3 s of a core, and delays every etcd on the host.
const gcPercentEnv = "GOGC=400"

// Start starts the daemon unless it is already running.
func (s Set) Start(spec Spec) error {
	if s.IsRunning(spec.Name) {
		return nil
	}
	log, err := os.OpenFile(spec.Log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return fmt.Errorf("open log of %s: %w", spec.Name, err)
	}
	defer log.Close()
	argv := spec.Argv
	if spec.Netns != "" {
		argv = append([]string{"nsenter", "--net=" + spec.Netns, "--"}, argv...)
	}
	cmd := exec.Command(argv[0], argv[1:]...)
	cmd.Stdout, cmd.Stderr, cmd.ExtraFiles, cmd.Dir = log, log, spec.Files, "/"
	cmd.Env = append(append(os.Environ(), gcPercentEnv), spec.Env...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if err := cgroup.Start(cmd, spec.Cgroup); err != nil {
		return fmt.Errorf("start %s: %w", spec.Name, err)
	}
	go func() { _ = cmd.Wait() }()
	return s.saveRecord(spec.Name, cmd.Process.Pid)
}

// IsRunning reports whether the named daemon is running.
func (s Set) IsRunning(name string) bool {
	r, err := s.loadRecord(name)
	return err == nil && r.isRunning()
}

// Names lists the daemons that have a record, whether or not they are running.
func (s Set) Names() []string {
	names, _ := filepath.Glob(filepath.Join(s.Dir, "*.json"))
	for i := range names {
		names[i] = strings.TrimSuffix(filepath.Base(names[i]), ".json")
	}
	return names
}

// Stop sends SIGTERM to the daemon, kills it after gracePeriod, and deletes its record. A zero gracePeriod kills it
// immediately.
func (s Set) Stop(ctx context.Context, name string, gracePeriod time.Duration) error {
	r, err := s.loadRecord(name)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	if gracePeriod > 0 {
		r.signal(syscall.SIGTERM)
		r.waitForExit(ctx, gracePeriod)
	}
	r.signal(syscall.SIGKILL)
	if !r.waitForExit(ctx, 10*time.Second) {
		return fmt.Errorf("%s (pid %d) does not end", name, r.PID)
	}
	return os.Remove(s.recordPath(name))
}
