package pty

import (
	"fmt"
	"os"
	"testing"

	"golang.org/x/sys/unix"
)

// Open opens a pseudo-terminal until the test ends. The program uses terminal, and the test types and reads on userEnd.
func Open(t testing.TB) (terminal, userEnd *os.File) {
	t.Helper()
	must := func(err error) {
		if err != nil {
			t.Fatalf("open a pseudo-terminal: %v", err)
		}
	}
	userEnd, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	must(err)
	must(unix.IoctlSetPointerInt(int(userEnd.Fd()), unix.TIOCSPTLCK, 0))
	must(unix.IoctlSetWinsize(int(userEnd.Fd()), unix.TIOCSWINSZ, &unix.Winsize{Row: 50, Col: 250}))
	number, err := unix.IoctlGetInt(int(userEnd.Fd()), unix.TIOCGPTN)
	must(err)
	terminal, err = os.OpenFile(fmt.Sprintf("/dev/pts/%d", number), os.O_RDWR|unix.O_NOCTTY, 0)
	must(err)
	t.Cleanup(func() { _ = terminal.Close() })
	t.Cleanup(func() { _ = userEnd.Close() }) // This cleanup runs first, and unblocks pending reads.
	return terminal, userEnd
}
