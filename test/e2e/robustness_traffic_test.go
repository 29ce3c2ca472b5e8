//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/promise"
)

// robustnessTraffic is a process of test/linearizability/robustness. It must be the cluster's only writer.
type robustnessTraffic struct {
	c     *cluster
	cmd   *exec.Cmd
	stdin io.Writer
	dir   string
	// serviceRelay leads to the client Service. Each of the initial members has a relay of its own.
	serviceRelay *tlsRelay
	phases       map[string]timeInterval
	// servingMembers holds the names of the members that must have answered clients, by ID.
	servingMembers map[string]string
}

type timeInterval struct{ Start, End time.Time }

// robustnessResult is documented by the type result in test/linearizability/robustness.
type robustnessResult struct {
	Validators   map[string]struct{ Status, Message string }
	DroppedEvent struct{ Status, Message string }
	Phases       map[string]struct{ Writes, Reads, OldRevisionReads, Compactions, Failures, WatchEvents int }
	Responses    map[string]int
}

func buildRobustnessProgram(t *testing.T) string {
	t.Helper()
	program := filepath.Join(t.TempDir(), "robustness")
	cmd := exec.CommandContext(t.Context(), "go", "build", "-C", testEnv.repoPath("test", "linearizability"), "-o", program, "./robustness")
	cmd.Env = append(os.Environ(), "GOWORK=off") // the program is in a separate Go module
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("build the traffic program: %v\n%s", err, out)
	}
	return program
}

// startRobustnessTraffic starts the program, and waits for its first writes.
func (c *cluster) startRobustnessTraffic(program, workload string) *robustnessTraffic {
	c.t.Helper()
	dir, err := os.MkdirTemp("", "quorate-robustness-")
	if err != nil {
		c.t.Fatal(err)
	}
	r := &robustnessTraffic{c: c, dir: dir, phases: map[string]timeInterval{}, servingMembers: map[string]string{}}
	r.serviceRelay = c.startTLSRelay(c.resolveServiceAddress)
	r.cmd = exec.CommandContext(c.t.Context(), program, workload, dir, r.serviceRelay.address)
	for _, member := range c.memberNames() {
		r.cmd.Args = append(r.cmd.Args, c.startTLSRelay(c.podResolver(member)).address)
	}
	output := &bytes.Buffer{}
	r.cmd.Stdout, r.cmd.Stderr = output, output
	r.cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if r.stdin, err = r.cmd.StdinPipe(); err == nil {
		err = r.cmd.Start()
	}
	if err != nil {
		c.t.Fatalf("start the traffic: %v", err)
	}
	c.t.Cleanup(func() {
		_ = r.cmd.Wait() // the test's context has ended, so the process is killed if it still runs
		if c.t.Failed() {
			c.t.Logf("the files of the traffic program are in %s; it printed:\n%s", dir, output)
			return
		}
		_ = os.RemoveAll(dir)
	})
	r.expectResponsesFrom(c.memberNames()...)
	r.waitForWrites()
	return r
}

// runPhase runs an operation, and records when it ran. Writes follow it, so that clients also see the state it leaves.
func (r *robustnessTraffic) runPhase(name string, operation func()) {
	r.c.t.Helper()
	start := time.Now()
	operation()
	r.phases[name] = timeInterval{start, time.Now()}
	r.c.t.Logf("%s took %.0f s", name, time.Since(start).Seconds())
	r.waitForWrites()
}

func (r *robustnessTraffic) waitForWrites() {
	r.c.t.Helper()
	var target int64
	r.c.waitForEtcdStatus(r.c.memberName(0), "applies 40 more writes", func(s *clientv3.StatusResponse) bool {
		if target == 0 {
			target = s.Header.Revision + 40
		}
		return s.Header.Revision >= target
	})
}

// moveClientsTo reconnects the clients of the Service to one member. They return to the Service when it disconnects them.
func (r *robustnessTraffic) moveClientsTo(member string) {
	r.c.t.Helper()
	r.serviceRelay.setResolver(r.c.podResolver(member))
	count := r.serviceRelay.closeConnections()
	eventually(r.c.t, mediumTimeout, "the clients connect to "+member, func(context.Context) error {
		// A client that sends no request may stay disconnected.
		if n := r.serviceRelay.countConnections(); n <= count/2 {
			return fmt.Errorf("%d of %d are connected", n, count)
		}
		return nil
	})
	r.waitForWrites()
	r.serviceRelay.setResolver(r.c.resolveServiceAddress)
	r.expectResponsesFrom(member)
}

func (r *robustnessTraffic) expectResponsesFrom(members ...string) {
	r.c.t.Helper()
	ids := memberIDs(r.c.waitForReady())
	for _, member := range members {
		r.servingMembers[ids[member]] = member
	}
}

// stopAndVerify fails the test unless every validator has succeeded on a history that covers every phase.
func (r *robustnessTraffic) stopAndVerify() {
	t := r.c.t
	t.Helper()
	r.expectResponsesFrom(r.c.memberNames()...)
	result := r.stopAndReadResult()
	for _, name := range []string{"assumptions", "linearization", "watch", "serializable"} {
		switch verdict := result.Validators[name]; {
		case verdict.Status == "Success":
			t.Logf("validator %s: %s", name, verdict.Status)
		case verdict.Status == "Failure" && name != "assumptions":
			promise.Broken(t, "validator %s: %s", name, verdict.Message)
		default:
			t.Errorf("validator %s has not succeeded: %+v", name, verdict)
		}
	}
	if !t.Failed() && result.DroppedEvent.Status != "Failure" {
		t.Errorf("the validators have not noticed a dropped event: %+v", result.DroppedEvent)
	}
	t.Logf("with one event dropped on purpose: %+v", result.DroppedEvent)
	var reads, oldRevisionReads, compactions int // too rare in the Kubernetes traffic to occur in every phase
	for name := range r.phases {
		counts := result.Phases[name]
		t.Logf("%s: %+v", name, counts)
		if counts.Writes == 0 || counts.WatchEvents == 0 {
			t.Errorf("the phase %q lacks writes or watch events", name)
		}
		reads, oldRevisionReads, compactions = reads+counts.Reads, oldRevisionReads+counts.OldRevisionReads, compactions+counts.Compactions
	}
	if reads == 0 || oldRevisionReads == 0 || compactions == 0 {
		t.Errorf("the history has %d reads, %d reads of old revisions and %d compactions, and needs each kind", reads, oldRevisionReads, compactions)
	}
	for id, member := range r.servingMembers {
		if result.Responses[id] == 0 {
			t.Errorf("%s (%s) has answered no request; the responses by member are %v", member, id, result.Responses)
		}
	}
}

func (r *robustnessTraffic) stopAndReadResult() (result robustnessResult) {
	t := r.c.t
	t.Helper()
	var dataDirs []string
	for ordinal := range r.c.memberNames() {
		dataDirs = append(dataDirs, filepath.Join(r.c.volumeDir(ordinal), "data"))
	}
	if err := json.NewEncoder(r.stdin).Encode(map[string]any{"DataDirs": dataDirs, "Phases": r.phases}); err != nil {
		t.Fatalf("stop the traffic: %v", err)
	}
	// Some of the suite's loops have no timeout. SIGQUIT prints their stacks.
	start, timeout := time.Now(), time.AfterFunc(3*longTimeout, func() { _ = r.cmd.Process.Signal(syscall.SIGQUIT) })
	defer timeout.Stop()
	if err := r.cmd.Wait(); err != nil {
		t.Fatalf("the traffic program has failed: %v", err)
	}
	t.Logf("validated in %.0f s", time.Since(start).Seconds())
	raw, err := os.ReadFile(filepath.Join(r.dir, "result.json"))
	if err == nil {
		err = json.Unmarshal(raw, &result)
	}
	if err != nil {
		t.Fatalf("read the result: %v", err)
	}
	return result
}
