// Package failing fails in each way that gotest.sh distinguishes.
package failing

import (
	"os"
	"os/exec"
	"strconv"
	"syscall"
	"testing"

	"github.com/quorate/quorate/test/promise"
)

// TestFailure fails in the way that $FAILURE selects, and appends a byte to the file $ATTEMPTS. Only "persistent"
// fails a second time.
func TestFailure(t *testing.T) {
	attempts, _ := os.ReadFile(os.Getenv("ATTEMPTS"))
	if err := os.WriteFile(os.Getenv("ATTEMPTS"), append(attempts, '.'), 0o600); err != nil {
		t.Fatal(err)
	}
	failure := os.Getenv("FAILURE")
	if len(attempts) > 0 && failure != "persistent" {
		return
	}
	switch failure {
	case "flaky", "persistent":
		t.Error("an ordinary failure")
	case "promise":
		t.Run("subtest", func(t *testing.T) { promise.Broken(t, "a write is lost") })
	case "race":
		t.Error("WARNING: DATA RACE") // imitates the race detector, which would need cgo
	case "panic":
		panic("in a test")
	case "exit":
		os.Exit(1)
	case "orphan":
		server := exec.Command("sleep", "60")
		server.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
		if err := server.Start(); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(os.Getenv("ORPHAN_PID"), []byte(strconv.Itoa(server.Process.Pid)), 0o600); err != nil {
			t.Fatal(err)
		}
		_ = syscall.Kill(0, syscall.SIGINT) // Ctrl-C
		_ = server.Wait()
	}
}
