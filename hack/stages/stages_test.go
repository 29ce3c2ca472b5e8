package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// makefile has stages that pass, fail, leave the logs of a flaky test, and wait.
const makefile = `
good: ; @echo good ran
flaky: ; @mkdir -p dist/test/flaky/internal-agent.TestDrain
bad: ; @echo bad ran; exit 1
slow: ; @touch begun; sleep 60
brief: ; @touch begun; sleep 1
meets: ; @timeout 20 sh -c 'until test -f met; do sleep 0.02; done' && printf 'half ' && echo a line
met: ; @touch met
late: ; @until test -f pid; do sleep 0.02; done; exit 1
endless: ; @sleep 600 & echo $$! >pid.new; mv pid.new pid; wait
download: ; @test -f tried || { touch tried; GOFLAGS= GOPROXY=http://127.0.0.1:1 go install example.com/a@v1.0.0; }
nice: ; @echo niceness $$(nice)
`

const stageList = `# a comment
good   130  do well
flaky    0  be lucky
bad     70  do badly
slow    10  take time
brief    1  take some time
`

// program is this very test binary under the name of the command, as which it then acts. So go test's cache knows what it tests.
var program string

func TestMain(m *testing.M) {
	if filepath.Base(os.Args[0]) == "stages" {
		main()
		return
	}
	folder, err := os.MkdirTemp("", "stages")
	if err != nil {
		panic(err)
	}
	program = filepath.Join(folder, "stages")
	self, err := os.ReadFile("/proc/self/exe")
	if err == nil {
		err = os.WriteFile(program, self, 0o755)
	}
	if err != nil {
		panic(err)
	}
	code := m.Run()
	_ = os.RemoveAll(folder) // in the system's own place for such
	os.Exit(code)
}

// checkout is a folder with a Makefile and a list.
type checkout struct {
	*testing.T
	folder string
}

func newCheckout(t *testing.T) checkout {
	t.Parallel()
	folder := t.TempDir()
	c := checkout{t, folder}
	c.write("Makefile", makefile)
	c.write("test.stages", stageList)
	return c
}

func (c checkout) write(name, text string) {
	c.Helper()
	if err := os.WriteFile(filepath.Join(c.folder, name), []byte(text), 0o644); err != nil {
		c.Fatal(err)
	}
}

func (c checkout) command(args ...string) *exec.Cmd {
	command := exec.Command(program, args...)
	command.Dir = c.folder
	return command
}

// run returns what was said, and requires the words in this order.
func (c checkout) run(passes bool, words []string, args ...string) string {
	c.Helper()
	said, err := c.command(args...).CombinedOutput()
	if (err == nil) != passes {
		c.Errorf("it ended with: %v", err)
	}
	rest := string(said)
	for _, word := range words {
		_, after, found := strings.Cut(rest, word)
		if !found {
			c.Fatalf("it did not say %q where expected:\n%s", word, said)
		}
		rest = after
	}
	return string(said)
}

func TestPassed(t *testing.T) {
	c := newCheckout(t)
	c.run(true, []string{
		"== 1/2 good: do well", "about 2m10s on two quiet cores", "0 % of all is done", "good ran",
		"== 2/2 flaky: be lucky",
		"good", "0s", "flaky", "0s", "== make test passed", "== Flaky", "dist/test/flaky/internal-agent.TestDrain",
	}, "test.stages", "flaky", "good")
	// The second time the first run's figures are known, and its flaky test is no news.
	if said := c.run(true, []string{"== 1/1 good: do well", "0s the last time", "passed"}, "test.stages", "good"); strings.Contains(said, "Flaky") {
		t.Errorf("it told of an earlier run's flaky test:\n%s", said)
	}
}

// TestUnchanged: a stage that passed runs again when one of its files has changed, when another has not, and when it is named.
func TestUnchanged(t *testing.T) {
	c := newCheckout(t)
	c.write("test.stages", "good 1 do well\n  files *.go :!*_test.go\n")
	c.write("main.go", "package main")
	if said, err := exec.Command("git", "init", "--quiet", c.folder).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, said)
	}
	runs := func(expected bool, args ...string) {
		t.Helper()
		said := c.run(true, []string{"== 1/1 good", "make test passed"}, append([]string{"test.stages"}, args...)...)
		if strings.Contains(said, "good ran") != expected {
			t.Errorf("it should run: %t. It said:\n%s", expected, said)
		}
	}
	runs(true)
	runs(false)
	c.write("main_test.go", "package main")
	runs(false)
	runs(true, "good")
	c.write("main.go", "package other")
	runs(true)
	runs(false)
}

// TestDownloadFailsOnce: Go's own words for it are understood.
func TestDownloadFailsOnce(t *testing.T) {
	c := newCheckout(t)
	c.write("test.stages", "download 1 install\n")
	c.run(true, []string{"connection refused", "Trying again", "make test passed"}, "test.stages")
}

func TestFailed(t *testing.T) {
	said := newCheckout(t).run(false, []string{"bad ran", "bad", "failed", "make test ONLY=bad"}, "test.stages", "good", "bad", "slow")
	if strings.Contains(said, "take time") {
		t.Errorf("it went on after a failure:\n%s", said)
	}
}

// TestSideBySide: meets ends only if met runs meanwhile, and the last stage waits for both.
func TestSideBySide(t *testing.T) {
	c := newCheckout(t)
	c.write("test.stages", "flaky 60 begin\nmeets 120 wait\nmet 60 come\n  after flaky\ngood 60 end\n")
	c.run(true, []string{"about 4m to go", "meets: half a line\n", "75 % of all is done", "good ran"}, "-serial=false", "test.stages")
}

// TestSpare: no stage waits for a spare one, but the run does, and fails with it.
func TestSpare(t *testing.T) {
	c := newCheckout(t)
	c.write("test.stages", "meets 1 wait\n  spare\nnice 1 tell\n  after meets\n  spare\nbad 1 fail\n  after nice\n  spare\nmet 1 come\n")
	c.run(false, []string{"niceness 19", "make test ONLY=bad"}, "-serial=false", "test.stages")
}

func TestFailureEndsTheOthers(t *testing.T) {
	c := newCheckout(t)
	c.write("test.stages", "endless 1 wait\n  spare\nlate 1 fail\n")
	c.run(false, []string{"  failed\n", "  stopped\n", "make test ONLY=late"}, "-serial=false", "test.stages")
	pid, err := os.ReadFile(filepath.Join(c.folder, "pid"))
	if err != nil {
		t.Fatal(err)
	}
	if runs, _ := os.ReadFile(filepath.Join("/proc", strings.TrimSpace(string(pid)), "cmdline")); len(runs) > 0 {
		t.Errorf("%q still runs", runs)
	}
}

func TestAfterAnUnknownStage(t *testing.T) {
	c := newCheckout(t)
	c.write("test.stages", "good 1 begin\nbad 1 end\n  after god\n")
	c.run(false, []string{`"after god" is not`}, "test.stages")
}

func TestUnknown(t *testing.T) {
	newCheckout(t).run(false, []string{`no stage "god"`, "good flaky bad slow brief"}, "test.stages", "god")
}

// TestTwoAtOnce: a second run says who is in its way, or waits.
func TestTwoAtOnce(t *testing.T) {
	c := newCheckout(t)
	first := c.command("test.stages", "brief")
	if err := first.Start(); err != nil {
		t.Fatal(err)
	}
	c.await("begun")
	c.run(false, []string{"make test (process ", ") already runs", "make test WAIT=1"}, "test.stages", "good")
	c.run(true, []string{"waiting for make test", "good ran"}, "-wait", "test.stages", "good")
	if err := first.Wait(); err != nil {
		t.Errorf("the first run: %v", err)
	}
}

// TestInterrupted: the stage ends with the run, and the next run is not in the way of it.
func TestInterrupted(t *testing.T) {
	c := newCheckout(t)
	first := c.command("test.stages", "slow")
	said := &strings.Builder{}
	first.Stdout, first.Stderr = said, said
	if err := first.Start(); err != nil {
		t.Fatal(err)
	}
	c.await("begun")
	if err := first.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	_ = first.Wait()
	if code := first.ProcessState.ExitCode(); code != 130 || !strings.Contains(said.String(), "interrupted") {
		t.Errorf("it ended with %d and said:\n%s", code, said)
	}
	c.run(true, nil, "test.stages", "good")
}

func (c checkout) await(name string) {
	c.Helper()
	for range 500 {
		if _, err := os.Stat(filepath.Join(c.folder, name)); err == nil {
			return
		}
		time.Sleep(20 * time.Millisecond)
	}
	c.Fatalf("there is still no %s", name)
}
