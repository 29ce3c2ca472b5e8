package status

import (
	"fmt"
	"slices"

	"golang.org/x/mod/semver"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/rollout"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// maxAgentVersionBytes is the limit of status.members[].agentVersion.
const maxAgentVersionBytes = 64

// agentVersion returns the release that a member's agent reports, or "" if that is no semantic version.
func agentVersion(m state.Member) string {
	if m.Agent == nil || len(m.Agent.AgentVersion) > maxAgentVersionBytes || !semver.IsValid(m.Agent.AgentVersion) {
		return ""
	}
	return m.Agent.AgentVersion
}

// OutdatedMembers returns the members whose image or agent is not the operator's.
func OutdatedMembers(o *state.Observation) []state.Member {
	return list.Filter(o.Members, func(m state.Member) bool {
		return m.ImageOutdated || agentVersion(m) != "" && agentVersion(m) != o.OperatorVersion
	})
}

// membersUpToDateCondition returns the MembersUpToDate condition. It has the reason AgentOutdated, AgentTooOld or
// AgentNewer only if a restart is all that is missing, because `kubectl quorate restart --outdated` relies on that.
func membersUpToDateCondition(v View) metav1.Condition {
	o := &v.Observation
	image, outdated := o.Image, OutdatedMembers(o)
	why, agents := describeAgents(outdated, o.OperatorVersion)
	status, m := metav1.ConditionFalse, message.New(agents)
	switch problem := rollout.UnusableImageProblem(o); {
	case problem != nil:
		why, m = reason.MemberImageUnusable, message.Newf("The member image %s cannot be used, because %s", image.Desired, problem.Message).Note(
			fmt.Sprintf("This release of Quorate publishes images for spec.version %s. If that field names a line, a restart takes its newest patch",
				list.Join(list.Map(etcd.PublishedReleases(), etcd.Version.String))), agents, "The cluster keeps "+image.Current).Advise(problem.Advice...)
	case isUpdatedByRollout(o, outdated):
		why, m = reason.RollingOut, m.Note(fmt.Sprintf("The pending rollout brings %s. See condition Ready", image.Desired))
	case image.Current != image.Desired:
		why, m = reason.MemberImagePending, m.Note(fmt.Sprintf("The cluster keeps %s until %s is validated", image.Current, image.Desired))
		if v.Desired.Paused {
			m = m.Note("That waits until spec.paused is false")
		}
	case !o.WasFormed():
		status, why, m = metav1.ConditionUnknown, reason.Forming, message.New("The cluster is not formed yet")
	case rollout.CannotPullOperatorImage(o):
		why, m = reason.MemberImageUnusable, m.Note(fmt.Sprintf("The member image %s cannot be pulled. See condition Ready", image.Desired))
	case len(outdated) == 0:
		status, why, m = metav1.ConditionTrue, reason.AgentsCurrent, message.Newf("The member image is %s", image.Current)
	case slices.ContainsFunc(outdated, func(m state.Member) bool { return !m.ImageOutdated }):
		why, m = reason.MemberImageMismatch, m.Note(fmt.Sprintf("The member image %s is of another release than %s", image.Desired, o.OperatorVersion)).
			Advise(advice.CheckMemberImage)
	default:
		m = m.Note("A restart brings " + image.Desired).Advise(advice.RestartMembers)
	}
	return metav1.Condition{Type: v1alpha1.ConditionMembersUpToDate, Status: status, Reason: string(why), Message: v.printer.Print(m)}
}

// isUpdatedByRollout reports whether a pending rollout replaces the template's image, or else all outdated members.
func isUpdatedByRollout(o *state.Observation, outdated []state.Member) bool {
	if o.Image.Current != o.Image.Desired {
		return o.Template.Changes.Any()
	}
	return len(outdated) > 0 && !slices.ContainsFunc(outdated, func(m state.Member) bool { return m.RestartChanges == "" })
}

// describeAgents returns the most urgent reason for the outdated members, and sentences about them.
func describeAgents(outdated []state.Member, operator string) (reason.Reason, string) {
	if len(outdated) == 0 {
		return "", ""
	}
	names := list.Join(state.MemberNames(outdated))
	versions := list.Filter(list.Map(outdated, agentVersion), func(version string) bool { return version != "" && version != operator })
	if len(versions) == 0 {
		return reason.AgentOutdated, fmt.Sprintf("The image of %s is outdated.", names)
	}
	semver.Sort(versions)
	versions = slices.Compact(versions)
	text := fmt.Sprintf("The agent of %s is %s, and the operator is %s.", names, list.Join(versions), operator)
	oldest := previousMinorRelease(operator)
	supported := fmt.Sprintf(" It supports agents from %s to %s.", oldest, operator)
	switch {
	case semver.Compare(semver.MajorMinor(versions[0]), oldest) < 0:
		return reason.AgentTooOld, text + supported
	case semver.Compare(versions[len(versions)-1], operator) > 0:
		return reason.AgentNewer, text + supported
	default:
		return reason.AgentOutdated, text
	}
}

// previousMinorRelease returns the first version of the minor release before version, within its major release.
func previousMinorRelease(version string) string {
	var major, minor int
	_, _ = fmt.Sscanf(version, "v%d.%d", &major, &minor) // A build without a version supports all agents.
	return fmt.Sprintf("v%d.%d.0", major, max(minor-1, 0))
}
