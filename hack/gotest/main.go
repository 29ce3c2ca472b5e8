package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"time"

	"github.com/quorate/quorate/hack/internal/quiet"
	"github.com/quorate/quorate/hack/internal/subprocess"
)

// silence is how long nothing may be said. hack/stages, around this program, waits a little longer.
const silence = 55 * time.Second

// repeatable is how many tests may fail and still be repeated. Beyond that, something is broken.
const repeatable = 10

func main() {
	if len(os.Args) < 2 {
		fmt.Fprintln(os.Stderr, "usage: gotest ARGUMENTS OF go test")
		os.Exit(2)
	}
	err := run(parse(os.Args[1:]), quiet.NewWriter(os.Stdout))
	var interrupted subprocess.Interrupted
	var exit *exec.ExitError
	switch {
	case err == nil:
	case errors.As(err, &interrupted):
		os.Exit(interrupted.ExitCode())
	case errors.As(err, &exit) && exit.Exited():
		os.Exit(exit.ExitCode())
	default:
		fmt.Fprintf(os.Stderr, "gotest: %v\n", err)
		os.Exit(1)
	}
}

// run tests, and repeats what failed where that may be forgiven. Its error is that of the first run, unless all that failed
// then passed.
func run(a arguments, out *quiet.Writer) error {
	first := newSuite(out, io.Discard)
	failure := goTest(out, first, a.all())
	if failure == nil || errors.As(failure, new(subprocess.Interrupted)) {
		return failure
	}
	if cutShort(failure, first) {
		first.grave = append(first.grave, "go test ended before all tests ran")
	}
	if len(first.grave) == 0 && len(first.failed) > repeatable {
		first.grave = append(first.grave, fmt.Sprintf("%d tests failed", len(first.failed)))
	}
	if len(first.grave) > 0 {
		fmt.Fprintf(out, "Nothing runs a second time: %s.\n", strings.Join(first.grave, "; "))
		return cmp.Or(keepAll(first.failed, out), failure)
	}
	forgiven := len(first.failed) > 0
	for _, t := range first.failed {
		passed, err := repeat(a, t, out)
		if err != nil {
			return err
		}
		forgiven = forgiven && passed
	}
	if forgiven {
		return nil
	}
	return failure
}

// cutShort tells a run that was ended from outside, such as for want of memory, from one in which tests failed: go test then ends
// with 1, and no test is left running.
func cutShort(failure error, s *suite) bool {
	var exit *exec.ExitError
	return !errors.As(failure, &exit) || exit.ExitCode() != 1 || len(s.running) > 0
}

// repeat runs a failed test once more, by itself, and keeps both logs.
func repeat(a arguments, t *test, out *quiet.Writer) (passed bool, err error) {
	fmt.Fprintf(out, "%s failed. It runs once more, by itself.\n", t)
	log := &strings.Builder{}
	second := newSuite(out, log)
	err = goTest(out, second, a.again(t.testName))
	if errors.As(err, new(subprocess.Interrupted)) {
		return false, err
	}
	// A test that skips itself the second time has proven nothing.
	passed = err == nil && second.passed[t.testName]
	verdict, below := "FAILED TWICE", "failed"
	if passed {
		verdict, below = "FLAKY", "flaky"
	}
	folder, err := keep(below, t.testName, t.log(), log.String())
	if err != nil {
		return false, err
	}
	fmt.Fprintf(out, "%s: %s. Both logs: %s\n", verdict, t, folder)
	return passed, nil
}

// goTest runs go test. In a group of its own: an interrupt at the terminal then reaches this program alone, which ends
// everything. Otherwise the tests die first, and what they started stays.
func goTest(out *quiet.Writer, s *suite, args []string) error {
	command := exec.Command("go", args...)
	command.Stdout, command.Stderr = s, os.Stderr
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	began := time.Now()
	defer out.Watch(silence, func() string { return fmt.Sprintf("   after %s: %s\n", since(began), s.whatRuns()) })()
	err := subprocess.Run(context.Background(), command)
	fmt.Fprint(out, s.longest(time.Since(began)))
	if errors.As(err, new(subprocess.Interrupted)) {
		fmt.Fprintf(out, "gotest: %v. The tests were ended, with all that they had started.\n", err)
	}
	return err
}
