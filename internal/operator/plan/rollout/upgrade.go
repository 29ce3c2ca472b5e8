package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// This file changes etcd's minor version. Every member is prepared first, and then the pod template gets the new
// version. A downgrade runs etcd's own downgrade procedure in between, which lowers the cluster version and makes each
// member convert its data to the older format. Each step of a longer change is such a change; see state.Cluster.NextVersion.

// pendingMinorChange returns the old and the new version of a minor version change that has not reached the pod
// template yet.
func (p *planner) pendingMinorChange() (from, to etcd.Version, ok bool) {
	to, supported := p.nextSupportedVersion()
	from, known := p.templateVersion()
	return from, to, p.Template.Changes.Any() && supported && known && from.Line() != to.Line()
}

// templateVersion returns the etcd version in the pod template or, if that is unknown, the first version that an agent
// reports.
func (p *planner) templateVersion() (etcd.Version, bool) {
	if v, err := etcd.ParseVersion(p.Template.Version); err == nil {
		return v, true
	}
	if versions := p.versionsInUse(); len(versions) > 0 {
		return versions[0], true
	}
	return etcd.Version{}, false
}

// canSkipPreparation reports whether a change may be written to the pod template without preparing the members. That
// is the case if it keeps the minor version, if no member can be prepared, or if it reverts a partial upgrade while
// the cluster version is still the old one.
func (p *planner) canSkipPreparation() bool {
	from, to, changesMinor := p.pendingMinorChange()
	return !changesMinor || p.isClusterAtMinor(to) && p.anyMemberRunsMinor(to) || p.isPreparationImpossible(from, to)
}

// anyMemberRunsMinor reports whether any member runs this minor version. Once no member runs the old version, etcd is
// about to raise the cluster version.
func (p *planner) anyMemberRunsMinor(version etcd.Version) bool {
	return slices.ContainsFunc(p.Members, func(m state.Member) bool {
		return m.Agent != nil && state.ReleaseLine(m.Agent.Binary) == version.Line()
	})
}

// isPreparationImpossible reports whether no member runs that could be prepared, for a cause that a new template
// fixes: the current version cannot read the data, or no pod has ever started with it. The agents still protect the
// data from an incompatible version.
func (p *planner) isPreparationImpossible(from, to etcd.Version) bool {
	stuck := list.Filter(p.ExpectedMembers(), func(m state.Member) bool { return m.Pod == state.PodPending && m.Problem != nil })
	return p.IsDataVersionIncompatible() || p.IsEtcdDownInAllPods() && isDowngrade(from, to) && len(stuck) == len(p.ExpectedMembers())
}

func isDowngrade(from, to etcd.Version) bool {
	return etcd.Version{Major: to.Major, Minor: to.Minor}.Compare(etcd.Version{Major: from.Major, Minor: from.Minor}) < 0
}

// isClusterAtMinor reports whether the cluster version and all reported storage versions have this minor version.
func (p *planner) isClusterAtMinor(version etcd.Version) bool {
	reporting := p.MembersReporting(func(_ state.Member, r memberapi.Report) bool { return r.Etcd != nil && r.Etcd.Version != "" })
	return len(reporting) > 0 && !slices.ContainsFunc(reporting, func(m state.Member) bool {
		status := m.Agent.Etcd
		return state.ReleaseLine(status.Version) != version.Line() || status.Storage != "" && status.Storage != version.Line()
	})
}

// nextUpgradeStep returns the next step of a minor version upgrade or downgrade, or nil if the minor version does not
// change.
func (p *planner) nextUpgradeStep() *Decision {
	from, to, changesMinor := p.pendingMinorChange()
	if !changesMinor {
		return nil
	}
	summary := fmt.Sprintf("The cluster changes from etcd %s to %s", from.Line(), to.Line())
	if d := p.checkUpgradePreconditions(from, to, summary); d != nil {
		return d
	}
	if d := p.prepareMembers(to, summary); d != nil {
		return d
	}
	if isDowngrade(from, to) {
		if d := p.downgradeCluster(to, summary); d != nil {
			return d
		}
	}
	if d := p.checkTemplateApproval(); d != nil {
		return d
	}
	return act(action.UpdateTemplate{TemplateHash: p.Template.DesiredHash}, reason.RollingOut,
		fmt.Sprintf("%s (%s). All members are prepared. Restarting them one by one.", summary, p.Template.Changes))
}

// checkUpgradePreconditions waits until the members may be prepared for another minor version. Reverting a partial
// downgrade does not wait for unhealthy voters, because they may be able to run only the version that it returns to.
func (p *planner) checkUpgradePreconditions(from, to etcd.Version, summary string) *Decision {
	if learners := p.Learners(); len(learners) > 0 {
		return wait(reason.RollingOut, fmt.Sprintf("%s once no member is a learner. Waiting for %s.", summary, p.ExplainOutOfQuorum(learners)))
	}
	isRevert := p.anyMemberRunsMinor(to)
	if notReady := p.NotReadyVotersExcept(state.ListedMember{}); len(notReady) > 0 && !isRevert {
		return awaitListed(notReady, reason.RollingOut,
			fmt.Sprintf("%s once every voter is healthy and has caught up. Waiting for %s.", summary, p.ExplainNotReady(notReady)))
	}
	// The last member has just left the target version, so etcd is about to raise the cluster version.
	raisePending := isDowngrade(from, to) && !isRevert && p.isClusterAtMinor(to) && p.downgradeTarget() == ""
	if !isDowngrade(from, to) && !p.isClusterAtMinor(from) || raisePending {
		return wait(reason.RollingOut,
			fmt.Sprintf("%s once etcd has raised the version of the cluster, and of every member's data, to %s.", summary, from.Line()))
	}
	return nil
}

// prepareMembers prepares one member at a time for the new minor version, and reports a preparation that is blocked.
func (p *planner) prepareMembers(to etcd.Version, summary string) *Decision {
	for _, voter := range p.Voters() {
		if !voter.IsRunning() || state.ReleaseLine(voter.Replica.Agent.Binary) == to.Line() {
			continue
		}
		switch preparation := voter.Replica.Agent.Upgrade; {
		case preparation == nil || preparation.To != to.Line():
			return act(action.PrepareMember{Name: voter.Replica.Name, To: to.Line()}, reason.RollingOut,
				fmt.Sprintf("%s. Preparing %s: its data must be readable by %s, and a snapshot of its database is kept on the volume.", summary, voter, to.Line()))
		case preparation.State == memberapi.PreparationBlocked:
			return blocked(reason.IncompatibleVersion, fmt.Sprintf(
				"%s, but %s cannot be prepared for it: %s %s To change anything else first, such as the StorageClass, set spec.version to %s.",
				summary, voter, preparation.Message, membersKeepRunningNote, voter.Replica.Agent.Binary))
		case preparation.State != memberapi.PreparationReady:
			return wait(reason.RollingOut, fmt.Sprintf("%s. Waiting until %s is prepared: it saves a snapshot of its database on the volume.", summary, voter))
		}
	}
	return nil
}

// downgradeCluster asks etcd to lower the cluster version, and waits until every member has converted its data.
func (p *planner) downgradeCluster(to etcd.Version, summary string) *Decision {
	switch {
	case p.downgradeTarget() == "" && !p.isClusterAtMinor(to):
		return act(action.Downgrade{To: to.Line()}, reason.RollingOut,
			fmt.Sprintf("%s. Starting etcd's downgrade, which lowers the version of the cluster and then of every member's data.", summary))
	case !p.isClusterAtMinor(to):
		return wait(reason.RollingOut, fmt.Sprintf("%s. Waiting until the data of every member has the format of %s.", summary, to.Line()))
	default:
		return nil
	}
}

// downgradeTarget returns the minor version to which etcd is downgrading the cluster, or "" if no downgrade is in progress.
func (p *planner) downgradeTarget() string {
	for _, m := range p.Members {
		if m.Agent != nil && m.Agent.Etcd != nil && m.Agent.Etcd.Downgrade != "" {
			return m.Agent.Etcd.Downgrade
		}
	}
	return ""
}

// finishUpgrade cancels a downgrade to a version that the spec no longer asks for. It also ends the members'
// preparation after a minor version change is complete or abandoned.
func finishUpgrade(p *planner) *Decision {
	to, ok := p.nextSupportedVersion()
	if !ok {
		return nil
	}
	if target := p.downgradeTarget(); target != "" && target != to.Line() {
		message := fmt.Sprintf("spec.version is %s: cancelling etcd's downgrade to %s.", p.Version, target)
		if !slices.ContainsFunc(p.versionsInUse(), func(v etcd.Version) bool { return v.Line() != target }) {
			message = fmt.Sprintf("The members run etcd %s. Ending that downgrade, so that they can change to %s.", target, to)
		}
		return act(action.CancelDowngrade{To: target}, reason.RollingOut, message)
	}
	if p.Template.Changes.Any() || !p.isUpgradeComplete(to) {
		return nil
	}
	for _, voter := range p.Voters() {
		if voter.IsRunning() && (voter.Replica.Agent.Upgrade != nil || voter.Replica.Agent.Volume.UpgradeSnapshot != "") {
			return act(action.EndPreparation{Name: voter.Replica.Name}, reason.RollingOut,
				fmt.Sprintf("Every member runs etcd %s. Deleting the snapshot that %s saved on its volume before.", to.Line(), voter))
		}
	}
	return nil
}

// isUpgradeComplete reports whether every voter is ready and runs this minor version, and the cluster version matches.
func (p *planner) isUpgradeComplete(version etcd.Version) bool {
	if len(p.NotReadyVotersExcept(state.ListedMember{})) > 0 || !p.isClusterAtMinor(version) {
		return false
	}
	return !slices.ContainsFunc(p.Voters(), func(l state.ListedMember) bool { return state.ReleaseLine(l.Replica.Agent.Binary) != version.Line() })
}
