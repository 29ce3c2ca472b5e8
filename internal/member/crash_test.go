package member

import (
	"bytes"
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

	"github.com/quorate/quorate/internal/member/boot"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
	"github.com/quorate/quorate/internal/member/volume"
)

// etcd ends the process when it cannot go on, so these tests run the member in
// a process of its own: this test binary with a configuration in this variable.
const memberVariable = "MEMBER_TEST_MEMBER"

func TestMain(m *testing.M) {
	if encoded := os.Getenv(memberVariable); encoded != "" {
		os.Exit(runMember(encoded))
	}
	if encoded := os.Getenv(traceVariable); encoded != "" {
		os.Exit(runTracer(encoded))
	}
	if encoded := os.Getenv(restoreVariable); encoded != "" {
		os.Exit(runRestore(encoded))
	}
	if os.Getenv(starterVariable) != "" {
		os.Exit(runStarter())
	}
	besideEachOther()
	endStarter, err := startStarter()
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	code := m.Run()
	if err := endStarter(); code == 0 && err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	if err := leaked(); code == 0 && err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

// besideEachOther has more tests run at once than there are processors: members wait for
// disks, elections and each other most of the time. -parallel has the last word.
func besideEachOther() {
	flag.Parse()
	asked := false
	flag.Visit(func(f *flag.Flag) { asked = asked || f.Name == "test.parallel" })
	if !asked {
		_ = flag.Set("test.parallel", strconv.Itoa(4*runtime.GOMAXPROCS(0))) // the flag is there
	}
}

// leaked says what is left of the members and etcds that the tests stopped.
// etcd's connections between peers take up to their timeout of five seconds.
func leaked() error {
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
	a, err := New(config, NewLogger(os.Stderr, level), level)
	if err != nil {
		return 3
	}
	ctx, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer cancel()
	if err := a.Run(ctx); err != nil {
		return 1
	}
	return 0
}

// spawn runs the pod's member as a process.
func (p *pod) spawn() *process { return p.spawnFrom(os.Args[0]) }

// spawnFrom runs it from a test binary, which may be of another release line.
func (p *pod) spawnFrom(binary string) *process {
	p.t.Helper()
	p.calls.end()
	member := launch(p.t, binary, encode(p.t, memberVariable, p.config))
	p.t.Cleanup(func() {
		_ = member.Kill()
		_ = member.Wait()
		_, _ = p.said.Write(member.ErrOut)
	})
	return member
}

// spawnUntil runs the member as a process, and waits until that reports a state.
func (p *pod) spawnUntil(state memberapi.State) *process {
	p.t.Helper()
	member := p.spawn()
	waitFor(p.t, fmt.Sprintf("the process of %s to be %s", p.config.Name, state), func() bool {
		r, err := p.control().Report(p.t.Context())
		return err == nil && r.State == state
	})
	return member
}

// damageDeepDown spoils a record where only reading all of the database finds it.
func damageDeepDown(t *testing.T, p *pod) {
	t.Helper()
	p.start()
	c := p.etcd()
	for i := range 60 {
		putKey(t, c, fmt.Sprintf("deep-%d", i), strings.Repeat("v", 4000))
	}
	must(t, p.stop())
	edit(t, p.layout().Database(), func(b []byte) []byte {
		return bytes.ReplaceAll(b, []byte("\x0a\x07deep-30"), bytes.Repeat([]byte{0xff}, 9))
	})
	disk := p.inspect()
	if got := boot.Decide(disk); got.Action != boot.StartExisting {
		t.Fatalf("the damage was found before etcd could: %+v", got)
	}
}

func TestCrashesAreReportedNotOnlyRepeated(t *testing.T) {
	t.Parallel()
	p := grown(t)
	damageDeepDown(t, p)
	for i := range volume.MaxCrashes {
		err := p.spawn().Wait()
		if code, ended := errors.AsType[exitCode](err); !ended || code <= 0 {
			t.Fatalf("run %d: %v", i, err)
		}
	}
	member := p.spawnUntil(memberapi.StateRefused)
	r := p.report()
	if r.Reason != memberapi.ReasonCrashed || !strings.Contains(r.Message, "failed to unmarshal mvccpb.KeyValue") {
		t.Errorf("got %+v", r)
	}
	member.terminate(t)
}

// A member that is killed comes back by itself, as often as it is killed, once
// it has lived for a while or was told to stop.
func TestKilledMemberComesBack(t *testing.T) {
	t.Parallel()
	p := grown(t)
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
