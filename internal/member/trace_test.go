package member

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"unsafe"
)

// The tracer uses ptrace to kill a process just before its n-th file change, whether the agent, etcd or bbolt makes
// it. The tracer is a separate process, because it waits for all of its children.

const traceEnv = "MEMBER_TEST_TRACE"

// killSpec describes when to kill a traced run of this test binary.
type killSpec struct {
	Env          string
	Dir          string // only changes under this directory count
	ChangeNumber int    // kill before the change with this number
	ChangePrefix string // or before the first change whose description has this prefix
}

const (
	exitKilled      = 40 // the tracer killed the process
	exitTraceFailed = 41 // the tracer itself failed
)

// runAndKill runs this binary with an environment variable and kills it before a file change on the pod's volume. It
// returns a description of that change, or "" if the process exited first.
func (p *pod) runAndKill(variable string, spec killSpec) string {
	t := p.t
	t.Helper()
	spec.Env, spec.Dir = variable, p.config.Dir
	tracer := launch(t, os.Args[0], encodeEnv(t, traceEnv, spec))
	err := tracer.Wait()
	switch tracer.Code {
	case exitKilled:
		return strings.TrimSpace(string(tracer.Out))
	case 0:
		return ""
	default:
		t.Fatalf("before change %d%s the process ended with %d: %v\n%s", spec.ChangeNumber, spec.ChangePrefix, tracer.Code, err, tracer.ErrOut)
		return ""
	}
}

// runTracer is the main function of the tracer. If the traced process exits by itself, runTracer returns its exit code.
func runTracer(encoded string) int {
	var spec killSpec
	if err := json.Unmarshal([]byte(encoded), &spec); err != nil {
		return exitTraceFailed
	}
	runtime.LockOSThread() // all ptrace calls must come from the same thread
	cmd := exec.Command(os.Args[0])
	cmd.Env, cmd.Stderr = append(os.Environ(), traceEnv+"=", spec.Env), os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Ptrace: true}
	if err := cmd.Start(); err != nil {
		fmt.Fprintln(os.Stderr, "trace:", err)
		return exitTraceFailed
	}
	tr := tracer{killSpec: spec, pid: cmd.Process.Pid, seenThreads: map[int]bool{}}
	code, err := tr.run()
	if err != nil {
		fmt.Fprintln(os.Stderr, "trace:", err)
		return exitTraceFailed
	}
	return code
}

type tracer struct {
	killSpec
	pid         int
	changes     int
	seenThreads map[int]bool // threads that have stopped at least once
}

const (
	optionSysGood  = 0x1
	optionClone    = 0x8
	optionExitKill = 0x100000
	getSyscallInfo = 0x420e
)

func (tr *tracer) run() (int, error) {
	for first := true; ; first = false {
		var status syscall.WaitStatus
		pid, err := syscall.Wait4(-1, &status, syscall.WALL, nil)
		if err != nil {
			return 0, fmt.Errorf("wait: %w", err)
		}
		if first {
			if err := syscall.PtraceSetOptions(pid, optionSysGood|optionClone|optionExitKill); err != nil {
				return 0, fmt.Errorf("set options: %w", err)
			}
		}
		switch {
		case pid == tr.pid && status.Exited():
			return status.ExitStatus(), nil
		case pid == tr.pid && status.Signaled():
			return exitKilled, nil
		case !status.Stopped():
			continue // a thread has exited
		}
		if status.StopSignal() == syscall.SIGTRAP|0x80 {
			if change := tr.describeChange(pid); change != "" {
				if tr.changes++; tr.changes == tr.ChangeNumber || tr.ChangePrefix != "" && strings.HasPrefix(change, tr.ChangePrefix) {
					fmt.Println(change)
					return exitKilled, syscall.Kill(tr.pid, syscall.SIGKILL)
				}
			}
		}
		if err := syscall.PtraceSyscall(pid, tr.signalToForward(pid, status)); err != nil && !errors.Is(err, syscall.ESRCH) {
			return 0, fmt.Errorf("go on: %w", err)
		}
	}
}

// signalToForward returns the signal to deliver to a stopped thread, or 0 if the tracing caused the stop.
func (tr *tracer) signalToForward(pid int, status syscall.WaitStatus) int {
	seen := tr.seenThreads[pid]
	tr.seenThreads[pid] = true
	switch s := status.StopSignal(); {
	case s&0x7f == syscall.SIGTRAP, s == syscall.SIGSTOP && !seen:
		return 0
	default:
		return int(s)
	}
}

// syscallInfo is the kernel's struct ptrace_syscall_info.
type syscallInfo struct {
	op       uint8
	_        [3]uint8
	arch     uint32
	ip, sp   uint64
	number   uint64
	argument [6]uint64
	_        [64]byte
}

// copyFileRange is the number of the system call copy_file_range, which package syscall does not define.
var copyFileRange = map[string]uint64{"amd64": 326, "arm64": 285}[runtime.GOARCH]

// describeChange describes the file change that a thread is about to make, or returns "" for any other system call.
func (tr *tracer) describeChange(pid int) string {
	var c syscallInfo
	_, _, errno := syscall.RawSyscall6(syscall.SYS_PTRACE, getSyscallInfo, uintptr(pid), unsafe.Sizeof(c), uintptr(unsafe.Pointer(&c)), 0, 0)
	if errno != 0 || c.op != 1 {
		return ""
	}
	var operation, path string
	switch c.number {
	case syscall.SYS_WRITE, syscall.SYS_PWRITE64, syscall.SYS_WRITEV:
		operation, path = "write", tr.descriptorPath(c.argument[0])
	case copyFileRange:
		operation, path = "copy to", tr.descriptorPath(c.argument[2])
	case syscall.SYS_FSYNC, syscall.SYS_FDATASYNC:
		operation, path = "sync", tr.descriptorPath(c.argument[0])
	case syscall.SYS_FTRUNCATE, syscall.SYS_FALLOCATE:
		operation, path = "size", tr.descriptorPath(c.argument[0])
	case syscall.SYS_TRUNCATE:
		operation, path = "size", tr.readString(c.argument[0])
	case syscall.SYS_LINKAT:
		operation, path = "link", tr.readString(c.argument[3])
	case syscall.SYS_RENAMEAT, syscall.SYS_UNLINKAT, syscall.SYS_MKDIRAT:
		operation = map[uint64]string{syscall.SYS_RENAMEAT: "rename", syscall.SYS_UNLINKAT: "remove", syscall.SYS_MKDIRAT: "make"}[c.number]
		path = tr.readString(c.argument[1])
	case syscall.SYS_OPENAT:
		if c.argument[2]&syscall.O_CREAT != 0 {
			operation, path = "create", tr.readString(c.argument[1])
		}
	}
	relative, err := filepath.Rel(tr.Dir, path)
	if operation == "" || err != nil || strings.HasPrefix(relative, "..") {
		return ""
	}
	return operation + " " + relative
}

func (tr *tracer) descriptorPath(descriptor uint64) string {
	path, err := os.Readlink(fmt.Sprintf("/proc/%d/fd/%d", tr.pid, descriptor))
	if err != nil {
		return ""
	}
	return path
}

// readString reads a C string from the memory of the traced process.
func (tr *tracer) readString(address uint64) string {
	f, err := os.Open(fmt.Sprintf("/proc/%d/mem", tr.pid))
	if err != nil {
		return ""
	}
	defer func() { _ = f.Close() }()
	raw := make([]byte, 512)
	n, _ := f.ReadAt(raw, int64(address))
	path, _, _ := bytes.Cut(raw[:n], []byte{0})
	return string(path)
}
