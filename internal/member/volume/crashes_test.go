package volume

import (
	"os"
	"testing"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// TestStartsAreCounted verifies that a kill during etcd's startup counts as a crash, and that a successful start
// resets the count.
func TestStartsAreCounted(t *testing.T) {
	t.Parallel()
	l := Layout(t.TempDir())
	for i := 1; i <= 2; i++ {
		s := CrashCounter{Layout: l} // each process creates its own counter
		must(t, s.RecordStart())
		if got, lastError := readCrashes(l); got != i || lastError != "" {
			t.Fatalf("after %d starts: %d %q", i, got, lastError)
		}
	}
	s := CrashCounter{Layout: l}
	must(t, s.RecordStart())
	s.RecordCrash("disk on fire")
	if got, lastError := readCrashes(l); got != 3 || lastError != "disk on fire" {
		t.Errorf("got %d %q", got, lastError)
	}
	must(t, s.AllowRetry())
	if got, _ := readCrashes(l); got != MaxCrashes-1 {
		t.Errorf("after allowing a retry: %d", got)
	}
	must(t, s.Reset())
	must(t, s.Reset())
	if got, lastError := readCrashes(l); got != 0 || lastError != "" {
		t.Errorf("after a good start: %d %q", got, lastError)
	}
	s.RecordCrash("later")
	if got, lastError := readCrashes(l); got != 1 || lastError != "later" {
		t.Errorf("a crash after a good start: %d %q", got, lastError)
	}
}

// TestCrashOutputIsRead verifies that the Go runtime's crash output is used if etcd logged no error.
func TestCrashOutputIsRead(t *testing.T) {
	t.Parallel()
	l := Layout(t.TempDir())
	s := CrashCounter{Layout: l}
	must(t, s.RecordStart())
	must(t, os.WriteFile(l.crashOutputFile(), []byte("unexpected fault address 0x7f\nfatal error: fault\n[signal SIGBUS]\n"), 0o600))
	if got, lastError := readCrashes(l); got != 1 || lastError != "fatal error: fault" {
		t.Errorf("got %d %q", got, lastError)
	}
}

// TestApplyCrashesAreCounted verifies that only consecutive panics of the goroutine that applies the log are counted.
func TestApplyCrashesAreCounted(t *testing.T) {
	t.Parallel()
	const stack = "\n\ngoroutine 7 [running]:\ngo.etcd.io/etcd/server/v3" + etcd.ApplyFrame + "0x1)\n"
	l := Layout(t.TempDir())
	for _, run := range []struct {
		output string
		want   int
	}{
		{"panic: a" + stack, 1}, {"panic: a" + stack, 2}, {"", 0}, {"panic: a" + stack, 1}, {"fatal error: fault" + stack, 0},
		{"panic: a\n\ngoroutine 1 [running]:\nmain.main()" + stack, 0},
	} {
		s := CrashCounter{Layout: l}
		must(t, s.RecordStart())
		must(t, os.WriteFile(l.crashOutputFile(), []byte(run.output), 0o600))
		if got, _ := readApplyCrashes(l); got != run.want {
			t.Errorf("after %q: got %d, want %d", run.output, got, run.want)
		}
	}
}
