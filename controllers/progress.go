package controllers

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
)

const (
	// An action has no effect if it succeeds maxRepeats times in a row, for at least maxRepeatTime. A few repeats are
	// normal while the cache catches up.
	maxRepeats    = 20
	maxRepeatTime = 30 * time.Second
	// maxPositions bounds the memory for one cluster. It is the length of the longest cycle that is detected.
	maxPositions = 64
)

// progressTracker notices that a cluster does not advance. Only the reconcile of that cluster uses it.
type progressTracker struct {
	generation int64
	// positions are the hashes of the latest distinct values of plan.Progress.Position. Returning to one of them is no
	// progress, so that a flapping member or a cycle of actions counts as stalled.
	positions  [][sha256.Size]byte
	advancedAt time.Time

	// lastAction has succeeded repeats times in a row, starting at repeatsSince.
	lastAction   string
	repeats      int
	repeatsSince time.Time
}

// progressTrackerOf returns the tracker for the current spec of a cluster.
func (r *EtcdClusterReconciler) progressTrackerOf(c *v1alpha1.EtcdCluster) *progressTracker {
	t := &r.clusters.of(c).progress
	if t.generation != c.Generation {
		*t = progressTracker{generation: c.Generation}
	}
	return t
}

// isStalled records the progress, and reports whether its patience has run out. A new tracker continues a stall that
// the status already reports.
func (t *progressTracker) isStalled(c *v1alpha1.EtcdCluster, progress plan.Progress, now time.Time) bool {
	if progress.Position == "" {
		t.positions = nil
		return false
	}
	if position := sha256.Sum256([]byte(progress.Position)); !slices.Contains(t.positions, position) {
		t.advancedAt = now
		if t.positions == nil && findNoProgress(c) != nil {
			t.advancedAt = time.Time{}
		}
		t.positions = append(t.positions[max(0, len(t.positions)-maxPositions+1):], position)
	}
	return now.Sub(t.advancedAt) >= time.Duration(progress.PatienceSeconds)*time.Second
}

// sinceProgress returns the time since the cluster last advanced. It returns zero and false if no progress is expected.
func (t *progressTracker) sinceProgress(now time.Time) (_ time.Duration, expected bool) {
	if t.positions == nil {
		return 0, false
	}
	return now.Sub(t.advancedAt), true
}

// findNoProgress returns the Stalled condition if it reports that the current spec makes no progress, and nil otherwise.
func findNoProgress(c *v1alpha1.EtcdCluster) *metav1.Condition {
	stalled := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionStalled)
	if stalled == nil || stalled.Reason != string(reason.NoProgress) || stalled.ObservedGeneration != c.Generation {
		return nil
	}
	return stalled
}

// checkEffect counts a decision that was carried out without an error. It returns an OverrideError if a write to
// Kubernetes keeps succeeding, and the planner keeps asking for it.
func (t *progressTracker) checkEffect(d decision.Decision, now time.Time) error {
	if d.Reason == reason.Overridden {
		return nil // repeatsSince is kept, so that the retry after a minute does not delay other work again.
	}
	description := action.Describe(d.Action)
	if d.Action == nil || description.String() != t.lastAction {
		t.lastAction, t.repeats, t.repeatsSince = description.String(), 0, now
	}
	if t.repeats++; !t.isRepeating() || now.Sub(t.repeatsSince) < maxRepeatTime {
		return nil
	}
	err := &act.OverrideError{Message: fmt.Sprintf("an admission policy or another controller keeps undoing %q", description)}
	switch apply, isApply := d.Action.(action.Apply); {
	case isApply:
		err.Objects = apply.Objects
	case !description.Deferrable:
		return nil // Later rules depend on the action. isStalled reports it.
	}
	t.repeats = 0 // The retry may succeed.
	return err
}

func (t *progressTracker) isRepeating() bool { return t.repeats >= maxRepeats }
