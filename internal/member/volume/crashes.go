package volume

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"strings"
	"sync"
	"time"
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
	if record.LastError == "" && record.FailedStarts > 0 {
		record.LastError = readCrashOutput(l)
	}
	return record.FailedStarts, record.LastError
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
	c.record = crashRecord{FailedStarts: readCrashRecord(c.Layout).FailedStarts + 1, At: time.Now().UTC()}
	if err := c.write(); err != nil {
		return err
	}
	f, err := os.OpenFile(c.Layout.crashOutputFile(), os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return fmt.Errorf("create crash file: %w", err)
	}
	defer func() { _ = f.Close() }() // the runtime keeps a duplicate
	if err := debug.SetCrashOutput(f, debug.CrashOptions{}); err != nil {
		return fmt.Errorf("set crash output: %w", err)
	}
	return nil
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

// readCrashOutput returns the first "panic:" or "fatal error:" line that the Go runtime wrote at the last crash.
func readCrashOutput(l Layout) string {
	f, err := os.Open(l.crashOutputFile())
	if err != nil {
		return ""
	}
	defer func() { _ = f.Close() }()
	scanner := bufio.NewScanner(io.LimitReader(f, 64<<10))
	for scanner.Scan() {
		line := strings.TrimSpace(scanner.Text())
		if strings.HasPrefix(line, "panic:") || strings.HasPrefix(line, "fatal error:") {
			return TruncateMessage(line)
		}
	}
	return ""
}

// TruncateMessage cuts a message to maxLastErrorBytes and marks the cut with "...".
func TruncateMessage(s string) string {
	if len(s) <= maxLastErrorBytes {
		return s
	}
	return s[:maxLastErrorBytes] + "..."
}
