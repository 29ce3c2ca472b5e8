package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"syscall"
	"time"

	"github.com/quorate/quorate/hack/internal/cause"
	"github.com/quorate/quorate/hack/internal/quiet"
	"github.com/quorate/quorate/hack/internal/subprocess"
)

// silence is how long nothing may be said.
const silence = time.Minute

// result is how a stage ended.
type result struct {
	target    string
	digest    string
	unchanged bool // it did not run
	took      time.Duration
	err       error
}

// run begins each stage when those that it waits for have passed, and ends all at the first failure. It returns a table of
// what they took.
func (l list) run(out *quiet.Writer) (table string, failure error) {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	begun, ended := map[string]bool{}, map[string]bool{}
	results := make(chan result, len(l.stages))
	for {
		for i, s := range l.stages {
			waits := slices.ContainsFunc(l.awaited(i), func(before stage) bool { return !ended[before.target] })
			if failure == nil && !begun[s.target] && !waits {
				begun[s.target] = true
				l.begin(ctx, i, out, results)
			}
		}
		if len(ended) == len(begun) {
			return table, failure
		}
		r := <-results
		ended[r.target] = true
		table += fmt.Sprintf("   %-18s %s\n", r.target, r)
		if failure = cmp.Or(failure, l.record(r)); failure != nil {
			stop()
		}
	}
}

func (l list) begin(ctx context.Context, i int, out *quiet.Writer, results chan<- result) {
	s := l.stages[i]
	fmt.Fprintf(out, "\n== %d/%d %s: %s%s\n", i+1, len(l.stages), s.target, s.purpose, l.outlook(i))
	digest := s.digest()
	if !l.anew && digest != "" && digest == passed()[s.target] {
		fmt.Fprintf(out, "   it passed on the same files before. To run it again: %s ONLY=%s\n", l.command, s.target)
		results <- result{target: s.target, unchanged: true}
		return
	}
	go func() {
		began := time.Now()
		err := s.run(ctx, out)
		results <- result{target: s.target, digest: digest, took: time.Since(began), err: err}
	}()
}

// record keeps what the next run wants to know of a stage that passed, or returns its failure.
func (l list) record(r result) error {
	switch {
	case r.err != nil:
		return fmt.Errorf("== %s failed (%w). To run just that again: %s ONLY=%s", r.target, r.err, l.command, r.target)
	case r.unchanged:
		return nil
	}
	return errors.Join(recordTime(r.target, r.took), recordPassed(r.target, r.digest))
}

func (r result) String() string {
	took := fmt.Sprintf("%8s", brief(r.took.Round(time.Second)))
	switch {
	case r.unchanged:
		return "unchanged"
	case errors.Is(r.err, context.Canceled):
		return took + "  stopped"
	case r.err != nil:
		return took + "  failed"
	}
	return took
}

func (s stage) run(ctx context.Context, out *quiet.Writer) error {
	began := time.Now()
	defer out.Watch(silence, func() string {
		return fmt.Sprintf("   %s has run for %s\n", s.target, since(began))
	})()
	lines := &labelled{label: s.target, to: out}
	advice, err := cause.Run(ctx, lines, func(out io.Writer) error {
		command := s.command()
		command.Stdout, command.Stderr = out, out
		return subprocess.Run(ctx, command)
	})
	if len(lines.rest) > 0 {
		fmt.Fprintln(lines)
	}
	if advice != "" {
		fmt.Fprintln(out, advice)
	}
	return err
}

// command makes the target. Linux may share the processors between sessions first (autogroup), and nice then counts only
// within one. So a spare stage lowers the priority of a session of its own too.
func (s stage) command() *exec.Cmd {
	if !s.spare {
		return exec.Command("make", "--no-print-directory", s.target)
	}
	command := exec.Command("sh", "-c", `echo 19 2>/dev/null >/proc/self/autogroup; exec nice -n 19 make --no-print-directory "$0"`, s.target)
	command.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	return command
}

// labelled passes on whole lines, each after the name of its stage.
type labelled struct {
	label string
	to    io.Writer
	rest  []byte
}

func (l *labelled) Write(text []byte) (int, error) {
	l.rest = append(l.rest, text...)
	for {
		line, rest, whole := bytes.Cut(l.rest, []byte("\n"))
		if !whole {
			return len(text), nil
		}
		l.rest = rest
		if _, err := fmt.Fprintf(l.to, "%s: %s\n", l.label, line); err != nil {
			return 0, err
		}
	}
}
