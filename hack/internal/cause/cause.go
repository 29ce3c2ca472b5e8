// Package cause recognizes problems of the host, such as a full disk, in the output of a failed command, and returns
// one line of advice. It retries commands that failed because of a download.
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

// knownCauses match only the output of build tools, because tests fill disks and partition networks on purpose.
var knownCauses = []cause{
	{regexp.MustCompile(`(go-build|/pkg/mod/|/pkg/tool/|\.images/|\.(cluster|embedded)/bin/|^go: ).*(no space left on device|disk quota exceeded)`),
		"The disk is full. Free some space, or put Go's cache on another disk with GOCACHE. " + rerunAdvice},
	{regexp.MustCompile(`(/pkg/tool/|compile|link|golangci-lint).*(signal: killed|cannot allocate memory)`),
		"The machine ran out of memory. Close other programs, or compile one package at a time: export GOMAXPROCS=1. " + rerunAdvice},
	{regexp.MustCompile(`(Get|read) "` + moduleURLPattern + `": |reading ` + moduleURLPattern + `: (429|5\d\d) `), downloadAdvice},
	// These are the download errors of apt, npm, micromamba and curl.
	{regexp.MustCompile(`Temporary failure resolving|E: Failed to fetch|^npm error (network|code E(5\d\d|CONN|TIMEDOUT))|Download error \(|^curl: \(`),
		downloadAdvice},
	{regexp.MustCompile(`^go: .*requires go >= `),
		"Go is too old. Install the release that go.mod names from https://go.dev/dl."},
}

const (
	moduleURLPattern = `https?://\S+/(@|lookup/|tile/|sumdb/)\S+`
	rerunAdvice      = "Then run the same command again: it goes on where it stopped."
	downloadAdvice   = "A download failed. Check the network, or set GOPROXY to a Go module proxy that this machine reaches. " + rerunAdvice
)

// findAdvice returns the advice for the first known cause that matches the line, or "".
func findAdvice(line []byte) string {
	for _, c := range knownCauses {
		if c.pattern.Match(line) {
			return c.advice
		}
	}
	return ""
}

// outputScanner is a writer that forwards a command's output and records the advice for the first known cause in it.
// It drops the hundreds of "go: downloading" lines.
type outputScanner struct {
	out        io.Writer
	advice     string
	testFailed bool
	line       []byte
}

var downloadingPrefix = []byte("go: downloading ")

// maxLineBytes is the length at which outputScanner stops buffering a line.
const maxLineBytes = 4096

func (s *outputScanner) Write(p []byte) (int, error) {
	var output []byte
	for part := range bytes.Lines(p) {
		endsLine := part[len(part)-1] == '\n'
		if len(s.line) > 0 || !endsLine || !bytes.HasPrefix(part, downloadingPrefix) {
			output = append(output, part...)
		}
		if len(s.line) < maxLineBytes {
			s.line = append(s.line, part...)
		}
		if !endsLine {
			break
		}
		if s.advice == "" {
			s.advice = findAdvice(s.line)
		}
		s.testFailed = s.testFailed || bytes.Contains(s.line, []byte("--- FAIL"))
		s.line = s.line[:0]
	}
	if _, err := s.out.Write(output); err != nil {
		return 0, err
	}
	return len(p), nil
}
