package controllers

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// minOutageAge is how long all symptoms must last before a message advises deleting or giving up anything. It is longer
// than several timeouts in a row, an election, or the restart of a pod on a busy node.
const minOutageAge = 30 * time.Second

// outageTracker holds the time since which each symptom of a cluster has been observed without a break. It is safe for
// concurrent use. A restarted operator measures again.
type outageTracker struct {
	since atomic.Pointer[map[state.Symptom]time.Time]
}

// record replaces the symptoms with those of an observation. Only the reconcile of the cluster may call it.
func (t *outageTracker) record(observed *observe.Result, now time.Time) {
	since := map[state.Symptom]time.Time{}
	for _, symptom := range symptomsOf(observed) {
		since[symptom] = t.startOf(symptom, now)
	}
	t.since.Store(&since)
}

// isNew reports whether a symptom of the observation has lasted for less than minOutageAge.
func (t *outageTracker) isNew(observed *observe.Result, now time.Time) bool {
	return slices.ContainsFunc(symptomsOf(observed), func(s state.Symptom) bool { return now.Sub(t.startOf(s, now)) < minOutageAge })
}

// startOf returns now for a symptom that is not recorded.
func (t *outageTracker) startOf(symptom state.Symptom, now time.Time) time.Time {
	if since := t.since.Load(); since != nil {
		if start, found := (*since)[symptom]; found {
			return start
		}
	}
	return now
}

func symptomsOf(observed *observe.Result) []state.Symptom {
	return (&state.Cluster{Desired: observed.Desired, Observation: observed.Observation}).Symptoms()
}
