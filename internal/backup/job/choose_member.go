package job

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
)

// maxFollowerLag is the number of Raft entries by which a follower may lag behind the newest log and still be
// preferred to the leader.
const maxFollowerLag = 1000

// selectCandidates returns the voters that a snapshot can be taken from, best first. The later ones can confirm the
// hash of the first. It prefers the follower with the least lag, uses the leader only if no follower has caught up,
// and never returns a learner. Without quorum it returns only the voter with the newest log, or an error if
// allowNoQuorum is false.
func selectCandidates(ctx context.Context, source Source, clusterID string, allowNoQuorum bool) ([]etcdclient.MemberStatus, error) {
	statuses, err := source.Statuses(ctx)
	if _, explained := errors.AsType[*backupformat.Error](err); explained {
		return nil, err
	}
	if err != nil {
		return nil, backupformat.NoMember.Errorf("no member can be read: %w", err)
	}
	list, quorumErr := source.Members(ctx)
	if quorumErr != nil && !allowNoQuorum {
		return nil, backupformat.NoQuorum.Errorf("%d members answer, but cannot confirm that the cluster has a quorum (%w)", len(statuses), quorumErr)
	}
	voters := eligibleVoters(statuses, list, quorumErr == nil)
	if len(voters) == 0 {
		return nil, backupformat.NoMember.Errorf("no member can be read: each of the %d that answer is a learner, has no leader, has a CORRUPT alarm, "+
			"or is not in the member list", len(statuses))
	}
	for _, v := range voters {
		if clusterID != "" && v.ClusterID.String() != clusterID {
			return nil, backupformat.WrongCluster.Errorf("cluster %s answers at %s, but this backup is of cluster %s. "+
				"A restore may have replaced the data since it began", v.ClusterID, v.Endpoint, clusterID)
		}
	}
	if quorumErr != nil {
		return []etcdclient.MemberStatus{voterWithNewestLog(voters)}, nil
	}
	return sortByPreference(voters), nil
}

// eligibleVoters returns the voters that respond and have no CORRUPT alarm. It fills in their names from the member list.
func eligibleVoters(statuses []etcdclient.MemberStatus, list etcdclient.MemberList, hasMemberList bool) []etcdclient.MemberStatus {
	var voters []etcdclient.MemberStatus
	for _, s := range statuses {
		if s.IsLearner || hasCorruptAlarm(s) {
			continue
		}
		if hasMemberList {
			member, ok := list.Members.ByID(s.ID)
			// Keep a member of another cluster, so that the caller detects it by its cluster ID.
			if s.ClusterID == list.ClusterID && (!ok || member.IsLearner || s.Leader == 0) {
				continue
			}
			s.Name = member.Name
		}
		voters = append(voters, s)
	}
	return voters
}

// hasCorruptAlarm reports whether a CORRUPT alarm names this member or no specific member.
func hasCorruptAlarm(s etcdclient.MemberStatus) bool {
	return slices.ContainsFunc(s.Problems, func(problem string) bool {
		return strings.Contains(problem, "CORRUPT") && (strings.Contains(problem, fmt.Sprint(uint64(s.ID))) || !strings.Contains(problem, etcd.AlarmMemberLabel))
	})
}

// sortByPreference sorts voters in place: first the followers that have caught up, then the leader, then the lagging
// followers.
func sortByPreference(voters []etcdclient.MemberStatus) []etcdclient.MemberStatus {
	newest := voterWithNewestLog(voters)
	rank := func(v etcdclient.MemberStatus) int {
		switch {
		case v.ID == v.Leader:
			return 1
		case v.Term == newest.Term && v.Applied+maxFollowerLag >= newest.Index: // After a rewind, an earlier term can have a higher index.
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

// voterWithNewestLog returns the voter with the highest Raft term and index. The lowest ID breaks a tie.
func voterWithNewestLog(voters []etcdclient.MemberStatus) etcdclient.MemberStatus {
	return slices.MaxFunc(voters, func(a, b etcdclient.MemberStatus) int {
		return cmp.Or(cmp.Compare(a.Term, b.Term), cmp.Compare(a.Index, b.Index), cmp.Compare(b.ID, a.ID))
	})
}
