//go:build e2e

package e2e

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"sync"
	"syscall"
	"testing"

	"k8s.io/client-go/tools/clientcmd"
)

const (
	sweepOperatorName = "sweeper"
	// controlPlaneServer is the API server's URL inside the control plane's network namespace.
	controlPlaneServer = "https://127.0.0.1:6443"
)

// sweepOperator runs the operator as a local process in the control plane's network namespace, from which pods are
// reachable. It restarts the process immediately after an injected crash.
type sweepOperator struct {
	c          *cluster
	dir        string
	fault      string
	kubeconfig string
	netns      string

	mu      sync.Mutex
	process *exec.Cmd
	stopped bool
	done    chan struct{}
}

// newSweepOperator prepares an operator for the cluster without starting it. The operator is stopped when the test ends.
func newSweepOperator(c *cluster, fault string) *sweepOperator {
	c.t.Helper()
	dir := c.t.TempDir()
	op := &sweepOperator{c: c, dir: dir, fault: fault, netns: controlPlaneNetNS(c.t), kubeconfig: filepath.Join(dir, "kubeconfig")}
	config, err := clientcmd.LoadFromFile(testEnv.kubeconfig)
	if err != nil {
		c.t.Fatal(err)
	}
	for _, server := range config.Clusters {
		server.Server = controlPlaneServer
	}
	if err := clientcmd.WriteToFile(*config, op.kubeconfig); err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() {
		op.stop()
		if c.t.Failed() {
			op.logDiagnostics()
		}
	})
	return op
}

// controlPlaneNetNS returns the path of the control plane's network namespace, derived from that of a node.
func controlPlaneNetNS(t testing.TB) string {
	t.Helper()
	status := runCommand(t, testEnv.toolPath("quorate-cluster"), "--state", testEnv.stateDir(), "status")
	match := regexp.MustCompile(`--net=(\S+)-n\d+`).FindStringSubmatch(status)
	if match == nil {
		t.Fatalf("no network namespace in:\n%s", status)
	}
	return match[1] + "-cp"
}

const (
	noFault   = false
	withFault = true
)

// start starts the operator. Its writes are logged only if injectFault is set.
func (op *sweepOperator) start(injectFault bool) {
	op.c.t.Helper()
	binary := testEnv.repoPath(".images", "bin", "operator-faults")
	if _, err := os.Stat(binary); err != nil {
		op.c.t.Fatalf("%v\nRun: make e2e (it builds it)", err)
	}
	log, err := os.OpenFile(op.path("log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		op.c.t.Fatal(err)
	}
	newCommand := func() *exec.Cmd {
		cmd := exec.Command("nsenter", "--net="+op.netns, "--", binary,
			"--namespace="+op.c.namespace.name, "--name="+sweepOperatorName, "--watch-namespaces="+op.c.namespace.name,
			"--cluster-domain=cluster.local", "--metrics-bind-address=0", "--health-probe-bind-address=0")
		cmd.Env = append(os.Environ(), "KUBECONFIG="+op.kubeconfig)
		if injectFault {
			cmd.Env = append(cmd.Env, "QUORATE_FAULT="+op.fault, "QUORATE_FAULT_ONCE="+op.path("once"), "QUORATE_WRITES="+op.path("writes"))
		}
		cmd.Stdout, cmd.Stderr = log, log
		cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
		return cmd
	}
	op.stopped, op.done = false, make(chan struct{})
	go func() {
		runtime.LockOSThread() // Pdeathsig fires when the thread that started the process exits
		defer close(op.done)
		defer func() { _ = log.Close() }()
		if err := op.supervise(newCommand); err != nil {
			op.c.t.Errorf("the operator: %v", err)
		}
	}()
}

// supervise runs the process and restarts it after each injected crash, until stop is called.
func (op *sweepOperator) supervise(newCommand func() *exec.Cmd) error {
	for {
		op.mu.Lock()
		if op.stopped {
			op.mu.Unlock()
			return nil
		}
		op.process = newCommand()
		err := op.process.Start()
		op.mu.Unlock()
		if err != nil {
			return err
		}
		err = op.process.Wait()
		op.mu.Lock()
		stopped := op.stopped
		op.mu.Unlock()
		if exitErr := (*exec.ExitError)(nil); !stopped && (!errors.As(err, &exitErr) || exitErr.ExitCode() != 137) {
			return fmt.Errorf("exited unexpectedly: %w", err)
		}
	}
}

// stop kills the operator, if it runs.
func (op *sweepOperator) stop() {
	if op.done == nil {
		return
	}
	op.mu.Lock()
	op.stopped = true
	if op.process != nil && op.process.Process != nil {
		_ = op.process.Process.Kill()
	}
	op.mu.Unlock()
	<-op.done
}

func (op *sweepOperator) path(name string) string { return filepath.Join(op.dir, name) }

// logDiagnostics logs the fault, the writes and the end of the operator's log.
func (op *sweepOperator) logDiagnostics() {
	log, _ := os.ReadFile(op.path("log"))
	lines := bytes.Split(log, []byte("\n"))
	lines = lines[max(0, len(lines)-80):]
	op.c.t.Logf("---- fault %q\n---- writes\n%s---- operator\n%s", op.fault, op.readWriteLog(), bytes.Join(lines, []byte("\n")))
}
