//go:build envtest

package fleet

import (
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/test/tier"
)

// TestFleet takes 50 clusters through their life with idle polling on. Half of them share a namespace.
func TestFleet(t *testing.T) {
	tier.Declare(t, 84*tier.Seconds, tier.MainPath)
	f := newFixture(t)
	operator := f.startOperator(OperatorOptions{Args: []string{"--idle-polling-above=0"}})
	all := slices.Concat(f.NewClusters(25, "shared"), f.NewClusters(25, ""))
	isDisconnected := func(c *Cluster) bool { return c.Connections() == 0 }

	f.runStep("create", func(f fixture) {
		f.forEach("creating", all, (*Cluster).Create)
		f.awaitReady(all)
		f.await("idle polling", all, isDisconnected)
		f.wantDisruptions(all, 0, 0)
	})

	// No Kubernetes event shows these changes. The poll finds them while the next steps change the other clusters.
	polled, busy := all[:2], all[2:]
	ResetStats(all...)
	leader, err := polled[0].ChangeLeader(t.Context())
	f.must(err)
	polled[1].StopCompacting()

	f.runStep("lose members", func(f fixture) {
		stopped, corrupt := all[10:20], all[20:30]
		setBehavior(stopped, Stopped, 0)
		setBehavior(corrupt, Corrupt, 1)
		f.await("the reports", stopped, (*Cluster).WasUnready)
		f.await("new members", corrupt, isRepaired)
		setBehavior(stopped, Healthy, 0)
		f.awaitReady(all)
		f.wantDisruptions(stopped, 0, 0)
		f.wantDisruptions(corrupt, 1, 1)
		f.wantAlwaysReady(slices.Concat(all[2:10], all[30:]))
	})
	f.runStep("roll", func(f fixture) {
		ResetStats(busy...)
		f.updateVersion(busy)
		f.await("the new version", busy, isUpdated)
		f.wantDisruptions(busy, Replicas, 0)
	})
	f.runStep("poll", func(f fixture) {
		const limit = 75 * time.Second // A full reconcile is due only after four minutes.
		f.must(f.AwaitAll(t.Context(), "the new leader", limit, polled[:1], func(c *Cluster) bool { return c.Object().Status.Leader == leader }))
		f.must(f.AwaitAll(t.Context(), "a comparison", limit, polled[1:], func(c *Cluster) bool { return c.Stats().Hashes == Replicas }))
	})
	f.runStep("delete", func(f fixture) {
		degraded := all[20:30] // Idle clusters have no connections that could be left.
		setBehavior(degraded, Stopped, 2)
		f.await("connections", degraded, func(c *Cluster) bool { return !c.IsReady() && c.Connections() > 0 })
		f.awaitMetrics(operator, all, true)
		f.forEach("deleting", all, (*Cluster).Delete)
		f.must(f.AwaitAll(t.Context(), "the end of all connections", 30*time.Second, all, isDisconnected)) // before their idle timeout
		f.awaitMetrics(operator, all, false)
	})
}
