//go:build envtest

package fleet

import (
	"slices"
	"testing"
)

// TestRolloutsTakeTurns verifies that a limit of one rollout holds with idle polling, and across a restart of the operator.
func TestRolloutsTakeTurns(t *testing.T) {
	f := newFixture(t)
	clusters := slices.Concat(f.seed(3, "crowd"), f.seed(1, "other"))
	options := OperatorOptions{Args: []string{"--max-concurrent-rollouts=1", "--idle-polling-above=0"}}
	operator := f.startOperator(options)
	f.await("Ready", clusters, func(c *Cluster) bool { return c.WasObserved() && c.IsReady() })
	countRolling := func() int {
		n := count(clusters, func(c *Cluster) bool { return c.Stats().PodDeletions%Replicas != 0 })
		if n > 1 {
			t.Fatalf("%d clusters restart their members at once", n)
		}
		return n
	}
	f.updateVersion(clusters)
	f.await("the first restart", clusters, func(*Cluster) bool { return countRolling() == 1 })
	operator.Stop()
	f.startOperator(options)
	f.await("the new version", clusters, func(c *Cluster) bool { return countRolling() == 0 && isUpdated(c) })
	f.wantDisruptions(clusters, Replicas, 0)
}
