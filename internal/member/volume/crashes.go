package volume

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"regexp"
	"runtime/debug"
	"strings"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// etcd exits the process when it cannot continue: through zap's Fatal, a panic in one of its goroutines, or a fault in
// mapped memory. The agent stores the last error and the number of failed starts on the volume, so that the next
// process can report them to the operator instead of crashing again.

// MaxCrashes is the number of consecutive failed starts after which the agent reports the crashes instead of starting
// etcd again.
const MaxCrashes = 3

// maxLastErrorBytes limits the length of the stored error.
const maxLastErrorBytes = 600

type crashRecord struct {
	FailedStarts int       `json:"failedStarts"`
	LastError    string    `json:"lastError,omitempty"`
	At           time.Time `json:"at"`
	// ApplyCrashes counts the consecutive panics in the apply loop before the last start.
	ApplyCrashes int `json:"applyCrashes,omitempty"`
}

// CrashCounter records the failed starts of etcd on one volume.
type CrashCounter struct {
	Layout Layout
	mu     sync.Mutex
	record crashRecord
}

// readCrashes returns the number of consecutive failed starts and the last error. An unreadable record counts as no
// crashes, which is safe because the count only delays retries.
func readCrashes(l Layout) (failures int, lastError string) {
	record := readCrashRecord(l)
	if cause, _ := readCrashOutput(l); cause != "" { // also after a Reset, because etcd can crash at any time
		return max(record.FailedStarts, 1), cmp.Or(record.LastError, cause)
	}
	return record.FailedStarts, record.LastError
}

// readApplyCrashes returns the number of consecutive runs that panicked while etcd applied its log, and the last panic.
func readApplyCrashes(l Layout) (count int, lastPanic string) {
	if cause, inApply := readCrashOutput(l); inApply {
		return readCrashRecord(l).ApplyCrashes + 1, cause
	}
	return 0, ""
}

// ApplyCrashes returns Disk.ApplyCrashes as of the last RecordStart, or zero after a Reset.
func (c *CrashCounter) ApplyCrashes() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.record.ApplyCrashes
}

func readCrashRecord(l Layout) crashRecord {
	var record crashRecord
	content, err := os.ReadFile(l.CrashesFile())
	if err != nil || json.Unmarshal(content, &record) != nil {
		return crashRecord{}
	}
	return record
}

// RecordStart counts a start as failed until Reset is called, and directs the Go runtime's crash output to the volume.
func (c *CrashCounter) RecordStart() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	failures, _ := readCrashes(c.Layout)
	c.record = crashRecord{FailedStarts: failures + 1, At: time.Now().UTC()}
	c.record.ApplyCrashes, _ = readApplyCrashes(c.Layout)
	// The output is truncated before the count is written, so that a kill between the two cannot count one panic twice.
	f, err := os.OpenFile(c.Layout.crashOutputFile(), os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return fmt.Errorf("create crash file: %w", err)
	}
	defer func() { _ = f.Close() }() // the runtime keeps a duplicate
	if err := debug.SetCrashOutput(f, debug.CrashOptions{}); err != nil {
		return fmt.Errorf("set crash output: %w", err)
	}
	return c.write()
}

// RecordCrash stores the error with which etcd is about to exit the process.
func (c *CrashCounter) RecordCrash(lastError string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.record.FailedStarts = max(c.record.FailedStarts, 1)
	c.record.LastError, c.record.At = TruncateMessage(lastError), time.Now().UTC()
	_ = c.write() // the process is exiting and cannot report the error
}

// Reset clears the recorded failures after a successful start.
func (c *CrashCounter) Reset() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.record = crashRecord{}
	return RemoveDurable(c.Layout.CrashesFile())
}

// AllowRetry lowers the count below MaxCrashes, which permits one more start.
func (c *CrashCounter) AllowRetry() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.record = readCrashRecord(c.Layout)
	c.record.FailedStarts = min(c.record.FailedStarts, MaxCrashes-1)
	return c.write()
}

func (c *CrashCounter) write() error {
	content, err := json.Marshal(c.record)
	if err != nil {
		return fmt.Errorf("encode starts: %w", err)
	}
	return writeDurable(c.Layout.CrashesFile(), append(content, '\n'))
}

// RecordFatalLog stores a fatal entry of etcd's log like a panic, because etcd exits on some requests in that way. It must be
// called from the goroutine that logs the entry.
func (c *CrashCounter) RecordFatalLog(message string) {
	if stack := string(debug.Stack()); !strings.Contains(stack, etcd.CommitFrame) { // a failure of the disk says nothing about the entry
		_ = os.WriteFile(c.Layout.crashOutputFile(), fmt.Appendf(nil, "panic: %s\n\n%s", TruncateMessage(message), stack), 0o600) // the process is exiting
	}
}

// causeLine matches the line of a crash output that names the cause. The runtime omits that line for some fatal errors.
var causeLine = regexp.MustCompile(`^(panic:|fatal error:|\[signal |SIG[A-Z]+:)`)

// readCrashOutput returns the cause that the Go runtime wrote if the last run crashed, and
// whether etcd panicked while it applied an entry. A fatal error never counts as that: it comes from memory or the disk.
func readCrashOutput(l Layout) (cause string, inApply bool) {
	f, err := os.Open(l.crashOutputFile())
	if err != nil {
		return "", false
	}
	defer func() { _ = f.Close() }()
	scanner := bufio.NewScanner(io.LimitReader(f, 64<<10))
	for goroutines := 0; goroutines < 2 && scanner.Scan(); { // the first goroutine is the one that crashed
		switch line := strings.TrimSpace(scanner.Text()); {
		case cause == "" && causeLine.MatchString(line):
			cause = TruncateMessage(strings.TrimSuffix(line, " [recovered]"))
		case strings.HasPrefix(line, "goroutine "):
			goroutines++
			cause = cmp.Or(cause, "a fatal error of the Go runtime")
		case strings.Contains(line, etcd.ApplyFrame):
			return cause, strings.HasPrefix(cause, "panic:")
		}
	}
	return cause, false
}

// TruncateMessage cuts a message to maxLastErrorBytes and marks the cut with "...".
func TruncateMessage(s string) string {
	if len(s) <= maxLastErrorBytes {
		return s
	}
	return s[:maxLastErrorBytes] + "..."
}
