package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
)

// histogram holds cumulative counts by their upper bound in seconds.
type histogram map[float64]float64

// diskHistograms holds the durations of WAL syncs and of database commits, by member.
type diskHistograms map[string]struct{ fsync, commit histogram }

// readDiskHistograms omits members that do not answer. A scrape costs CPU, so it belongs between measured windows.
func (s *benchCluster) readDiskHistograms(ctx context.Context) diskHistograms {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	histograms := diskHistograms{}
	for ordinal := range int(s.object.Spec.Replicas) {
		name := s.memberName(ordinal)
		metrics, err := s.b.clientset.CoreV1().Pods(namespace).ProxyGet("http", name, "2381", "metrics", nil).DoRaw(ctx)
		if err != nil {
			printNote("the metrics of %s cannot be read: %v", name, err)
			continue
		}
		histograms[name] = struct{ fsync, commit histogram }{
			parseHistogram(string(metrics), "etcd_disk_wal_fsync_duration_seconds"), parseHistogram(string(metrics), "etcd_disk_backend_commit_duration_seconds"),
		}
	}
	return histograms
}

func parseHistogram(metrics, name string) histogram {
	h := histogram{}
	for line := range strings.Lines(metrics) {
		if labels, found := strings.CutPrefix(line, name+"_bucket{"); found {
			bound, _ := strconv.ParseFloat(labelValue(labels, "le"), 64)
			h[bound] = numberAfter(labels, "}")
		}
	}
	return h
}

func (d diskHistograms) printSince(before diskHistograms, description string) {
	for _, name := range slices.Sorted(maps.Keys(d)) {
		printNote("  %s, %s, as ms:count: fsync%s; commit%s", description, name,
			d[name].fsync.formatSince(before[name].fsync), d[name].commit.formatSince(before[name].commit))
	}
}

// formatSince lists the new observations of each bucket that has any.
func (h histogram) formatSince(before histogram) (text string) {
	below := 0.0
	for _, bound := range slices.Sorted(maps.Keys(h)) {
		count := h[bound] - before[bound]
		if count != below {
			text += fmt.Sprintf(" <=%.0f:%.0f", 1000*bound, count-below)
		}
		below = count
	}
	return text
}
