package inspect

import (
	"bufio"
	"strings"
	"testing"
	"time"
)

// TestResumeLogOptions verifies that following a log does not replay it from the start, even if no line has been
// printed yet.
func TestResumeLogOptions(t *testing.T) {
	if o := resumeLogOptions(time.Time{}, 1500*time.Millisecond); o.SinceSeconds == nil || *o.SinceSeconds != 3 {
		t.Errorf("without a printed line: got %+v", o)
	}
	if o := resumeLogOptions(time.Now(), time.Hour); o.SinceTime == nil || o.SinceSeconds != nil {
		t.Errorf("after a printed line: got %+v", o)
	}
}

// TestMerge verifies that log lines are sorted by time, and that a line without a timestamp follows its predecessor.
func TestMerge(t *testing.T) {
	newLogSource := func(member string, lines ...string) *logSource {
		return &logSource{member: member, reader: bufio.NewReader(strings.NewReader(strings.Join(lines, "\n")))}
	}
	var out strings.Builder
	mergeLogs([]*logSource{
		newLogSource("a", "2026-12-22T20:00:01Z panic", "goroutine 1", "2026-12-22T20:00:04Z again"),
		newLogSource("b"), newLogSource("c", "2026-12-22T20:00:02.5Z hello", ""),
	}, logPrinter{out: &out}.print)
	if want := "a  panic\na  goroutine 1\nc  hello\na  again\n"; out.String() != want {
		t.Errorf("got\n%swant\n%s", &out, want)
	}
}
