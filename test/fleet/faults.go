package fleet

import (
	"context"
	"fmt"
	"slices"
	"time"
)

// Behavior is the way in which a member fails, if any.
type Behavior int

const (
	// Healthy is the initial behavior.
	Healthy Behavior = iota
	// Stopped refuses connections, and the pod is not ready.
	Stopped
	// Hanging accepts requests and never responds, and the pod is not ready.
	Hanging
	// Lying responds with the attacks of package hostile in turn, and the pod stays ready.
	Lying
	// Flapping is alternately stopped and healthy, for flapInterval each.
	Flapping
	// Corrupt reports that its database is corrupt, until it gets a new volume.
	Corrupt
)

const flapInterval = 500 * time.Millisecond

// SetBehavior changes the behavior of the members with these ordinals. Their pods follow shortly afterwards.
func (c *Cluster) SetBehavior(behavior Behavior, ordinals ...int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, n := range ordinals {
		c.members[n].behavior = behavior
	}
	c.propagateChange()
}

// SetAgentDelay delays every report of the agents.
func (c *Cluster) SetAgentDelay(delay time.Duration) {
	for _, m := range c.members {
		m.Delay.Store(int64(delay))
	}
}

// ChangeLeader makes the next member the leader, and returns its name. No Kubernetes object shows the change.
func (c *Cluster) ChangeLeader(ctx context.Context) (string, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	leader := c.raft.Leader()
	next := c.members[(slices.IndexFunc(c.members[:], func(m *member) bool { return m.id() == leader })+1)%Replicas]
	return string(next.name), c.raft.MoveLeader(ctx, leader, next.id())
}

// StopCompacting makes the last key hash two days old, and produces no further ones. A comparison is then due.
func (c *Cluster) StopCompacting() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.raft.nextCompaction, c.raft.compactedAt = time.Time{}, time.Time{}
	for _, m := range c.members {
		m.hashedAt = time.Now().Add(-48 * time.Hour)
	}
}

// MeasureNotice makes a member of a Ready cluster hang until the Ready condition shows it. It returns the time from
// the change of the pod to that of the condition.
func (c *Cluster) MeasureNotice(ctx context.Context, timeout time.Duration) (time.Duration, error) {
	if err := c.fleet.AwaitAll(ctx, "a Ready cluster", timeout, []*Cluster{c}, (*Cluster).IsReady); err != nil {
		return 0, err
	}
	ResetStats(c)
	c.SetBehavior(Hanging, Replicas-1)
	defer c.SetBehavior(Healthy, Replicas-1)
	var stats Stats
	err := c.fleet.Await(ctx, "the report of a hanging member", timeout, func() error {
		if stats = c.Stats(); stats.PodUnready.IsZero() || stats.Unready.IsZero() {
			return fmt.Errorf("there is none for %s", c)
		}
		return nil
	})
	return max(0, stats.Unready.Sub(stats.PodUnready)), err
}
