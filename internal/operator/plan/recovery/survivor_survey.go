package recovery

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// absentMember is a replica that is not known to have usable data of the cluster.
type absentMember struct {
	state.Member
	// ids lists all member IDs that the replica may have. See state.Cluster.KnownIDs.
	ids []etcd.MemberID
	// evidence explains why the member counts as lost.
	evidence string
}

// memberSurvey groups the members of a cluster without a quorum by their DataVerdict. It omits empty replicas.
type memberSurvey struct {
	membersWithData []state.Member
	// undetermined, lost and recreated have VerdictUnknown, VerdictLost and VerdictNew, respectively.
	undetermined, lost, recreated []absentMember
	// unknownMembers are listed by an agent, but are not among the cluster's pods and are not declared lost.
	unknownMembers etcd.Members
	// outvoted is the recorded result of state.Observation.OutvotedMembers.
	outvoted []etcd.MemberID
	// declaredLost is spec.lostMembers of the EtcdRestore.
	declaredLost []etcd.MemberID
}

// surveyMembers classifies every replica, whether or not it is listed, because the agents' member lists may be
// outdated. The user's declaration counts only if canDeclareLost allows it, and it names every ID that the replica may
// have.
func surveyMembers(c *state.Cluster, declaredLost []etcd.MemberID) memberSurvey {
	survey := memberSurvey{outvoted: c.Record.OutvotedMembers, declaredLost: declaredLost}
	if c.MemberToReplace != 0 {
		declaredLost = append(slices.Clone(declaredLost), c.MemberToReplace)
	}
	for _, m := range c.Members {
		absent := absentMember{Member: m, ids: c.KnownIDs(m)}
		var verdict state.Verdict
		if verdict, absent.evidence = c.DataVerdict(m); verdict == state.VerdictUnknown && canDeclareLost(c, absent) && absent.isDeclaredLost(declaredLost) {
			verdict, absent.evidence = state.VerdictLost, "a person declares it lost"
		}
		switch verdict {
		case state.VerdictHasData:
			survey.membersWithData = append(survey.membersWithData, m)
		case state.VerdictUnknown:
			survey.undetermined = append(survey.undetermined, absent)
		case state.VerdictLost:
			survey.lost = append(survey.lost, absent)
		case state.VerdictNew:
			survey.recreated = append(survey.recreated, absent)
		}
	}
	for _, listed := range c.MembersListedByAgents() {
		hasReplica := slices.ContainsFunc(c.Members, func(m state.Member) bool { return slices.Contains(listed.PeerURLs, m.PeerURL) })
		if !hasReplica && !slices.Contains(declaredLost, listed.ID) {
			survey.unknownMembers = append(survey.unknownMembers, listed)
		}
	}
	return survey
}

// canDeclareLost reports whether the user can declare a member lost by its ID. That is not allowed for a member that
// was found to have more data than all other members, such as the chosen survivor, because the declaration may predate
// that finding.
func canDeclareLost(c *state.Cluster, m absentMember) bool {
	record := c.Record.Restore
	chosen := record.InProgress() && slices.Contains(m.ids, record.ChosenSurvivor)
	return len(m.ids) > 0 && !m.HasUniqueWrites() && !chosen
}

// isDeclaredLost reports whether declaredLost includes every ID that the member may have.
func (m absentMember) isDeclaredLost(declaredLost []etcd.MemberID) bool {
	return !slices.ContainsFunc(m.ids, func(id etcd.MemberID) bool { return !slices.Contains(declaredLost, id) })
}

// canComeBack reports whether a lost member still has a pod or a PVC, from which it could run again.
func (m absentMember) canComeBack() bool { return m.Pod != state.PodAbsent || m.PVC != nil }

// possibleQuorum returns members with data that are a quorum according to the member list of one of them, or nil. If
// there are such members, the quorum can return without a recovery.
func (s memberSurvey) possibleQuorum() []state.Member {
	for _, reporter := range s.membersWithData {
		voters := reporter.Agent.LocalMembers.Voters()
		available := list.Filter(s.membersWithData, func(m state.Member) bool {
			_, isVoter := voters.ByID(state.AuthorizedMemberID(m))
			return isVoter && !m.Provenance().Holds()
		})
		if etcd.HasQuorum(len(available), len(voters)) {
			return available
		}
	}
	return nil
}

func (m absentMember) member() state.Member { return m.Member }

func (m absentMember) String() string { return string(m.Name) }

func joinAbsentNames(members []absentMember) string {
	return strings.Join(list.Map(members, absentMember.String), ", ")
}
