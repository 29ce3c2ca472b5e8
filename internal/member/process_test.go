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
	"sync"
	"syscall"
	"testing"
)

// Until a forked process has become another program it holds all that was open here, and
// with it the lock of any log that another test has just closed and opens again: "file
// already locked". So all processes are started by one that has no files open.

const starterVariable = "MEMBER_TEST_STARTER"

// starter is what that process serves on its standard input and output.
type starter struct {
	mu      sync.Mutex
	running map[int]*exec.Cmd
}

// Program is what to run, and Outcome what came of it.
type (
	Program struct {
		Path string
		Env  []string
	}
	Outcome struct {
		Code        int // -1: a signal ended it
		Out, ErrOut []byte
	}
)

func (s *starter) Start(what Program, pid *int) error {
	cmd := exec.Command(what.Path)
	cmd.Env, cmd.Stdout, cmd.Stderr = what.Env, &bytes.Buffer{}, &bytes.Buffer{}
	if err := cmd.Start(); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.running[cmd.Process.Pid], *pid = cmd, cmd.Process.Pid
	return nil
}

func (s *starter) Wait(pid int, came *Outcome) error {
	s.mu.Lock()
	cmd := s.running[pid]
	s.mu.Unlock()
	if cmd == nil {
		return fmt.Errorf("process %d was not started here", pid)
	}
	_ = cmd.Wait() // the code tells
	*came = Outcome{cmd.ProcessState.ExitCode(), cmd.Stdout.(*bytes.Buffer).Bytes(), cmd.Stderr.(*bytes.Buffer).Bytes()}
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.running, pid)
	return nil
}

// Read reads the next call. Once there is none any more the tests have ended, however they did.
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

// calling is the way to the starter.
var calling *rpc.Client

// startStarter returns what ends it.
func startStarter() (end func() error, err error) {
	cmd := exec.Command(os.Args[0])
	cmd.Env, cmd.Stderr = append(os.Environ(), starterVariable+"=1"), os.Stderr
	in, err := cmd.StdinPipe()
	out, outErr := cmd.StdoutPipe()
	if err := errors.Join(err, outErr); err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	calling = rpc.NewClient(pipe{out, in})
	return func() error { return errors.Join(calling.Close(), cmd.Wait()) }, nil
}

// process is one that a test runs.
type process struct {
	*os.Process
	Outcome
	once sync.Once
	err  error
}

// launch runs a test binary with variables added to the environment.
func launch(t *testing.T, binary string, variables ...string) *process {
	t.Helper()
	var pid int
	must(t, calling.Call("starter.Start", Program{binary, append(os.Environ(), variables...)}, &pid))
	found, err := os.FindProcess(pid)
	must(t, err)
	p := &process{Process: found}
	t.Cleanup(func() {
		_ = p.Kill()
		_ = p.Wait()
	})
	return p
}

// encode makes a variable of the environment for launch.
func encode(t *testing.T, variable string, value any) string {
	t.Helper()
	encoded, err := json.Marshal(value)
	must(t, err)
	return variable + "=" + string(encoded)
}

// exitCode is the error of a process that did not end well.
type exitCode int

func (c exitCode) Error() string { return fmt.Sprintf("exit code %d", int(c)) }

// terminate ends the process as the kubelet does. It has to end well.
func (p *process) terminate(t *testing.T) {
	t.Helper()
	must(t, p.Signal(syscall.SIGTERM))
	must(t, p.Wait())
}

// kill ends the process at once.
func (p *process) kill(t *testing.T) {
	t.Helper()
	must(t, p.Kill())
	_ = p.Wait() // it was killed
}

// Wait returns once the process has ended. What it said is known from then on.
func (p *process) Wait() error {
	p.once.Do(func() {
		if p.err = calling.Call("starter.Wait", p.Pid, &p.Outcome); p.err == nil && p.Code != 0 {
			p.err = exitCode(p.Code)
		}
	})
	return p.err
}
