package member

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"go.uber.org/goleak"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
	"github.com/quorate/quorate/internal/member/volume"
)

// memberEnv makes the test binary run a member with the configuration in this variable. Crash tests need a separate
// process, because etcd exits the process on a fatal error.
const memberEnv = "MEMBER_TEST_MEMBER"

func TestMain(m *testing.M) {
	if encoded := os.Getenv(memberEnv); encoded != "" {
		os.Exit(runMember(encoded))
	}
	if encoded := os.Getenv(traceEnv); encoded != "" {
		os.Exit(runTracer(encoded))
	}
	if encoded := os.Getenv(restoreEnv); encoded != "" {
		os.Exit(runRestore(encoded))
	}
	if dir := os.Getenv(mountEnv); dir != "" {
		os.Exit(runMount(dir))
	}
	if os.Getenv(starterEnv) != "" {
		os.Exit(runStarter())
	}
	raiseParallelism()
	stopStarter, err := startStarter()
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	code := m.Run()
	if err := stopStarter(); code == 0 && err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	if err := findLeakedGoroutines(); code == 0 && err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

// raiseParallelism runs more tests at once than there are CPUs, because members mostly wait for disks, elections and
// each other. An explicit -parallel takes precedence.
func raiseParallelism() {
	flag.Parse()
	isSet := false
	flag.Visit(func(f *flag.Flag) { isSet = isSet || f.Name == "test.parallel" })
	if !isSet {
		_ = flag.Set("test.parallel", strconv.Itoa(4*runtime.GOMAXPROCS(0))) // package testing defines the flag
	}
}

// findLeakedGoroutines reports goroutines that outlive the tests. It retries, because etcd's peer connections take up
// to five seconds to time out.
func findLeakedGoroutines() error {
	deadline := time.Now().Add(15 * time.Second)
	for {
		err := goleak.Find()
		if err == nil || time.Now().After(deadline) {
			return err
		}
	}
}

func runMember(encoded string) int {
	var config server.Config
	if err := json.Unmarshal([]byte(encoded), &config); err != nil {
		return 3
	}
	level := zap.NewAtomicLevel()
	log := NewProcessLogger(level)
	defer func() { _ = log.Sync() }()
	agent, err := New(config, log, level)
	if err != nil {
		return 3
	}
	proposeCrashOnSignal(agent)
	ctx, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer cancel()
	if err := agent.Run(ctx); err != nil {
		return 1
	}
	return 0
}

// spawn runs the pod's member as a process.
func (p *pod) spawn() *process { return p.spawnFrom(os.Args[0]) }

// spawnFrom runs the pod's member from a test binary, which may embed another release line.
func (p *pod) spawnFrom(binary string) *process {
	p.t.Helper()
	p.agentConn.close()
	member := launch(p.t, binary, append([]string{encodeEnv(p.t, memberEnv, p.config)}, p.env...)...)
	p.t.Cleanup(func() {
		_ = member.Kill()
		_ = member.Wait()
		_, _ = p.logs.Write(member.ErrOut)
	})
	return member
}

// spawnUntil runs the member as a process and waits until it reports the state.
func (p *pod) spawnUntil(state memberapi.State) *process {
	p.t.Helper()
	member := p.spawn()
	waitFor(p.t, fmt.Sprintf("the process of %s to be %s", p.config.Name, state), func() bool {
		r, err := p.control().Report(p.t.Context())
		return err == nil && r.State == state
	})
	return member
}

// TestCrashesAreReportedNotOnlyRepeated verifies that crashes on a database whose pages are intact do not count as data loss.
func TestCrashesAreReportedNotOnlyRepeated(t *testing.T) {
	t.Parallel()
	p := newStoppedMemberWithKeys(t)
	updateDatabase(t, p.layout().Database(), putEntry([]byte("lease"), "12345678", "\xff"))
	for i := range volume.MaxCrashes {
		err := p.spawn().Wait()
		if code, exited := errors.AsType[exitCode](err); !exited || code <= 0 {
			t.Fatalf("run %d: %v", i, err)
		}
	}
	member := p.spawnUntil(memberapi.StateRefused)
	r := p.report()
	if r.Reason != memberapi.ReasonCrashed || r.Confirmed || !strings.Contains(strings.ToLower(r.Message), "lease") {
		t.Errorf("got %+v", r)
	}
	member.terminate(t)
}

// TestKilledMemberComesBack verifies that a killed member restarts without the operator, and that a graceful stop
// resets its crash count.
func TestKilledMemberComesBack(t *testing.T) {
	t.Parallel()
	p := newStoppedMemberWithKeys(t)
	for range 2 {
		member := p.spawn()
		awaitReady(p)
		member.kill(t)
	}
	member := p.spawn()
	awaitReady(p)
	member.terminate(t)
	if got := p.inspect().Crashes; got != 0 {
		t.Errorf("%d failures are counted after a good stop", got)
	}
}
