//go:build faults

package fault

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
)

// The fault modes. The package comment describes them.
const (
	modeFail = "fail"
	modeLose = "lose"
	modeDie  = "die"
)

// writeCounts counts the writes of this process. total includes every attempt. byKind excludes rejected writes, so a
// write keeps its name while it is retried.
var writeCounts struct {
	sync.Mutex
	total  int
	byKind map[string]int
}

// write is one attempt to write.
type write struct {
	number     int
	kind, name string
	mode       string // the fault to inject, or empty for none
}

// startWrite counts a write and checks whether QUORATE_FAULT selects it.
func startWrite(kind string) *write {
	writeCounts.Lock()
	defer writeCounts.Unlock()
	if writeCounts.byKind == nil {
		writeCounts.byKind = map[string]int{}
	}
	writeCounts.total++
	writeCounts.byKind[kind]++
	w := &write{number: writeCounts.total, kind: kind, name: fmt.Sprintf("%s#%d", kind, writeCounts.byKind[kind])}
	if faultSpec := os.Getenv("QUORATE_FAULT"); faultSpec != "" {
		colon := max(0, strings.LastIndexByte(faultSpec, ':'))
		if faultSpec[:colon] == w.name || faultSpec[:colon] == strconv.Itoa(w.number) {
			w.mode = faultSpec[colon+1:]
		}
	}
	return w
}

// rollBackCount removes a rejected write from the count of its kind.
func (w *write) rollBackCount() {
	writeCounts.Lock()
	defer writeCounts.Unlock()
	writeCounts.byKind[w.kind]--
}

// tryTriggerFault reports whether a fault of the given mode must be injected now. Only the write that creates the
// marker file gets the fault, so it occurs once.
func (w *write) tryTriggerFault(mode string) bool {
	if w.mode != mode {
		return false
	}
	marker, err := os.OpenFile(os.Getenv("QUORATE_FAULT_ONCE"), os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o644)
	if err == nil {
		_ = marker.Close()
	}
	return err == nil
}

// send performs the write and injects its fault, if any. It returns whether the request was sent and whether the
// caller may see the response. A rejection is never dropped, because it changed no state.
func (w *write) send(perform func() (result string, accepted bool)) (sent, replied bool) {
	if w.tryTriggerFault(modeFail) {
		w.rollBackCount()
		w.log("not sent")
		return false, false
	}
	result, accepted := perform()
	switch {
	case !accepted:
		w.rollBackCount()
	case w.tryTriggerFault(modeLose):
		w.log(result + ", lost")
		return true, false
	case w.tryTriggerFault(modeDie):
		w.log(result + ", died")
		os.Exit(137)
	}
	w.log(result)
	return true, true
}

// log appends one line to the QUORATE_WRITES file without buffering, so that the log is complete even if the process
// exits immediately.
func (w *write) log(result string) {
	path := os.Getenv("QUORATE_WRITES")
	if path == "" {
		return
	}
	line := fmt.Sprintf("%d\t%s\t%s\n", w.number, w.name, strings.Join(strings.Fields(result), " "))
	file, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err == nil {
		_, err = file.WriteString(line)
		_ = file.Close()
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "fault:", err)
		os.Exit(2) // A fault sweep with an incomplete log would silently skip writes.
	}
}
