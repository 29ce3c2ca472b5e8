//go:build gotestsum

package make_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

// runGotest runs testdata/failing through gotest.sh, in a process group of its own.
func runGotest(t *testing.T, env ...string) (output string, attempts int, err error) {
	t.Helper()
	counterFile := filepath.Join(t.TempDir(), "attempts")
	cmd := exec.CommandContext(t.Context(), "./gotest.sh", "./testdata/failing", "-count=1", "-run", "Failure")
	cmd.Env = append(append(os.Environ(), "ATTEMPTS="+counterFile), env...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	out, err := cmd.CombinedOutput()
	attemptMarks, _ := os.ReadFile(counterFile)
	return string(out), len(attemptMarks), err
}

func TestRetryPolicy(t *testing.T) {
	const listed = "hack/make/testdata/failing TestFailure It fails on request.\n"
	for name, want := range map[string]struct {
		failure, list string
		attempts      int
		passes        bool
	}{
		"passing":              {"none", "", 1, true},
		"not listed":           {"flaky", "hack/make/testdata/failing TestFailureOfAnother It has a cause.\n", 1, false},
		"in another package":   {"flaky", "controllers TestFailure It has a cause.\n", 1, false},
		"listed without cause": {"flaky", "hack/make/testdata/failing TestFailure\n", 1, false},
		"listed":               {"flaky", listed, 2, true},
		"persistent":           {"persistent", listed, 2, false},
		"broken promise":       {"promise", listed, 1, false},
		"data race":            {"race", listed, 1, false},
		"panic":                {"panic", listed, 1, false},
		"exit":                 {"exit", listed, 1, false},
	} {
		t.Run(name, func(t *testing.T) {
			list := filepath.Join(t.TempDir(), "flaky.txt")
			if err := os.WriteFile(list, []byte(want.list), 0o600); err != nil {
				t.Fatal(err)
			}
			output, attempts, err := runGotest(t, "FAILURE="+want.failure, "QUORATE_FLAKY_TESTS="+list)
			if attempts != want.attempts || (err == nil) != want.passes || strings.Contains(output, "FLAKY "+listed) != (name == "listed") {
				t.Errorf("%d attempts, error %v; want %+v\n%s", attempts, err, want, output)
			}
		})
	}
}

func TestFlakyListIsShortAndCurrent(t *testing.T) {
	list, err := os.ReadFile("../../test/flaky.txt")
	if err != nil {
		t.Fatal(err)
	}
	entries := regexp.MustCompile(`(?m)^[^#\n].*`).FindAllString(string(list), -1)
	if len(entries) > 10 {
		t.Errorf("test/flaky.txt has %d tests; want at most 10", len(entries))
	}
	for _, entry := range entries {
		fields := strings.Fields(entry)
		if len(fields) < 3 {
			t.Errorf("%q needs a package, a test and a cause", entry)
			continue
		}
		files, _ := filepath.Glob(filepath.Join("../..", fields[0], "*_test.go"))
		if !slices.ContainsFunc(files, func(file string) bool {
			source, _ := os.ReadFile(file)
			return strings.Contains(string(source), "\nfunc "+fields[1]+"(")
		}) {
			t.Errorf("package %s has no test %s", fields[0], fields[1])
		}
	}
}

func TestInterruptLeavesNoServer(t *testing.T) {
	file := filepath.Join(t.TempDir(), "pid")
	output, _, runErr := runGotest(t, "FAILURE=orphan", "ORPHAN_PID="+file)
	pid, err := os.ReadFile(file)
	if err != nil || runErr == nil {
		t.Fatalf("the run was not interrupted: %v\n%s", err, output)
	}
	for deadline := time.Now().Add(10 * time.Second); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		if command, _ := os.ReadFile("/proc/" + string(pid) + "/cmdline"); len(command) == 0 {
			return
		}
	}
	t.Errorf("process %s still runs", pid)
}

func TestStagesContinueAfterFailure(t *testing.T) {
	const makefile = `
download_error = echo 'go: Get "https://proxy.example/m/@v/v1.zip": EOF'
good: ; @true
bad: ; @false
download: ; @test -f downloaded || { touch downloaded; $(download_error); false; }
both: ; @test -f tested || { touch tested; $(download_error); echo '=== FAIL: p TestPromise'; false; }
crash: ; @test -f crashed || { touch crashed; $(download_error); echo 'panic: in TestMain'; false; }
`
	output, err := runStages(t, makefile, "bad good | download", "both", "crash")
	if err == nil {
		t.Error("a tier with failed stages passed")
	}
	assertMatches(t, output, `good +\d+ s  passed`, `download +\d+ s  passed after a failed download`,
		`both\.log:=== FAIL: p TestPromise\n`, `failed stages: make bad both crash\n`)
}

// TestStagesInIdleTime verifies that the stages after the & run beside the others at the lowest priority, and that the tier waits for them.
func TestStagesInIdleTime(t *testing.T) {
	const makefile = `
wait_for = timeout 60 sh -c 'until test -f $(1); do sleep 0.01; done'
idle: ; @touch started; $(call wait_for,ended); echo "niceness $$(nice)"
bad: ; @false
first: ; @$(call wait_for,started)
last: ; @touch ended
`
	output, err := runStages(t, makefile, "& idle bad", "first", "last")
	if err == nil {
		t.Error("a tier with a failed stage passed")
	}
	assertMatches(t, output, `\[idle\] niceness 19\n`, `idle +\d+ s  passed`, `first +\d+ s  passed`, `failed stages: make bad\n`)
}

// runStages runs a tier in a new directory that has only the Makefile.
func runStages(t *testing.T, makefile string, stages ...string) (output []byte, _ error) {
	t.Helper()
	script, err := filepath.Abs("stages.sh")
	if err != nil {
		t.Fatal(err)
	}

	cmd := exec.CommandContext(t.Context(), script, append([]string{"tier"}, stages...)...)
	cmd.Dir = t.TempDir()
	if err := os.WriteFile(filepath.Join(cmd.Dir, "Makefile"), []byte(makefile), 0o600); err != nil {
		t.Fatal(err)
	}
	return cmd.CombinedOutput()
}

func assertMatches(t *testing.T, output []byte, patterns ...string) {
	t.Helper()
	for _, want := range patterns {
		if !regexp.MustCompile(want).Match(output) {
			t.Errorf("no match for %q in:\n%s", want, output)
		}
	}
}

// TestStagesAreRemembered verifies that a tier continues where it has failed, and starts again when a file has changed.
func TestStagesAreRemembered(t *testing.T) {
	const makefile = `
good: ; @echo good >>dist/runs
bad: ; @echo bad >>dist/runs; test -f dist/repaired
editing: ; @echo editing >>dist/runs; test ! -f dist/edits || echo edited >>source
`
	script, err := filepath.Abs("stages.sh")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	shell := func(command string) string {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), "bash", "-ec", command)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "STAGES="+script, "MAKEFILE="+makefile, "REMEMBER_IN=dist/passed")
		output, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", command, err, output)
		}
		return strings.Join(strings.Fields(string(output)), " ")
	}
	shell(`git init --quiet && mkdir dist && echo /dist >.gitignore && echo "$MAKEFILE" >Makefile`)

	for _, step := range []struct{ change, wantRuns string }{
		{"true", "failed good bad editing"},
		{"touch dist/repaired", "bad"},
		{"true", ""},
		{"echo new >source", "good bad editing"},
		{"echo other >source && touch dist/edits", "failed good bad editing"},
		{"echo other >source && rm dist/edits", "editing"},
		{"echo third >source && export RUN=TestCreate", "failed"},
	} {
		runs := shell(step.change + `; : >dist/runs; "$STAGES" tier good bad editing >/dev/null 2>&1 || echo failed; cat dist/runs`)
		if runs != step.wantRuns {
			t.Fatalf("after %q: got %q, want %q", step.change, runs, step.wantRuns)
		}
	}
}
