//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"os"
	"strings"
)

// readWriteLog returns the operator's writes in order, across restarts, since it was started with its fault.
func (op *sweepOperator) readWriteLog() writeLog {
	text, err := os.ReadFile(op.path("writes"))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		op.c.t.Errorf("read the writes: %v", err)
	}
	var entries writeLog
	for line := range strings.Lines(string(text)) {
		fields := strings.SplitN(strings.TrimSuffix(line, "\n"), "\t", 3)
		if len(fields) == 3 {
			entries = append(entries, writeEntry{fields[1], fields[2]})
		}
	}
	return entries
}

// writeEntry is one write of the operator and its result.
type writeEntry struct{ name, result string }

type writeLog []writeEntry

// committedNames returns the names of the writes that took effect.
func (l writeLog) committedNames() []string {
	var names []string
	for _, w := range l {
		if w.isCommitted() {
			names = append(names, w.name)
		}
	}
	return names
}

func (w writeEntry) isCommitted() bool {
	return strings.HasPrefix(w.result, "2") || strings.HasPrefix(w.result, "OK")
}

// hasFault reports whether the targeted write occurred and the fault was injected into it.
func (l writeLog) hasFault(fc faultCase) bool {
	for _, w := range l {
		if w.name == fc.write && strings.HasSuffix(w.result, faultModes[fc.mode]) {
			return fc.mode == "fail" || w.isCommitted()
		}
	}
	return false
}

// membershipChanges summarizes the changes to etcd's member list.
func (l writeLog) membershipChanges() string {
	return fmt.Sprintf("%d added, %d promoted, %d removed",
		l.count("etcd MemberAdd"), l.count("etcd MemberPromote"), l.count("etcd MemberRemove"))
}

// count returns the number of calls of the method that took effect.
func (l writeLog) count(method string) (n int) {
	for _, w := range l {
		if name, _, _ := strings.Cut(w.name, "#"); name == method && w.isCommitted() {
			n++
		}
	}
	return n
}

func (l writeLog) String() string {
	var text strings.Builder
	for _, w := range l {
		fmt.Fprintf(&text, "%s: %s\n", w.name, w.result)
	}
	return text.String()
}
