package main

import (
	"cmp"
	"slices"
	"time"
)

// attempt is one operation in the writer's history. See test/e2e/client for the fields. Times are Unix nanoseconds on
// this machine's clock.
type attempt struct {
	Kind   string `json:"kind"`
	Write  int    `json:"write"` // sequence number of the write, shared by its retries
	Call   int64  `json:"call"`
	Return int64  `json:"return"`
	Error  string `json:"error"`
}

// history records all operations of a writer.
type history struct {
	Skipped    int       `json:"skipped"`
	Operations []attempt `json:"operations"`
}

// window is the time interval [from, to) that a result covers.
type window struct{ from, to time.Time }

func (w window) contains(unixNanos int64) bool {
	return unixNanos >= w.from.UnixNano() && unixNanos < w.to.UnixNano()
}

func (w window) duration() time.Duration { return w.to.Sub(w.from) }

// writeStats summarizes the writes in one window of a history.
type writeStats struct {
	gap             time.Duration // longest interval between two successful writes
	gapStart        time.Time
	writes          int            // writes that were started
	failedWrites    int            // writes that were started or scheduled, but never succeeded
	attemptsByError map[string]int // failed attempts only
}

// failedAttempts returns the total number of failed attempts.
func (t writeStats) failedAttempts() (n int) {
	for _, count := range t.attemptsByError {
		n += count
	}
	return n
}

// summarize computes statistics for the writes that started in w. A missing sequence number is a write that was
// scheduled but never sent, and counts as failed.
func (h history) summarize(w window) writeStats {
	stats := writeStats{attemptsByError: map[string]int{}}
	firstCall, lastWrite := map[int]int64{}, 0
	succeeded := map[int]bool{}
	for _, a := range h.Operations {
		if a.Kind != "put" {
			continue
		}
		if callTime, found := firstCall[a.Write]; !found || a.Call < callTime {
			firstCall[a.Write] = a.Call
		}
		lastWrite = max(lastWrite, a.Write)
		if a.Error == "" {
			succeeded[a.Write] = true
		} else if w.contains(a.Call) {
			stats.attemptsByError[a.Error]++
		}
	}
	inWindow := false
	for n := 1; n <= lastWrite; n++ {
		if callTime, found := firstCall[n]; found {
			inWindow = w.contains(callTime)
			if inWindow {
				stats.writes++
			}
		}
		if inWindow && !succeeded[n] {
			stats.failedWrites++
		}
	}
	stats.gap, stats.gapStart = h.longestGap(w)
	return stats
}

// longestGap returns the longest interval between two successful writes that overlaps w, and its start. If no write
// succeeded before or after the interval, the edge of the window is used. A history without successful writes is
// therefore one gap.
func (h history) longestGap(w window) (longest time.Duration, start time.Time) {
	var successes []int64
	for _, a := range h.Operations {
		if a.Kind == "put" && a.Error == "" {
			successes = append(successes, a.Return)
		}
	}
	slices.SortFunc(successes, cmp.Compare)
	from, to := w.from.UnixNano(), w.to.UnixNano()
	previous := from
	for _, s := range append(successes, to) {
		if s < from {
			previous = s
			continue
		}
		if gap := time.Duration(s - previous); gap > longest {
			longest, start = gap, time.Unix(0, previous)
		}
		previous = s
		if s >= to {
			break
		}
	}
	return longest, start
}

// slowWrites returns the number of attempts to write that started in w and took longer than limit, and the longest duration.
func (h history) slowWrites(w window, limit time.Duration) (count int, longest time.Duration) {
	for _, a := range h.Operations {
		if took := time.Duration(a.Return - a.Call); a.Kind == "put" && w.contains(a.Call) {
			if longest = max(longest, took); took > limit {
				count++
			}
		}
	}
	return count, longest
}

// firstSuccess returns the time of the first acknowledgement of a write after start, or the zero time.
func (h history) firstSuccess(start time.Time) (first time.Time) {
	for _, a := range h.Operations {
		if at := time.Unix(0, a.Return); a.Kind == "put" && a.Error == "" && at.After(start) && (first.IsZero() || at.Before(first)) {
			first = at
		}
	}
	return first
}
