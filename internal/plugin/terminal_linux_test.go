package plugin

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"testing"
	"time"

	"golang.org/x/sys/unix"
	"k8s.io/cli-runtime/pkg/genericiooptions"
)

// terminal is one, and the person who sits at it.
func terminal(t *testing.T) (terminal, person *os.File) {
	t.Helper()
	person, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	must(t, err)
	must(t, unix.IoctlSetPointerInt(int(person.Fd()), unix.TIOCSPTLCK, 0))
	number, err := unix.IoctlGetInt(int(person.Fd()), unix.TIOCGPTN)
	must(t, err)
	terminal, err = os.OpenFile(fmt.Sprintf("/dev/pts/%d", number), os.O_RDWR|unix.O_NOCTTY, 0)
	must(t, err)
	t.Cleanup(func() { _ = terminal.Close() })
	t.Cleanup(func() { _ = person.Close() }) // first: that ends what still reads
	return terminal, person
}

// shows waits until a terminal shows what is typed, or hides it.
func shows(t *testing.T, terminal *os.File, want bool) {
	t.Helper()
	for end := time.Now().Add(30 * time.Second); time.Now().Before(end); time.Sleep(time.Millisecond) {
		state, err := unix.IoctlGetTermios(int(terminal.Fd()), unix.TCGETS)
		must(t, err)
		if (state.Lflag&unix.ECHO != 0) == want {
			return
		}
	}
	t.Fatalf("what is typed is shown: %v", !want)
}

// TestPasswordIsTyped: nobody sees a password that is typed, and the terminal is as before afterwards, also after Ctrl-C.
func TestPasswordIsTyped(t *testing.T) {
	t.Parallel()
	at, person := terminal(t)
	k := &kube{IOStreams: genericiooptions.IOStreams{In: at, Out: at, ErrOut: at}}
	type answer struct {
		password string
		err      error
	}
	ask := func(ctx context.Context) <-chan answer {
		answers := make(chan answer, 1)
		go func() {
			password, err := k.password(ctx, endpointOptions{user: "reader"})
			answers <- answer{password, err}
		}()
		shows(t, at, false)
		return answers
	}
	answers := ask(t.Context())
	if _, err := io.WriteString(person, "correct horse\n"); err != nil {
		t.Fatal(err)
	}
	if got := <-answers; got.password != "correct horse" || got.err != nil {
		t.Errorf("typed: %q, %v", got.password, got.err)
	}
	shows(t, at, true)
	if seen, err := bufio.NewReader(person).ReadString('\n'); seen != "Password for etcd user reader: \r\n" {
		t.Errorf("one sees %q, %v", seen, err)
	}

	ctx, interrupt := context.WithCancel(t.Context())
	answers = ask(ctx)
	interrupt()
	wantError(t, (<-answers).err, exitInterrupted)
	shows(t, at, true)
}
