package member

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/rpc"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"testing"
)

// Between fork and exec, a child holds all open files of its parent. That includes the lock of a WAL that another test
// has just closed, whose reopening then fails with "file already locked". Therefore a helper process without open
// files starts all other processes.

const starterEnv = "MEMBER_TEST_STARTER"

// starter is the RPC service that the helper process serves on its standard input and output.
type starter struct {
	mu      sync.Mutex
	running map[int]*exec.Cmd
}

// Command is a process to start, and Outcome is its result. Both are exported for net/rpc.
type (
	Command struct {
		Path    string
		Args    []string
		Env     []string
		Unshare bool // run in new user and mount namespaces
	}
	Outcome struct {
		Code        int // -1 if a signal killed the process
		Out, ErrOut []byte
	}
)

func (s *starter) Start(command Command, pid *int) error {
	cmd := exec.Command(command.Path, command.Args...)
	cmd.Env, cmd.Stdout, cmd.Stderr = command.Env, &bytes.Buffer{}, &bytes.Buffer{}
	if command.Unshare {
		cmd.SysProcAttr = &syscall.SysProcAttr{
			Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNS,
			UidMappings: []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}},
			GidMappings: []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}},
		}
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.running[cmd.Process.Pid], *pid = cmd, cmd.Process.Pid
	return nil
}

func (s *starter) Wait(pid int, outcome *Outcome) error {
	s.mu.Lock()
	cmd := s.running[pid]
	s.mu.Unlock()
	if cmd == nil {
		return fmt.Errorf("process %d was not started here", pid)
	}
	_ = cmd.Wait() // the exit code reports a failure
	*outcome = Outcome{cmd.ProcessState.ExitCode(), cmd.Stdout.(*bytes.Buffer).Bytes(), cmd.Stderr.(*bytes.Buffer).Bytes()}
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.running, pid)
	return nil
}

// Read reads the next RPC call. At the end of the input the test process has exited, so Read kills the remaining children.
func (s *starter) Read(b []byte) (int, error) {
	n, err := os.Stdin.Read(b)
	if err != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		for _, cmd := range s.running {
			_ = cmd.Process.Kill()
		}
	}
	return n, err
}

type pipe struct {
	io.Reader
	io.WriteCloser
}

func runStarter() int {
	s, server := &starter{running: map[int]*exec.Cmd{}}, rpc.NewServer()
	if err := server.RegisterName("starter", s); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	server.ServeConn(pipe{s, os.Stdout})
	return 0
}

// starterClient is the RPC connection to the helper process.
var starterClient *rpc.Client

// startStarter starts the helper process and returns a function that stops it.
func startStarter() (stop func() error, err error) {
	cmd := exec.Command(os.Args[0])
	cmd.Env, cmd.Stderr = append(os.Environ(), starterEnv+"=1"), os.Stderr
	in, err := cmd.StdinPipe()
	out, outErr := cmd.StdoutPipe()
	if err := errors.Join(err, outErr); err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	starterClient = rpc.NewClient(pipe{out, in})
	return func() error { return errors.Join(starterClient.Close(), cmd.Wait()) }, nil
}

// process is a child process of a test.
type process struct {
	*os.Process
	Outcome
	once sync.Once
	err  error
}

// launch runs a test binary with variables added to the environment.
func launch(t *testing.T, binary string, variables ...string) *process {
	t.Helper()
	p, err := tryLaunch(t, Command{Path: binary, Env: append(os.Environ(), variables...)})
	must(t, err)
	return p
}

func tryLaunch(t *testing.T, command Command) (*process, error) {
	t.Helper()
	var pid int
	if err := starterClient.Call("starter.Start", command, &pid); err != nil {
		return nil, err
	}
	osProcess, err := os.FindProcess(pid)
	must(t, err)
	p := &process{Process: osProcess}
	t.Cleanup(func() {
		_ = p.Kill()
		_ = p.Wait()
	})
	return p, nil
}

// encodeEnv returns NAME=JSON, an environment variable for launch.
func encodeEnv(t *testing.T, variable string, value any) string {
	t.Helper()
	encoded, err := json.Marshal(value)
	must(t, err)
	return variable + "=" + string(encoded)
}

// exitCode is the error of a process that exited with a non-zero code.
type exitCode int

func (c exitCode) Error() string { return fmt.Sprintf("exit code %d", int(c)) }

// terminate sends SIGTERM, as the kubelet does, and requires exit code 0.
func (p *process) terminate(t *testing.T) {
	t.Helper()
	must(t, p.Signal(syscall.SIGTERM))
	must(t, p.Wait())
}

// freeze sends SIGSTOP and waits until it has reached every thread. On a busy machine, some go on for milliseconds.
func (p *process) freeze(t *testing.T) {
	t.Helper()
	must(t, p.Signal(syscall.SIGSTOP))

	mayRun := func(statusFile string) bool {
		status, err := os.ReadFile(statusFile)
		return err != nil || !bytes.Contains(status, []byte("T (stopped)"))
	}
	waitFor(t, "the process to freeze", func() bool {
		threads, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/status", p.Pid))
		must(t, err)
		return len(threads) > 0 && !slices.ContainsFunc(threads, mayRun)
	})
}

// kill sends SIGKILL and waits for the process to exit.
func (p *process) kill(t *testing.T) {
	t.Helper()
	must(t, p.Kill())
	_ = p.Wait() // a killed process always returns an error
}

// Wait waits for the process to exit and then sets its Outcome.
func (p *process) Wait() error {
	p.once.Do(func() {
		if p.err = starterClient.Call("starter.Wait", p.Pid, &p.Outcome); p.err == nil && p.Code != 0 {
			p.err = exitCode(p.Code)
		}
	})
	return p.err
}
