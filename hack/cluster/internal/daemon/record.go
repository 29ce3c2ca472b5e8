package daemon

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"syscall"
	"time"
)

// record uniquely identifies a daemon's process, even if its PID is reused.
type record struct {
	PID int `json:"pid"`
	// StartTicks is the start time of the process, in clock ticks since boot.
	StartTicks uint64 `json:"started"`
	// BootID is the kernel's boot ID. It invalidates the record after a reboot.
	BootID string `json:"boot"`
}

func (s Set) recordPath(name string) string { return filepath.Join(s.Dir, name+".json") }

func (s Set) saveRecord(name string, pid int) error {
	startTicks, _, err := readProcStat(pid)
	if err != nil {
		return fmt.Errorf("%s ended as soon as it started; see its log", name)
	}
	text, err := json.Marshal(record{PID: pid, StartTicks: startTicks, BootID: bootID()})
	if err != nil {
		return err
	}
	return os.WriteFile(s.recordPath(name), text, 0o644)
}

func (s Set) loadRecord(name string) (record, error) {
	text, err := os.ReadFile(s.recordPath(name))
	if err != nil {
		return record{}, err
	}
	var r record
	if err := json.Unmarshal(text, &r); err != nil {
		return record{}, fmt.Errorf("record of %s: %w", name, err)
	}
	return r, nil
}

func (r record) isRunning() bool {
	startTicks, zombie, err := readProcStat(r.PID)
	return err == nil && !zombie && startTicks == r.StartTicks && r.BootID == bootID()
}

func (r record) signal(sig syscall.Signal) {
	if r.isRunning() {
		_ = syscall.Kill(r.PID, sig)
	}
}

// waitForExit reports whether the process exited within the timeout.
func (r record) waitForExit(ctx context.Context, timeout time.Duration) bool {
	deadline := time.Now().Add(timeout)
	for r.isRunning() {
		if time.Now().After(deadline) || ctx.Err() != nil {
			return false
		}
		time.Sleep(10 * time.Millisecond)
	}
	return true
}

// readProcStat returns the start time of a process, and whether it has exited without being reaped.
func readProcStat(pid int) (startTicks uint64, zombie bool, err error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0, false, err
	}
	return parseStat(text)
}

// parseStat reads fields 3 (state) and 22 (start time) of /proc/PID/stat. The name in field 2 may contain spaces and
// parentheses.
func parseStat(text []byte) (startTicks uint64, zombie bool, err error) {
	fields := bytes.Fields(text[bytes.LastIndexByte(text, ')')+1:])
	if len(fields) < 20 {
		return 0, false, fmt.Errorf("unexpected /proc stat: %q", text)
	}
	startTicks, err = strconv.ParseUint(string(fields[19]), 10, 64)
	return startTicks, fields[0][0] == 'Z' || fields[0][0] == 'X', err
}

func bootID() string {
	id, _ := os.ReadFile("/proc/sys/kernel/random/boot_id")
	return string(bytes.TrimSpace(id))
}

// PID returns the daemon's process ID, or 0 if it is not running.
func (s Set) PID(name string) int {
	if r, err := s.loadRecord(name); err == nil && r.isRunning() {
		return r.PID
	}
	return 0
}

// RemoveStaleRecord deletes the record of a daemon that is no longer running.
func (s Set) RemoveStaleRecord(name string) {
	if !s.IsRunning(name) {
		_ = os.Remove(s.recordPath(name))
	}
}

// StartTime returns when the daemon was started, or the zero time if it has no record.
func (s Set) StartTime(name string) time.Time {
	st, err := os.Stat(s.recordPath(name))
	if err != nil {
		return time.Time{}
	}
	return st.ModTime()
}
