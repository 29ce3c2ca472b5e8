package fake

import (
	"context"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
)

// FaultTiming selects whether a fault occurs before or after the call takes effect.
type FaultTiming string

const (
	// Before fails the call before it reaches the cluster.
	Before FaultTiming = "before"
	// After applies the call and then fails it, as if the response were lost.
	After FaultTiming = "after"
)

type fault struct {
	method string
	timing FaultTiming
	err    error
}

// Fail makes the next call of a method, such as "AddLearner", fail with err.
func (c *Cluster) Fail(method string, timing FaultTiming, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.faults = append(c.faults, fault{method, timing, err})
}

// Calls returns all calls except MemberList, in order and with their arguments.
func (c *Cluster) Calls() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.calls)
}

// invoke records a call and applies it. The call fails if a fault was injected or the cluster has no quorum.
func (c *Cluster) invoke(description string, apply func() error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	method, _, _ := strings.Cut(description, " ")
	if method != "MemberList" {
		c.calls = append(c.calls, description)
	}
	injectedFault := fault{}
	if i := slices.IndexFunc(c.faults, func(f fault) bool { return f.method == method }); i >= 0 {
		injectedFault = c.faults[i]
		c.faults = slices.Delete(c.faults, i, i+1)
	}
	if injectedFault.timing == Before {
		return injectedFault.err
	}
	if !c.hasQuorum() {
		return context.DeadlineExceeded
	}
	if err := apply(); err != nil {
		return err
	}
	return injectedFault.err
}

// Members returns the member list, even without quorum.
func (c *Cluster) Members() etcd.Members {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.members)
}

// Leader returns the leader's ID, or zero if there is no leader.
func (c *Cluster) Leader() etcd.MemberID {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.leader
}

// SetDown stops or restarts a member.
func (c *Cluster) SetDown(id etcd.MemberID, down bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.down[id] = down
	if c.leader == 0 || c.leader == id && down {
		c.electLeader()
	}
}

// SetRecentlyConnected sets whether a member has been connected for less than five seconds.
func (c *Cluster) SetRecentlyConnected(id etcd.MemberID, recent bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.recentlyConnected[id] = recent
}

// Start simulates the first start of an added member, which publishes its name and client URL. The member lags until
// CatchUp is called.
func (c *Cluster) Start(id etcd.MemberID, name etcd.MemberName, clientURL string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if i := c.indexOf(id); i >= 0 {
		c.members[i].Name, c.members[i].ClientURLs = name, []string{clientURL}
		c.down[id] = false
	}
}

// CatchUp marks a learner as caught up with the leader's log.
func (c *Cluster) CatchUp(id etcd.MemberID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.lagging, id)
}

// SetCorrupt raises the CORRUPT alarm of a member.
func (c *Cluster) SetCorrupt(id etcd.MemberID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.corrupt[id] = true
}

// HasCorruptAlarm reports whether the CORRUPT alarm of a member is raised.
func (c *Cluster) HasCorruptAlarm(id etcd.MemberID) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.corrupt[id]
}

// DowngradeTarget returns the minor version of the downgrade in progress, or "" if there is none.
func (c *Cluster) DowngradeTarget() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.downgradeTarget
}

// SetHash sets the hash that every member returns for revisions up to and including hash.Revision.
func (c *Cluster) SetHash(hash etcdclient.HashKV) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.hash = hash
}
