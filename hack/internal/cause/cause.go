// Package cause finds in the output of a failed command what was at fault with
// the machine, and says it in one line with a way out. It tries failed downloads again.
package cause

import (
	"bytes"
	"io"
	"regexp"
)

type cause struct {
	pattern *regexp.Regexp
	advice  string
}

// The patterns are of what builds say: tests fill disks and cut networks themselves.
var causes = []cause{
	{regexp.MustCompile(`(go-build|/pkg/mod/|/pkg/tool/|\.images/|\.(cluster|embedded)/bin/|^go: ).*(no space left on device|disk quota exceeded)`),
		"The disk is full. Free some space, or put Go's cache on another disk with GOCACHE. " + again},
	{regexp.MustCompile(`(/pkg/tool/|compile|link|golangci-lint).*(signal: killed|cannot allocate memory)`),
		"The machine ran out of memory. Close other programs, or compile one package at a time: export GOMAXPROCS=1. " + again},
	{regexp.MustCompile(`(Get|read) "` + moduleURL + `": |reading ` + moduleURL + `: (429|5\d\d) `), downloadFailed},
	// apt, npm, micromamba and curl.
	{regexp.MustCompile(`Temporary failure resolving|E: Failed to fetch|^npm error (network|code E(5\d\d|CONN|TIMEDOUT))|Download error \(|^curl: \(`), downloadFailed},
	{regexp.MustCompile(`^go: .*requires go >= `),
		"Go is too old. Install the release that go.mod names from https://go.dev/dl."},
}

const (
	moduleURL      = `https?://\S+/(@|lookup/|tile/|sumdb/)\S+`
	again          = "Then run the same command again: it goes on where it stopped."
	downloadFailed = "A download failed. Check the network, or set GOPROXY to a Go module proxy that this machine reaches. " + again
)

// of returns what to do about the first known cause that a line names, or nothing.
func of(line []byte) string {
	for _, c := range causes {
		if c.pattern.Match(line) {
			return c.advice
		}
	}
	return ""
}

// finder passes on what is written, and remembers the first known cause. It
// leaves out the hundreds of lines in which go names each module that it downloads.
type finder struct {
	to         io.Writer
	found      string
	testFailed bool
	line       []byte
}

var downloading = []byte("go: downloading ")

// longest is how much of a line is looked at.
const longest = 4096

func (f *finder) Write(p []byte) (int, error) {
	var kept []byte
	for part := range bytes.Lines(p) {
		whole := part[len(part)-1] == '\n'
		if len(f.line) > 0 || !whole || !bytes.HasPrefix(part, downloading) {
			kept = append(kept, part...)
		}
		if len(f.line) < longest {
			f.line = append(f.line, part...)
		}
		if !whole {
			break
		}
		if f.found == "" {
			f.found = of(f.line)
		}
		f.testFailed = f.testFailed || bytes.Contains(f.line, []byte("--- FAIL"))
		f.line = f.line[:0]
	}
	if _, err := f.to.Write(kept); err != nil {
		return 0, err
	}
	return len(p), nil
}
