// Package fake provides an in-memory etcd cluster for tests. It maintains a member list, rejects the same requests as
// etcd with the same errors, and supports fault injection.
package fake

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
)

// Cluster is a fake etcd cluster. It implements etcdclient.Changer.
type Cluster struct {
	mu      sync.Mutex
	id      etcd.ClusterID
	members etcd.Members
	leader  etcd.MemberID
	lastID  etcd.MemberID
	down    map[etcd.MemberID]bool
	// recentlyConnected holds the members that have been connected for less than five seconds.
	recentlyConnected map[etcd.MemberID]bool
	lagging           map[etcd.MemberID]bool
	corrupt           map[etcd.MemberID]bool
	downgradeTarget   string // a minor version, or empty
	hash              etcdclient.HashKV
	faults            []fault
	calls             []string
}

var _ etcdclient.Changer = (*Cluster)(nil)

// New returns a cluster whose members have stable connections. The first voter is the leader. Members with a zero ID
// are assigned one.
func New(id etcd.ClusterID, members ...etcd.Member) *Cluster {
	c := &Cluster{
		id: id, lastID: 0x1000,
		down: map[etcd.MemberID]bool{}, recentlyConnected: map[etcd.MemberID]bool{}, lagging: map[etcd.MemberID]bool{}, corrupt: map[etcd.MemberID]bool{},
	}
	for _, m := range members {
		if m.ID == 0 {
			m.ID = c.newID()
		}
		c.members = append(c.members, m)
	}
	c.electLeader()
	return c
}

// newID returns an ID that no member ever had.
func (c *Cluster) newID() etcd.MemberID {
	c.lastID++
	return c.lastID
}

// MemberList implements etcdclient.Changer.
func (c *Cluster) MemberList(context.Context) (list etcdclient.MemberList, err error) {
	err = c.invoke("MemberList", func() error {
		list = etcdclient.MemberList{ClusterID: c.id, Members: slices.Clone(c.members)}
		return nil
	})
	return list, err
}

// AddLearner implements etcdclient.Changer.
func (c *Cluster) AddLearner(_ context.Context, peerURL string) (id etcd.MemberID, err error) {
	err = c.invoke("AddLearner "+peerURL, func() error {
		voters := c.members.Voters()
		switch _, exists := c.members.ByPeerURL(peerURL); {
		case exists:
			return rpctypes.ErrPeerURLExist
		case len(c.members.Learners()) > 0:
			return rpctypes.ErrTooManyLearners
		case len(voters) > 1 && c.countStableVoters() < etcd.Quorum(len(voters)+1):
			return rpctypes.ErrUnhealthy
		}
		id = c.newID()
		c.members = append(c.members, etcd.Member{ID: id, PeerURLs: []string{peerURL}, IsLearner: true})
		c.lagging[id], c.down[id] = true, true
		return nil
	})
	if err != nil {
		return 0, err
	}
	return id, nil
}

// Promote implements etcdclient.Changer.
func (c *Cluster) Promote(_ context.Context, id etcd.MemberID) error {
	return c.invoke("Promote "+id.String(), func() error {
		i := c.indexOf(id)
		switch {
		case i < 0:
			return rpctypes.ErrMemberNotFound
		case !c.members[i].IsLearner:
			return rpctypes.ErrMemberNotLearner
		case c.lagging[id] || c.down[id]:
			return rpctypes.ErrMemberLearnerNotReady
		}
		c.members[i].IsLearner = false
		return nil
	})
}

// Remove implements etcdclient.Changer.
func (c *Cluster) Remove(_ context.Context, id etcd.MemberID) error {
	return c.invoke("Remove "+id.String(), func() error {
		i := c.indexOf(id)
		if i < 0 {
			return rpctypes.ErrMemberNotFound
		}
		if !c.members[i].IsLearner {
			voters := c.members.Voters()
			remainingVoters := len(voters) - 1
			startedVoters := 0
			for _, v := range voters {
				if v.ID != id && v.Started() {
					startedVoters++
				}
			}
			switch {
			case startedVoters < etcd.Quorum(remainingVoters):
				return rpctypes.ErrMemberNotEnoughStarted
			case !c.down[id] && c.countStableVoters()-1 < etcd.Quorum(remainingVoters):
				return rpctypes.ErrUnhealthy
			}
		}
		c.members = slices.Delete(c.members, i, i+1)
		if c.leader == id {
			c.electLeader()
		}
		return nil
	})
}

// MoveLeader implements etcdclient.Changer.
func (c *Cluster) MoveLeader(_ context.Context, from, to etcd.MemberID) error {
	return c.invoke(fmt.Sprintf("MoveLeader %s %s", from, to), func() error {
		i := c.indexOf(to)
		switch {
		case c.leader != from:
			return rpctypes.ErrNotLeader
		case i < 0 || c.members[i].IsLearner:
			return rpctypes.ErrBadLeaderTransferee
		case c.down[to]:
			return context.DeadlineExceeded
		}
		c.leader = to
		return nil
	})
}

// WriteNoOp implements etcdclient.Changer.
func (c *Cluster) WriteNoOp(context.Context) error {
	return c.invoke("WriteNoOp", func() error { return nil })
}

// Disarm implements etcdclient.Changer.
func (c *Cluster) Disarm(_ context.Context, id etcd.MemberID) error {
	return c.invoke("Disarm "+id.String(), func() error {
		delete(c.corrupt, id)
		return nil
	})
}

// Compact implements etcdclient.Changer.
func (c *Cluster) Compact(_ context.Context, revision int64) error {
	return c.invoke(fmt.Sprintf("Compact %d", revision), func() error { return nil })
}

// DisarmNoSpace implements etcdclient.Changer.
func (c *Cluster) DisarmNoSpace(_ context.Context, id etcd.MemberID) error {
	return c.invoke("DisarmNoSpace "+id.String(), func() error { return nil })
}

// Downgrade implements etcdclient.Changer.
func (c *Cluster) Downgrade(_ context.Context, minorVersion string) error {
	return c.invoke("Downgrade "+minorVersion, func() error {
		c.downgradeTarget = minorVersion
		return nil
	})
}

// CancelDowngrade implements etcdclient.Changer.
func (c *Cluster) CancelDowngrade(context.Context) error {
	return c.invoke("CancelDowngrade", func() error {
		c.downgradeTarget = ""
		return nil
	})
}

// HashKVs implements etcdclient.Changer.
func (c *Cluster) HashKVs(_ context.Context, revision int64) (hashes map[string]etcdclient.HashKV, err error) {
	err = c.invoke(fmt.Sprintf("HashKVs %d", revision), func() error {
		if revision > c.hash.Revision {
			return etcdclient.ErrFutureRevision
		}
		hashes = map[string]etcdclient.HashKV{}
		for _, m := range c.members {
			hashes[string(m.Name)] = c.hash
		}
		return nil
	})
	return hashes, err
}

func (c *Cluster) runningVoters() etcd.Members {
	return slices.DeleteFunc(c.members.Voters(), func(m etcd.Member) bool { return c.down[m.ID] })
}

// countStableVoters counts the running voters that have been connected for at least five seconds.
func (c *Cluster) countStableVoters() int {
	return len(slices.DeleteFunc(c.runningVoters(), func(m etcd.Member) bool { return c.recentlyConnected[m.ID] }))
}

func (c *Cluster) indexOf(id etcd.MemberID) int {
	return slices.IndexFunc(c.members, func(m etcd.Member) bool { return m.ID == id })
}

// electLeader makes the first running voter the leader. Without quorum, there is no leader.
func (c *Cluster) electLeader() {
	c.leader = 0
	if c.hasQuorum() {
		c.leader = c.runningVoters()[0].ID
	}
}

func (c *Cluster) hasQuorum() bool {
	return etcd.HasQuorum(len(c.runningVoters()), len(c.members.Voters()))
}
