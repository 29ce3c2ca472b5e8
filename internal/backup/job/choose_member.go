package job

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/etcdclient"
)

// caughtUp is how many entries behind the newest log a member may be that is
// read, in place of the leader.
const caughtUp = 1000

// choose finds the member to read, and after it the others that can say whether its keys
// are right: the follower that is least behind; the leader only where no other voter will
// do; never a learner. Without a quorum it is the voter with the newest log, if survivor
// allows that, and nobody else can tell.
func choose(ctx context.Context, source Source, clusterID string, survivor bool) ([]etcdclient.MemberStatus, error) {
	statuses, err := source.Statuses(ctx)
	if err != nil {
		return nil, backupformat.NoMember.Errorf("no member can be read: %w. See the condition Ready of the EtcdCluster. If it is True, check the network from the Job's pod to the members", err)
	}
	list, quorum := source.Members(ctx)
	if quorum != nil && !survivor {
		return nil, backupformat.NoQuorum.Errorf("the cluster has no quorum: %d of its members answer: %w. Recover it, or set spec.withoutQuorum to true in a new EtcdBackup", len(statuses), quorum)
	}
	voters := readable(statuses, list, quorum == nil)
	if len(voters) == 0 {
		return nil, backupformat.NoMember.Errorf("no member can be read: each of the %d that answer is a learner, has no leader, has a CORRUPT alarm, or is not in the member list. See the conditions of the EtcdCluster", len(statuses))
	}
	for _, v := range voters {
		if clusterID != "" && v.ClusterID.String() != clusterID {
			return nil, backupformat.WrongCluster.Errorf("cluster %s answers at %s, but this backup is of cluster %s: a restore may have replaced the data since it began", v.ClusterID, v.Endpoint, clusterID)
		}
	}
	if quorum != nil {
		return []etcdclient.MemberStatus{newest(voters)}, nil
	}
	return leastDisturbed(voters), nil
}

// readable are the voters that answer and are not said to be corrupt, with
// their names.
func readable(statuses []etcdclient.MemberStatus, list etcdclient.MemberList, listed bool) []etcdclient.MemberStatus {
	var voters []etcdclient.MemberStatus
	for _, s := range statuses {
		if s.IsLearner || corrupt(s) {
			continue
		}
		if listed {
			member, ok := list.Members.ByID(s.ID)
			// Another cluster at one of the addresses is found out by its ID.
			if s.ClusterID == list.ClusterID && (!ok || member.IsLearner || s.Leader == 0) {
				continue
			}
			s.Name = member.Name
		}
		voters = append(voters, s)
	}
	return voters
}

// corrupt is true where an alarm says so of this member, or of nobody.
func corrupt(s etcdclient.MemberStatus) bool {
	return slices.ContainsFunc(s.Problems, func(problem string) bool {
		return strings.Contains(problem, "CORRUPT") && (strings.Contains(problem, fmt.Sprint(uint64(s.ID))) || !strings.Contains(problem, "memberID"))
	})
}

// leastDisturbed orders voters: followers that have caught up, the leader, and who is behind.
func leastDisturbed(voters []etcdclient.MemberStatus) []etcdclient.MemberStatus {
	last := newest(voters).Index
	rank := func(v etcdclient.MemberStatus) int {
		switch {
		case v.ID == v.Leader:
			return 1
		case v.Applied+caughtUp >= last:
			return 0
		default:
			return 2
		}
	}
	slices.SortStableFunc(voters, func(a, b etcdclient.MemberStatus) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(b.Applied, a.Applied))
	})
	return voters
}

// newest has the log that a survivor is chosen by.
func newest(voters []etcdclient.MemberStatus) etcdclient.MemberStatus {
	return slices.MaxFunc(voters, func(a, b etcdclient.MemberStatus) int {
		return cmp.Or(cmp.Compare(a.Term, b.Term), cmp.Compare(a.Index, b.Index), cmp.Compare(b.ID, a.ID))
	})
}
