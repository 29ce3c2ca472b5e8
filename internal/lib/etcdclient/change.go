package etcdclient

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// voter is a member that reported itself as a voter, and can therefore accept a change request.
type voter struct {
	id       etcd.MemberID
	isLeader bool
	term     uint64
	etcd     *clientv3.Client
}

// AddLearner implements Changer.
func (c *client) AddLearner(ctx context.Context, peerURL string) (id etcd.MemberID, err error) {
	err = c.sendToVoters(ctx, fmt.Sprintf("add %s as a learner", peerURL), 0, func(ctx context.Context, v voter) error {
		resp, err := v.etcd.MemberAddAsLearner(ctx, []string{peerURL})
		if err == nil {
			id = etcd.MemberID(resp.Member.GetID())
		}
		return err
	})
	return id, err
}

// Promote implements Changer. Only the leader knows a learner's progress. Followers forward the request, and hang if
// the leader rejects it.
func (c *client) Promote(ctx context.Context, id etcd.MemberID) error {
	return c.sendToVoters(ctx, fmt.Sprintf("promote %s", id), 0, func(ctx context.Context, v voter) error {
		_, err := v.etcd.MemberPromote(ctx, uint64(id))
		return err
	})
}

// Remove implements Changer. The member to remove is tried last, because it may close its connections before it responds.
func (c *client) Remove(ctx context.Context, id etcd.MemberID) error {
	return c.sendToVoters(ctx, fmt.Sprintf("remove %s", id), id, func(ctx context.Context, v voter) error {
		_, err := v.etcd.MemberRemove(ctx, uint64(id))
		return err
	})
}

// MoveLeader implements Changer. Only the leader accepts this request.
func (c *client) MoveLeader(ctx context.Context, from, to etcd.MemberID) error {
	ctx, cancel := context.WithTimeout(ctx, bounds.EtcdWriteTimeout)
	defer cancel()
	voters := c.discoverVoters(ctx)
	i := slices.IndexFunc(voters, func(v voter) bool { return v.id == from && v.isLeader })
	if i < 0 {
		return fmt.Errorf("move leadership from %s: %w", from, errNotLeader)
	}
	if _, err := voters[i].etcd.MoveLeader(ctx, uint64(to)); err != nil {
		return fmt.Errorf("move leadership from %s to %s: %w", from, to, err)
	}
	return nil
}

// Downgrade implements Changer. It returns nil if a downgrade is already in progress. etcd reports this regardless of
// the target version, which the caller sees in its next observation.
func (c *client) Downgrade(ctx context.Context, minorVersion string) error {
	version := minorVersion + ".0"
	err := c.sendToVoters(ctx, fmt.Sprintf("downgrade the cluster to %s", minorVersion), 0, func(ctx context.Context, v voter) error {
		if _, err := v.etcd.Downgrade(ctx, clientv3.DowngradeValidate, version); err != nil {
			return err
		}
		_, err := v.etcd.Downgrade(ctx, clientv3.DowngradeEnable, version)
		return err
	})
	return ignoreError(err, rpctypes.ErrDowngradeInProcess)
}

// CancelDowngrade implements Changer.
func (c *client) CancelDowngrade(ctx context.Context) error {
	err := c.sendToVoters(ctx, "cancel the downgrade of the cluster", 0, func(ctx context.Context, v voter) error {
		_, err := v.etcd.Downgrade(ctx, clientv3.DowngradeCancel, "")
		return err
	})
	return ignoreError(err, rpctypes.ErrNoInflightDowngrade)
}

// Compact implements Changer. The members free the space afterwards, which can take minutes. It
// returns nil if the revision is already compacted.
func (c *client) Compact(ctx context.Context, revision int64) error {
	err := c.sendToVoters(ctx, fmt.Sprintf("compact to revision %d", revision), 0, func(ctx context.Context, v voter) error {
		_, err := v.etcd.Compact(ctx, revision)
		return err
	})
	return ignoreError(err, rpctypes.ErrCompacted)
}

// Disarm implements Changer.
func (c *client) Disarm(ctx context.Context, id etcd.MemberID) error {
	return c.disarm(ctx, id, etcdserverpb.AlarmType_CORRUPT)
}

// DisarmNoSpace implements Changer.
func (c *client) DisarmNoSpace(ctx context.Context, id etcd.MemberID) error {
	return c.disarm(ctx, id, etcdserverpb.AlarmType_NOSPACE)
}

func (c *client) disarm(ctx context.Context, id etcd.MemberID, kind etcdserverpb.AlarmType) error {
	return c.sendToVoters(ctx, fmt.Sprintf("disarm the %s alarm of %s", kind, id), 0, func(ctx context.Context, v voter) error {
		_, err := v.etcd.AlarmDisarm(ctx, &clientv3.AlarmMember{MemberID: uint64(id), Alarm: kind})
		return err
	})
}

// WriteNoOp implements Changer. It lists the alarms, because etcd commits that request as a Raft entry.
func (c *client) WriteNoOp(ctx context.Context) error {
	return c.sendToVoters(ctx, "commit an entry that changes nothing", 0, func(ctx context.Context, v voter) error {
		_, err := v.etcd.AlarmList(ctx)
		return err
	})
}

// sendToVoters sends a request to the leader, and then to each other voter for as long as the error is ErrUnhealthy.
// The member tryLast, if not zero, is tried last.
//
// ErrUnhealthy means that the member has not been connected to enough peers for long enough. Each member checks its
// own connections, which are all new after a restart. etcd returns this error before it proposes the change, so a
// retry is safe. After any other error the change may already be applied, so no other voter is tried.
func (c *client) sendToVoters(ctx context.Context, operation string, tryLast etcd.MemberID, send func(context.Context, voter) error) error {
	ctx, cancel := context.WithTimeout(ctx, bounds.EtcdWriteTimeout)
	defer cancel()
	err := errNoVoterReachable
	voters := c.discoverVoters(ctx)
	slices.SortStableFunc(voters, func(a, b voter) int { return compareBools(a.id == tryLast, b.id == tryLast) })
	for _, v := range voters {
		if err = send(ctx, v); !errors.Is(err, rpctypes.ErrUnhealthy) {
			break
		}
	}
	if err != nil {
		return fmt.Errorf("%s: %w", operation, err)
	}
	return nil
}

// ignoreError returns nil if err matches target, and err otherwise.
func ignoreError(err, target error) error {
	if errors.Is(err, target) {
		return nil
	}
	return err
}

// discoverVoters requests the status of every member and returns the voters that respond, leader first. If two members
// report that they lead, the one with the higher term comes first.
func (c *client) discoverVoters(ctx context.Context) []voter {
	ctx, cancel := context.WithTimeout(ctx, c.readTimeout/2)
	defer cancel()
	results := make([]voter, len(c.members))
	var wg sync.WaitGroup
	for i, member := range c.members {
		wg.Go(func() {
			// clientv3's Status is avoided because it opens a new connection for each call.
			status, err := etcdserverpb.NewMaintenanceClient(member.ActiveConnection()).Status(ctx, &etcdserverpb.StatusRequest{})
			if err != nil || status.IsLearner {
				return
			}
			id := status.Header.GetMemberId()
			results[i] = voter{id: etcd.MemberID(id), isLeader: status.Leader == id, term: status.RaftTerm, etcd: member}
		})
	}
	wg.Wait()
	voters := slices.DeleteFunc(results, func(v voter) bool { return v.id == 0 })
	slices.SortStableFunc(voters, func(a, b voter) int {
		if a.isLeader != b.isLeader {
			return compareBools(b.isLeader, a.isLeader)
		}
		return cmp.Compare(b.term, a.term)
	})
	return voters
}

// compareBools orders false before true.
func compareBools(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	default:
		return -1
	}
}
