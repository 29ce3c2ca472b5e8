package member

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"syscall"
	"testing"
	"unsafe"

	"github.com/quorate/quorate/internal/member/server"
)

// The tracer uses ptrace to kill a process just before its n-th file change, whether the agent, etcd or bbolt makes
// it. The tracer is a separate process, because it waits for all of its children.

const traceEnv = "MEMBER_TEST_TRACE"

// killSpec describes when to kill a traced process.
type killSpec struct {
	Env          string
	Command      []string // the default is this test binary
	Dir          string   // only changes under this directory count
	Pattern      string   // only changes whose description matches this regular expression count
	ChangeNumber int      // kill before the change with this number
	ChangePrefix string   // or before the first change whose description has this prefix; a final $ matches its end
	// PowerCut also cuts the power of the disk at Dir, at the latest when the process ends. Only syncs, renames and links then
	// count as changes. Each counts again when it returns, with afterPrefix.
	PowerCut bool

	disk *loopDisk // set with PowerCut
}

const afterPrefix = "after "

// configure puts a member's volume on the disk whose power is cut, if there is one.
func (s killSpec) configure(c *server.Config) {
	if s.PowerCut {
		c.Dir = s.disk.dir
	}
}

// atChange returns the same kind of kill at another change.
func (s killSpec) atChange(n int) killSpec {
	s.ChangeNumber, s.ChangePrefix = n, ""
	return s
}

const (
	exitKilled      = 40 // the tracer killed the process
	exitTraceFailed = 41 // the tracer itself failed
)

// runAndKill runs this binary with an environment variable and kills it before a file change on the pod's volume. It
// returns a description of that change, or "" if the process exited first.
func (p *pod) runAndKill(variable string, spec killSpec) string {
	p.t.Helper()
	spec.Env, spec.Dir = variable, p.config.Dir
	return spec.awaitKill(p.t, spec.launchTracer(p.t))
}

// launchTracer starts the traced process. SIGTERM makes the tracer kill it at once.
func (s killSpec) launchTracer(t *testing.T) *process {
	t.Helper()
	if s.PowerCut {
		s.Dir = s.disk.dir
		s.disk.sync(t) // the files that the test has prepared must survive
	}
	return launch(t, os.Args[0], encodeEnv(t, traceEnv, s))
}

// awaitKill returns the description of the change at which the tracer killed the process, or "" if it was not reached.
// After a power cut, it mounts the disk again.
func (s killSpec) awaitKill(t *testing.T, tracer *process) string {
	t.Helper()
	if err := tracer.Wait(); err != nil && tracer.Code != exitKilled {
		t.Fatalf("before change %d%s the process ended with %d: %v\n%s", s.ChangeNumber, s.ChangePrefix, tracer.Code, err, tracer.ErrOut)
	}
	change := strings.TrimSpace(string(tracer.Out))
	if s.PowerCut {
		t.Logf("power cut: %s", cmp.Or(change, "at the end"))
		s.disk.restorePower(t)
	}
	return change
}

// runTracer is the main function of the tracer. If the traced process exits by itself, runTracer returns its exit code.
func runTracer(encoded string) int {
	var spec killSpec
	if err := json.Unmarshal([]byte(encoded), &spec); err != nil {
		return exitTraceFailed
	}
	runtime.LockOSThread() // all ptrace calls must come from the same thread
	cmd := exec.Command(os.Args[0])
	if spec.Command != nil {
		cmd = exec.Command(spec.Command[0], spec.Command[1:]...)
	}
	cmd.Env, cmd.Stderr = append(os.Environ(), traceEnv+"=", spec.Env), os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Ptrace: true}
	terminated := make(chan os.Signal, 1)
	signal.Notify(terminated, syscall.SIGTERM)
	if err := cmd.Start(); err != nil {
		fmt.Fprintln(os.Stderr, "trace:", err)
		return exitTraceFailed
	}
	tr := &tracer{killSpec: spec, pid: cmd.Process.Pid, pattern: regexp.MustCompile(spec.Pattern), seenThreads: map[int]bool{}, entered: map[int]string{}}
	go func() {
		<-terminated
		_ = tr.kill("") // the next call of cutPowerOnce returns its error
	}()
	code, err := tr.run()
	if err == nil {
		err = tr.cutPowerOnce("")
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "trace:", err)
		return exitTraceFailed
	}
	return code
}

type tracer struct {
	killSpec
	pid         int
	pattern     *regexp.Regexp
	changes     int
	seenThreads map[int]bool   // threads that have stopped at least once
	entered     map[int]string // the change that each thread is making
	cut         sync.Once
	cutErr      error
	killing     sync.Mutex // keeps stopped threads from continuing, so that none sees its disk fail
}

// kill cuts the power first, because closing a file can write its data.
func (tr *tracer) kill(change string) error {
	tr.killing.Lock()
	defer tr.killing.Unlock()
	fmt.Println(change)
	return errors.Join(tr.cutPowerOnce(change), syscall.Kill(tr.pid, syscall.SIGKILL))
}

// cutPowerOnce commits the journal if the cut follows a change. Without that, a cut after a rename would leave the same disk as a
// cut before it.
func (tr *tracer) cutPowerOnce(change string) error {
	if tr.PowerCut {
		tr.cut.Do(func() { tr.cutErr = cutPower(tr.Dir, strings.HasPrefix(change, afterPrefix)) })
	}
	return tr.cutErr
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
			if change := tr.describeStop(pid); change != "" {
				if tr.changes++; tr.changes == tr.ChangeNumber || tr.ChangePrefix != "" && strings.HasPrefix(change+"$", tr.ChangePrefix) {
					return exitKilled, tr.kill(change)
				}
			}
		}
		tr.killing.Lock()
		err = syscall.PtraceSyscall(pid, tr.signalToForward(pid, status))
		tr.killing.Unlock()
		if err != nil && !errors.Is(err, syscall.ESRCH) {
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

// The values of syscallInfo.op.
const (
	syscallEntry = 1
	syscallExit  = 2
)

var powerCutChanges = regexp.MustCompile(`^(sync|rename|link) `)

// describeStop describes the change at which a thread has stopped, or returns "" if the stop does not count.
func (tr *tracer) describeStop(pid int) string {
	var c syscallInfo
	_, _, errno := syscall.RawSyscall6(syscall.SYS_PTRACE, getSyscallInfo, uintptr(pid), unsafe.Sizeof(c), uintptr(unsafe.Pointer(&c)), 0, 0)
	entered := tr.entered[pid]
	delete(tr.entered, pid)
	if errno == 0 && c.op == syscallExit && tr.PowerCut && entered != "" {
		return afterPrefix + entered
	}
	if errno != 0 || c.op != syscallEntry {
		return ""
	}
	if change := tr.describeChange(c); tr.pattern.MatchString(change) && (!tr.PowerCut || powerCutChanges.MatchString(change)) {
		tr.entered[pid] = change
	}
	return tr.entered[pid]
}

// describeChange describes the file change that a system call makes, or returns "" if it makes none.
func (tr *tracer) describeChange(c syscallInfo) string {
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
		operation, path = "link", tr.resolvePath(c.argument[2], c.argument[3])
	case syscall.SYS_RENAMEAT:
		operation, path = "rename", tr.resolvePath(c.argument[0], c.argument[1])
	case syscall.SYS_UNLINKAT, syscall.SYS_MKDIRAT:
		operation = map[uint64]string{syscall.SYS_UNLINKAT: "remove", syscall.SYS_MKDIRAT: "make"}[c.number]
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

// resolvePath reads a path that may be relative to an open directory.
func (tr *tracer) resolvePath(directory, address uint64) string {
	path := tr.readString(address)
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(tr.descriptorPath(directory), path)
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
