package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/hack/internal/quiet"
	"github.com/quorate/quorate/hack/internal/subprocess"
)

func main() {
	wait := flag.Bool("wait", false, "wait for another run in this checkout to end")
	serial := flag.Bool("serial", littleMemory(), "run one stage at a time")
	flag.Parse()
	if flag.NArg() == 0 {
		fmt.Fprintln(os.Stderr, "usage: stages [-wait] [-serial] LIST [STAGE...]")
		os.Exit(2)
	}
	err := run(flag.Arg(0), flag.Args()[1:], *wait, *serial, quiet.NewWriter(os.Stdout))
	if err == nil {
		return
	}
	fmt.Fprintln(os.Stderr, err)
	var interrupted subprocess.Interrupted
	if errors.As(err, &interrupted) {
		os.Exit(interrupted.ExitCode())
	}
	os.Exit(1)
}

func run(path string, names []string, wait, serial bool, out *quiet.Writer) error {
	if err := os.MkdirAll(filepath.Dir(lockFile), 0o755); err != nil {
		return err
	}
	all, err := readList(path)
	if err != nil {
		return err
	}
	l, err := all.only(names)
	if err != nil {
		return err
	}
	if serial || len(names) > 0 {
		l = l.serial()
	}
	held, err := lock(l.command, wait, out)
	if err != nil {
		return err
	}
	defer held.Close()
	began := time.Now()
	took, err := l.run(out)
	fmt.Fprintf(out, "\n%s", took)
	if err == nil {
		fmt.Fprintf(out, "== %s passed in %s\n", l.command, since(began))
	}
	if flaky := flakySince(began); len(flaky) > 0 {
		fmt.Fprintf(out, "== Flaky: these failed, then passed by themselves. Both logs of each:\n   %s\n", strings.Join(flaky, "\n   "))
	}
	return err
}

// littleMemory says that this machine may not hold a linter, a browser and a Kubernetes at once.
func littleMemory() bool {
	const enough = 12 << 20 // KiB
	var total int
	text, _ := os.ReadFile("/proc/meminfo")
	_, _ = fmt.Sscanf(string(text), "MemTotal: %d", &total) // unknown is little
	return total < enough
}

// flakySince are the folders that hack/gotest made for flaky tests.
func flakySince(t time.Time) []string {
	folders, _ := filepath.Glob("dist/test/flaky/*")
	return slices.DeleteFunc(folders, func(folder string) bool {
		info, err := os.Stat(folder)
		return err != nil || info.ModTime().Before(t)
	})
}

func since(t time.Time) string { return brief(time.Since(t).Round(time.Second)) }

// brief is 5m for what Go calls 5m0s.
func brief(d time.Duration) string { return strings.Replace(d.String(), "m0s", "m", 1) }
