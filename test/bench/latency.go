package main

import (
	"math"
	"slices"
	"time"
)

// latencies returns the sorted latencies of the writes that started in w, each from its first attempt to its first
// acknowledgement. A write that was never acknowledged counts as writerRetryTimeout.
func (h history) latencies(w window) []time.Duration {
	firstCall, firstAck := map[int]int64{}, map[int]int64{}
	for _, a := range h.Operations {
		if a.Kind != "put" {
			continue
		}
		if callTime, found := firstCall[a.Write]; !found || a.Call < callTime {
			firstCall[a.Write] = a.Call
		}
		if ackTime, found := firstAck[a.Write]; a.Error == "" && (!found || a.Return < ackTime) {
			firstAck[a.Write] = a.Return
		}
	}
	var result []time.Duration
	for write, start := range firstCall {
		if !w.contains(start) {
			continue
		}
		latency := writerRetryTimeout
		if end, found := firstAck[write]; found {
			latency = time.Duration(end - start)
		}
		result = append(result, latency)
	}
	slices.Sort(result)
	return result
}

// quantile returns the nearest-rank quantile of sorted values, or zero if there are none.
func quantile(sorted []time.Duration, fraction float64) time.Duration {
	if len(sorted) == 0 {
		return 0
	}
	return sorted[max(0, int(math.Ceil(fraction*float64(len(sorted))))-1)]
}
