package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// sizeResult is the result of one operation at one size.
type sizeResult struct {
	Operation string    `json:"operation"`
	GiB       float64   `json:"gib"`
	Keys      int       `json:"keys"`
	StartTime time.Time `json:"startTime"`
	// Bytes is the exact size of the database, for a copy and a backup.
	Bytes int64 `json:"bytes,omitempty"`
	// Seconds is the time until the operation is complete and all members are back.
	Seconds float64 `json:"seconds"`
	// WritableSeconds is the time until writes are accepted again, for an operation that begins with an outage.
	WritableSeconds float64 `json:"writableSeconds,omitempty"`
	// GapSeconds is the longest time between two acknowledged writes. Like FailedWrites, it excludes that outage.
	GapSeconds   float64 `json:"gapSeconds"`
	FailedWrites int     `json:"failedWrites"`
	footprint
	Detail string `json:"detail,omitempty"`
	// Error is empty if the operation succeeded and the data was verified.
	Error string `json:"error,omitempty"`
}

// recordWrites needs a history with a successful write after the operation.
func (r *sizeResult) recordWrites(h history, operation window, beginsWithOutage bool) {
	if beginsWithOutage {
		first := h.firstSuccess(operation.from)
		r.WritableSeconds = first.Sub(operation.from).Seconds()
		operation.from = first.Add(time.Nanosecond)
	}
	stats := h.summarize(operation)
	r.GapSeconds, r.FailedWrites = stats.gap.Seconds(), stats.failedWrites
}

func (r sizeResult) name() string { return fmt.Sprintf("size.%s.%ggib", r.Operation, r.GiB) }

func (r sizeResult) print() {
	if r.Error != "" {
		printNote("%s FAILED: %q", r.name(), r.Error)
	} else {
		printResult(r.name()+".seconds", r.Seconds, "seconds", goal{})
	}
	if r.Bytes > 0 {
		printResult(r.name()+".database.mib", toMiB(r.Bytes), "MiB", goal{})
	}
	if r.Trimmed {
		printNote("the disk was nearly full, so volumes were trimmed during the operation, which slows it")
	}
	if r.Operation == copyOperation {
		return
	}
	if r.Error == "" {
		if r.WritableSeconds > 0 {
			printResult(r.name()+".writable.seconds", r.WritableSeconds, "seconds", goal{})
		}
		printResult(r.name()+".gap.seconds", r.GapSeconds, "seconds", goal{})
		printResult(r.name()+".failed.writes", float64(r.FailedWrites), "writes", goal{})
	}
	if r.Operation == restoreOperation && r.JobCPURatio > 0 {
		printResult(r.name()+".job.cpu.ratio", r.JobCPURatio, "ratio", atMost(0.4))
	}
	for _, component := range slices.Sorted(maps.Keys(r.PeakMiB)) {
		printResult(r.name()+"."+component+".peak.mib", r.PeakMiB[component], "MiB", goal{})
	}
	printResult(r.name()+".disk.peak.gib", r.PeakDiskGiB, "GiB", goal{})
	printResult(r.name()+".restarts", float64(r.Restarts), "restarts", atMost(0))
	printResult(r.name()+".oom.kills", float64(r.OOMKills), "kills", atMost(0))
	if r.Detail != "" {
		printNote("%s", r.Detail)
	}
}

// sizeResults holds the results of all runs, oldest first.
type sizeResults []sizeResult

// latest returns the newest result of an operation at a size, or the zero value.
func (results sizeResults) latest(operation string, size float64) sizeResult {
	for _, r := range slices.Backward(results) {
		if r.Operation == operation && r.GiB == size {
			return r
		}
	}
	return sizeResult{}
}

func (r sizeResult) succeeded() bool { return r.Seconds > 0 && r.Error == "" }

func (o sizeOptions) resultsFile() string { return filepath.Join(o.resultsDir, "size.json") }

func (o sizeOptions) loadResults() (results sizeResults, _ error) {
	text, err := os.ReadFile(o.resultsFile())
	if err == nil {
		err = json.Unmarshal(text, &results)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read %s: %w", o.resultsFile(), err)
	}
	return results, nil
}

// saveResult adds a result atomically, so that a full disk destroys no earlier one.
func (o sizeOptions) saveResult(r sizeResult) error {
	results, err := o.loadResults()
	if err != nil {
		return err
	}
	text, err := json.MarshalIndent(append(results, r), "", "  ")
	if err != nil {
		return err
	}
	if err := os.WriteFile(o.resultsFile()+".new", append(text, '\n'), 0o644); err != nil {
		return err
	}
	return os.Rename(o.resultsFile()+".new", o.resultsFile())
}

// summarize prints the ratios between the saved results for the selected sizes, and draws their chart.
func (o sizeOptions) summarize() error {
	sizes, sizesErr := o.parseSizes()
	results, err := o.loadResults()
	if err := errors.Join(sizesErr, err); err != nil {
		return err
	}
	if !slices.ContainsFunc(results, func(r sizeResult) bool { return slices.Contains(sizes, r.GiB) }) {
		return fmt.Errorf("%s has no results for %s GiB. Run make bench BENCH_ONLY=size", o.resultsFile(), o.sizes)
	}
	results.printRatios(sizes)
	chart := filepath.Join(o.resultsDir, "size.svg")
	printNote("results: %s; chart: %s", o.resultsFile(), chart)
	return os.WriteFile(chart, []byte(results.drawChart(sizes)), 0o644)
}

var copyRatioGoals = map[string]goal{backupOperation: atMost(8), restoreOperation: atMost(10)}

// printRatios compares each operation with the copy, and with itself at the next smaller size.
func (results sizeResults) printRatios(sizes []float64) {
	for _, operation := range sizeOperations {
		var smaller sizeResult
		for _, size := range sizes {
			r, baseline := results.latest(operation.name, size), results.latest(copyOperation, size)
			if r.Error != "" {
				printNote("%s FAILED", r.name())
			}
			if r.succeeded() && baseline.succeeded() && operation.name != copyOperation {
				printResult(r.name()+".copy.ratio", r.Seconds/baseline.Seconds, "ratio", copyRatioGoals[operation.name])
			}
			if inPlace := results.latest(inPlaceOperation, size); r.succeeded() && inPlace.succeeded() && operation.name == toTimeOperation {
				printResult(fmt.Sprintf("size.restore.time.%ggib.ratio", size), r.WritableSeconds/inPlace.WritableSeconds, "ratio", atMost(1.2))
			}
			if r.succeeded() && smaller.succeeded() {
				r.printGrowth(smaller)
			}
			smaller = r
		}
	}
}

func (r sizeResult) printGrowth(smaller sizeResult) {
	name, target := fmt.Sprintf("size.%s.%gto%g", r.Operation, smaller.GiB, r.GiB), goal{}
	if smaller.GiB == 2 && r.GiB == 6 && r.Operation != copyOperation {
		target = atMost(4)
	}
	printResult(name+".growth", r.Seconds/smaller.Seconds, "ratio", target)
	if smaller.WritableSeconds > 0 {
		printResult(name+".writable.growth", r.WritableSeconds/smaller.WritableSeconds, "ratio", target)
	}
}
