package session_test

import (
	"bufio"
	"context"
	"io"
	"os"
	"testing"
	"time"

	"golang.org/x/sys/unix"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/test/pty"
)

// waitForEcho waits until the terminal's ECHO flag has the wanted value.
func waitForEcho(t *testing.T, terminal *os.File, want bool) {
	t.Helper()
	for deadline := time.Now().Add(30 * time.Second); time.Now().Before(deadline); time.Sleep(time.Millisecond) {
		state, err := unix.IoctlGetTermios(int(terminal.Fd()), unix.TCGETS)
		plugintest.Must(t, err)
		if (state.Lflag&unix.ECHO != 0) == want {
			return
		}
	}
	t.Fatalf("echo is still: %v", !want)
}

// TestPasswordIsTyped verifies that the password is not echoed, and that echo is restored afterwards, even after Ctrl-C.
func TestPasswordIsTyped(t *testing.T) {
	t.Parallel()
	terminal, userEnd := pty.Open(t)
	sess := &session.Session{EtcdUser: "reader", IOStreams: genericiooptions.IOStreams{In: terminal, Out: terminal, ErrOut: terminal}}
	type promptResult struct {
		password string
		err      error
	}
	startPrompt := func(ctx context.Context) <-chan promptResult {
		results := make(chan promptResult, 1)
		go func() {
			password, err := sess.ReadEtcdPassword(ctx)
			results <- promptResult{password, err}
		}()
		waitForEcho(t, terminal, false)
		return results
	}
	results := startPrompt(t.Context())
	if _, err := io.WriteString(userEnd, "correct horse\n"); err != nil {
		t.Fatal(err)
	}
	if got := <-results; got.password != "correct horse" || got.err != nil {
		t.Errorf("got password %q, %v", got.password, got.err)
	}
	waitForEcho(t, terminal, true)
	if displayed, err := bufio.NewReader(userEnd).ReadString('\n'); displayed != "Password for etcd user reader: \r\n" {
		t.Errorf("the terminal shows %q, %v", displayed, err)
	}

	ctx, interrupt := context.WithCancel(t.Context())
	results = startPrompt(ctx)
	interrupt()
	plugintest.RequireExitCode(t, (<-results).err, exit.Interrupted)
	waitForEcho(t, terminal, true)
}
