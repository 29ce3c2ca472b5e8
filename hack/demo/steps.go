package main

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/hack/internal/cause"
)

const (
	waitTimeout  = 5 * time.Minute
	pollInterval = 500 * time.Millisecond
	// maxSilence is how long a command may print nothing before the demo shows that it is still running.
	maxSilence = 35 * time.Second
)

type step struct {
	title string
	run   func(context.Context) error
}

func runSteps(ctx context.Context, steps []step) error {
	for i, s := range steps {
		fmt.Printf("\n[%d/%d] %s\n", i+1, len(steps), s.title)
		start := time.Now()
		if err := s.run(ctx); err != nil {
			return err
		}
		printIndented(fmt.Sprintf("(%.0f s)", time.Since(start).Seconds()))
	}
	return nil
}

// poll calls check until it reports done or an error.
func poll(ctx context.Context, waitingFor string, check func() (done bool, err error)) error {
	for timeout := time.After(waitTimeout); ; {
		if done, err := check(); done || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-timeout:
			return fmt.Errorf("waited %s for %s; the cluster's state is above", waitTimeout, waitingFor)
		case <-time.After(pollInterval):
		}
	}
}

func makeTarget(args ...string) func(context.Context) error {
	args = append([]string{"--no-print-directory"}, args...) // make 4.3 would otherwise end its output with "Leaving directory"
	return func(ctx context.Context) error { return streamCommand(ctx, "make", args...) }
}

var (
	// exitNotice matches the lines with which make and go run only repeat that a command has failed.
	exitNotice = regexp.MustCompile(`^make(\[\d+\])?: \*\*\* (\[|Waiting)|^exit status \d+$|^\s*$`)
	// errorDecoration matches the prefixes and suffixes that make and hack/cluster add to an error message.
	errorDecoration = regexp.MustCompile(`^\S+ \*\*\* |\.  Stop\.$|^cluster: `)
)

// streamCommand runs a command and shows its output. The error is the advice for a known cause, or else the command's
// last line.
func streamCommand(ctx context.Context, name string, args ...string) error {
	reader, writer := io.Pipe()
	lastLine := make(chan string)
	go func() { lastLine <- printProgress(reader) }()
	advice, err := cause.Run(ctx, writer, func(out io.Writer) error {
		cmd := exec.CommandContext(ctx, name, args...)
		cmd.Stdout, cmd.Stderr, cmd.WaitDelay = out, out, 5*time.Second
		return cmd.Run()
	})
	_ = writer.Close()
	if line := <-lastLine; err != nil {
		return errors.New(cmp.Or(advice, errorDecoration.ReplaceAllString(line, ""), name+": "+err.Error()))
	}
	return nil
}

// printProgress prints a command's output, with a notice after each maxSilence without output, and returns the last line.
func printProgress(out io.Reader) (lastLine string) {
	lines, start := make(chan string), time.Now()
	go func() {
		defer close(lines)
		for scanner := bufio.NewScanner(out); scanner.Scan(); {
			lines <- scanner.Text()
		}
		_, _ = io.Copy(io.Discard, out) // a line that is too long to scan must not block the command
	}()
	for {
		select {
		case line, open := <-lines:
			if !open {
				return lastLine
			}
			if !exitNotice.MatchString(line) {
				lastLine = line
				printIndented(line)
			}
		case <-time.After(maxSilence):
			printIndented(fmt.Sprintf("still running, %.0f s", time.Since(start).Seconds()))
		}
	}
}

// captureOutput runs a command and returns its trimmed standard output. The error holds its standard error.
func captureOutput(ctx context.Context, stdin, name string, args ...string) (string, error) {
	var stderr strings.Builder
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Stdin, cmd.Stderr = strings.NewReader(stdin), &stderr
	out, err := cmd.Output()
	if err != nil {
		lines := slices.Compact(strings.Split(strings.TrimSpace(stderr.String()), "\n")) // kubectl repeats an error for each object
		return "", fmt.Errorf("%s: %s", filepath.Base(name), cmp.Or(strings.Join(lines, "\n"), err.Error()))
	}
	return strings.TrimSpace(string(out)), nil
}

func printIndented(text string) {
	for line := range strings.SplitSeq(text, "\n") {
		fmt.Println("      " + line)
	}
}
