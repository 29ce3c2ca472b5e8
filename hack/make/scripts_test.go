//go:build gotestsum

package make_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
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
	for failure, want := range map[string]struct {
		attempts int
		passes   bool
	}{
		"none": {1, true}, "flaky": {2, true}, "persistent": {2, false},
		"promise": {1, false}, "race": {1, false}, "panic": {1, false}, "exit": {1, false},
	} {
		t.Run(failure, func(t *testing.T) {
			output, attempts, err := runGotest(t, "FAILURE="+failure)
			if attempts != want.attempts || (err == nil) != want.passes || strings.Contains(output, "FLAKY") != (failure == "flaky") {
				t.Errorf("%d attempts, error %v; want %+v\n%s", attempts, err, want, output)
			}
		})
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
`
	script, err := filepath.Abs("stages.sh")
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), script, "tier", "bad good | download", "both")
	cmd.Dir = t.TempDir()
	if err := os.WriteFile(filepath.Join(cmd.Dir, "Makefile"), []byte(makefile), 0o600); err != nil {
		t.Fatal(err)
	}
	output, err := cmd.CombinedOutput()
	if err == nil {
		t.Error("a tier with failed stages passed")
	}
	for _, want := range []string{`good +\d+ s  passed`, `download +\d+ s  passed`, `failed stages: make bad both\n`} {
		if !regexp.MustCompile(want).Match(output) {
			t.Errorf("no match for %q in:\n%s", want, output)
		}
	}
}
