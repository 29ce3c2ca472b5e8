package rollout

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// This file changes etcd's minor version. Every member is prepared first, and then the pod template gets the new
// version. A downgrade runs etcd's own downgrade procedure in between, which lowers the cluster version and makes each
// member convert its data to the older format. Each step of a longer change is such a change; see state.Cluster.NextVersion.

// pendingMinorChange returns the old and the new version of a minor version change that has not reached the pod
// template yet.
func pendingMinorChange(c *state.Cluster) (from, to etcd.Version, ok bool) {
	to, supported := nextSupportedVersion(c)
	from, known := templateVersion(c)
	return from, to, c.Template.Changes.Any() && supported && known && from.Line() != to.Line()
}

// templateVersion returns the etcd version in the pod template or, if that is unknown, the first version that an agent
// reports.
func templateVersion(c *state.Cluster) (etcd.Version, bool) {
	if v, err := etcd.ParseVersion(c.Template.Version); err == nil {
		return v, true
	}
	if versions := versionsInUse(c); len(versions) > 0 {
		return versions[0], true
	}
	return etcd.Version{}, false
}

// canSkipPreparation reports whether a change may be written to the pod template without preparing the members. That
// is the case if it keeps the minor version, if no member can be prepared, or if it reverts a partial upgrade while
// the cluster version is still the old one.
func canSkipPreparation(c *state.Cluster) bool {
	from, to, changesMinor := pendingMinorChange(c)
	return !changesMinor || isClusterAtMinor(c, to) && anyMemberRunsMinor(c, to) || isPreparationImpossible(c, from, to)
}

// anyMemberRunsMinor reports whether any member runs this minor version. Once no member runs the old version, etcd is
// about to raise the cluster version.
func anyMemberRunsMinor(c *state.Cluster, version etcd.Version) bool {
	return slices.ContainsFunc(c.Members, func(m state.Member) bool {
		return m.Agent != nil && state.ReleaseLine(m.Agent.Binary) == version.Line()
	})
}

// isPreparationImpossible reports whether no member runs that could be prepared, for a cause that a new template
// fixes: the current version cannot read the data, or no pod has ever started with it. The agents still protect the
// data from an incompatible version.
func isPreparationImpossible(c *state.Cluster, from, to etcd.Version) bool {
	stuck := list.Filter(c.ExpectedMembers(), func(m state.Member) bool { return m.Pod == state.PodPending && m.Problem != nil })
	return c.IsDataVersionIncompatible() || c.IsEtcdDownInAllPods() && isDowngrade(from, to) && len(stuck) == len(c.ExpectedMembers())
}

func isDowngrade(from, to etcd.Version) bool {
	return etcd.Version{Major: to.Major, Minor: to.Minor}.Compare(etcd.Version{Major: from.Major, Minor: from.Minor}) < 0
}

// isClusterAtMinor reports whether the cluster version and all reported storage versions have this minor version.
func isClusterAtMinor(c *state.Cluster, version etcd.Version) bool {
	reporting := c.MembersReporting(func(_ state.Member, r memberapi.Report) bool { return r.Etcd != nil && r.Etcd.Version != "" })
	return len(reporting) > 0 && !slices.ContainsFunc(reporting, func(m state.Member) bool {
		status := m.Agent.Etcd
		return state.ReleaseLine(status.Version) != version.Line() || status.Storage != "" && status.Storage != version.Line()
	})
}

// nextUpgradeStep returns the next step of a minor version upgrade or downgrade, or nil if the minor version does not
// change.
func nextUpgradeStep(c *state.Cluster) *decision.Decision {
	from, to, changesMinor := pendingMinorChange(c)
	if !changesMinor {
		return nil
	}
	summary := fmt.Sprintf("The cluster changes from etcd %s to %s", from.Line(), to.Line())
	if d := checkUpgradePreconditions(c, from, to, summary); d != nil {
		return d
	}
	if d := prepareMembers(c, to, summary); d != nil {
		return d
	}
	if isDowngrade(from, to) {
		if d := downgradeCluster(c, to, summary); d != nil {
			return d
		}
	}
	if d := checkTemplateApproval(c); d != nil {
		return d
	}
	return decision.Act(action.UpdateTemplate{TemplateHash: c.Template.DesiredHash}, reason.RollingOut,
		fmt.Sprintf("%s (%s). All members are prepared. Restarting them one by one.", summary, c.Template.Changes))
}

// checkUpgradePreconditions waits until the members may be prepared for another minor version. Reverting a partial
// downgrade does not wait for unhealthy voters, because they may be able to run only the version that it returns to.
func checkUpgradePreconditions(c *state.Cluster, from, to etcd.Version, summary string) *decision.Decision {
	if learners := c.Learners(); len(learners) > 0 {
		return decision.Wait(reason.RollingOut, fmt.Sprintf("%s once no member is a learner. Waiting for %s.", summary, c.ExplainOutOfQuorum(learners)))
	}
	isRevert := anyMemberRunsMinor(c, to)
	if notReady := c.NotReadyVotersExcept(state.ListedMember{}); len(notReady) > 0 && !isRevert {
		return decision.AwaitListed(notReady, reason.RollingOut,
			fmt.Sprintf("%s once every voter is healthy and has caught up. Waiting for %s.", summary, c.ExplainNotReady(notReady)))
	}
	// The last member has just left the target version, so etcd is about to raise the cluster version.
	raisePending := isDowngrade(from, to) && !isRevert && isClusterAtMinor(c, to) && downgradeTarget(c) == ""
	if !isDowngrade(from, to) && !isClusterAtMinor(c, from) || raisePending {
		return decision.Wait(reason.RollingOut,
			fmt.Sprintf("%s once etcd has raised the version of the cluster, and of every member's data, to %s.", summary, from.Line()))
	}
	return nil
}

// prepareMembers prepares one member at a time for the new minor version, and reports a preparation that is blocked.
func prepareMembers(c *state.Cluster, to etcd.Version, summary string) *decision.Decision {
	for _, voter := range c.Voters() {
		if !voter.IsRunning() || state.ReleaseLine(voter.Replica.Agent.Binary) == to.Line() {
			continue
		}
		switch preparation := voter.Replica.Agent.Upgrade; {
		case preparation == nil || preparation.To != to.Line():
			return decision.Act(action.PrepareMember{Name: voter.Replica.Name, To: to.Line()}, reason.RollingOut,
				fmt.Sprintf("%s. Preparing %s: its data must be readable by %s, and a snapshot of its database is kept on the volume.", summary, voter, to.Line()))
		case preparation.State == memberapi.PreparationBlocked:
			return decision.Blocked(reason.IncompatibleVersion,
				fmt.Sprintf("%s, but %s cannot be prepared for it: %s", summary, voter, message.Clause(preparation.Message)),
				voter.Replica.AgentAdvice(preparation.Advice)...).Advise(keepVersionAdvice(c)).Note(membersKeepRunningNote)
		case preparation.State != memberapi.PreparationReady:
			return decision.Wait(reason.RollingOut, fmt.Sprintf("%s. Waiting until %s is prepared: it saves a snapshot of its database on the volume.", summary, voter))
		}
	}
	return nil
}

// downgradeCluster asks etcd to lower the cluster version, and waits until every member has converted its data.
func downgradeCluster(c *state.Cluster, to etcd.Version, summary string) *decision.Decision {
	switch {
	case downgradeTarget(c) == "" && !isClusterAtMinor(c, to):
		return decision.Act(action.Downgrade{To: to.Line()}, reason.RollingOut,
			fmt.Sprintf("%s. Starting etcd's downgrade, which lowers the version of the cluster and then of every member's data.", summary))
	case !isClusterAtMinor(c, to):
		return decision.Wait(reason.RollingOut, fmt.Sprintf("%s. Waiting until the data of every member has the format of %s.", summary, to.Line()))
	default:
		return nil
	}
}

// downgradeTarget returns the minor version to which etcd is downgrading the cluster, or "" if no downgrade is in progress.
func downgradeTarget(c *state.Cluster) string {
	for _, m := range c.Members {
		if m.Agent != nil && m.Agent.Etcd != nil && m.Agent.Etcd.Downgrade != "" {
			return m.Agent.Etcd.Downgrade
		}
	}
	return ""
}

// FinishUpgrade cancels a downgrade to a version that the spec no longer asks for. It also ends the members'
// preparation after a minor version change is complete or abandoned.
func FinishUpgrade(c *state.Cluster) *decision.Decision {
	to, ok := nextSupportedVersion(c)
	if !ok {
		return nil
	}
	if target := downgradeTarget(c); target != "" && target != to.Line() {
		message := fmt.Sprintf("spec.version is %s: cancelling etcd's downgrade to %s.", c.Version, target)
		if !slices.ContainsFunc(versionsInUse(c), func(v etcd.Version) bool { return v.Line() != target }) {
			message = fmt.Sprintf("The members run etcd %s. Ending that downgrade, so that they can change to %s.", target, to)
		}
		return decision.Act(action.CancelDowngrade{To: target}, reason.RollingOut, message)
	}
	if c.Template.Changes.Any() || !isUpgradeComplete(c, to) {
		return nil
	}
	for _, voter := range c.Voters() {
		if voter.IsRunning() && (voter.Replica.Agent.Upgrade != nil || voter.Replica.Agent.Volume.UpgradeSnapshot != "") {
			return decision.Act(action.EndPreparation{Name: voter.Replica.Name}, reason.RollingOut,
				fmt.Sprintf("Every member runs etcd %s. Deleting the snapshot that %s saved on its volume before.", to.Line(), voter))
		}
	}
	return nil
}

// isUpgradeComplete reports whether every voter is ready and runs this minor version, and the cluster version matches.
func isUpgradeComplete(c *state.Cluster, version etcd.Version) bool {
	if len(c.NotReadyVotersExcept(state.ListedMember{})) > 0 || !isClusterAtMinor(c, version) {
		return false
	}
	return !slices.ContainsFunc(c.Voters(), func(l state.ListedMember) bool { return state.ReleaseLine(l.Replica.Agent.Binary) != version.Line() })
}
