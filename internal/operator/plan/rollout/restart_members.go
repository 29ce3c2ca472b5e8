package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// updateTemplate validates a changed spec, and writes it to the pod template unless it is rejected. The rule comes
// early, because a corrected spec must reach the members that the previous spec keeps from running.
func updateTemplate(p *planner) *Decision {
	if !p.WasFormed() || p.StatefulSetReplicas == state.NoStatefulSet || !p.Template.Changes.Any() || p.checkSpecChange() != nil {
		return nil
	}
	if p.isImageUndecided() {
		return p.startImageValidation()
	}
	switch p.Template.Validation {
	case "":
		return act(action.ValidateSpec{TemplateHash: p.Template.DesiredHash}, reason.RollingOut,
			fmt.Sprintf("%s. Checking whether etcd %s accepts it.", p.describeTemplateChanges(), p.NextVersion()))
	case state.ValidationRunning, state.ValidationFailed:
		return nil // See checkValidation.
	}
	if !p.canSkipPreparation() || p.checkTemplateApproval() != nil {
		return nil // See nextUpgradeStep and restartOutdatedMembers.
	}
	return act(action.UpdateTemplate{TemplateHash: p.Template.DesiredHash}, reason.RollingOut,
		fmt.Sprintf("%s. Restarting the members one by one.", p.describeTemplateChanges()))
}

func (p *planner) describeTemplateChanges() string {
	if changes := p.Template.Changes; len(changes) == 1 && changes.Has(state.FieldRestart) {
		return "A restart was requested with the current spec"
	}
	return "The spec has changed: " + p.Template.Changes.String()
}

// checkSpecChange blocks a spec that must not reach the members, because of its version or a quota that is too small.
// It also blocks while the StatefulSet is overridden.
func (p *planner) checkSpecChange() *Decision {
	if p.IsOverridden(state.KindStatefulSet) {
		return reportOverrides(p)
	}
	if d := p.checkVersionChange(); d != nil {
		return d
	}
	for _, voter := range p.Voters() {
		if quota := p.Template.QuotaBytes; quota > 0 && voter.IsRunning() &&
			quota < voter.Replica.Agent.Etcd.Quota && isNearQuota(voter.Replica.Agent.Etcd.DBSize, quota) {
			return blocked(reason.BadConfig, fmt.Sprintf(
				"The new quota would be %s, but the database of %s has %s: etcd would refuse all writes. "+
					"Raise spec.etcd.quotaBackend. Or delete keys, compact and defragment first. %s",
				state.FormatMiB(quota), voter.Replica.Name, state.FormatMiB(voter.Replica.Agent.Etcd.DBSize), membersKeepRunningNote))
		}
	}
	return nil
}

const membersKeepRunningNote = "The members keep running as they are."

// checkValidation blocks or waits if the validation of a spec change has failed, cannot run, or is still running. No
// member restarts for such a change.
func (p *planner) checkValidation() *Decision {
	if p.isImageUndecided() {
		return wait(reason.RollingOut, fmt.Sprintf("%s. First checking whether the member image %s works.", p.describeTemplateChanges(), p.Image.Desired))
	}
	template := p.Template
	summary := fmt.Sprintf("No member restarts for the new spec (%s), because Kubernetes refuses the pod that validates it", template.Changes)
	if d := p.reportRejection(action.ValidateSpec{}, summary); d != nil && template.Validation == "" {
		return d
	}
	switch {
	case template.Validation == state.ValidationFailed:
		fields := "spec.etcd"
		if template.Changes.Has(state.FieldEnv) {
			fields = "spec.podTemplate.env or spec.etcd"
		}
		return blocked(reason.BadConfig, fmt.Sprintf(
			"etcd %s does not accept the new spec (%s): %s. Correct %s. %s",
			p.NextVersion(), template.Changes, strings.TrimSuffix(template.ValidationError, "."), fields, membersKeepRunningNote))
	case template.ValidationProblem != nil:
		return blocked(template.ValidationProblem.Reason, fmt.Sprintf(
			"No member restarts for the new spec (%s), because the pod that validates it does not start: %s. "+
				"If the change is the cause, correct or revert it. %s",
			template.Changes, strings.TrimSuffix(template.ValidationProblem.Message, "."), membersKeepRunningNote))
	case template.Validation == state.ValidationRunning:
		return wait(reason.RollingOut, fmt.Sprintf("Checking whether etcd %s accepts %s.", p.NextVersion(), template.Changes))
	default:
		return nil
	}
}

// restartOutdatedMembers restarts the members whose pods have an outdated spec, one at a time. Members that do not
// serve come first, and the leader comes last.
func restartOutdatedMembers(p *planner) *Decision {
	if p.Template.Changes.Any() {
		if d := p.checkSpecChange(); d != nil {
			return d
		}
		if d := p.checkValidation(); d != nil {
			return d
		}
		if d := p.reportRejection(action.UpdateTemplate{}, fmt.Sprintf("The StatefulSet cannot be updated to the new spec (%s)", p.Template.Changes)); d != nil {
			return d
		}
		if d := p.nextUpgradeStep(); d != nil {
			return d
		}
		return p.checkTemplateApproval()
	}
	voter, ok := p.nextToRestart()
	if !ok {
		return nil
	}
	return p.restartVoter(voter)
}

// checkTemplateApproval keeps a supervised change out of the pod template until the user has approved a restart for
// it. Otherwise, a pod that is recreated for another cause, such as a drain, would be the first to try the change.
func (p *planner) checkTemplateApproval() *Decision {
	if !p.Supervised || !p.Etcd.QuorumReadOK || strings.Contains(p.ApprovedRestart, "@"+p.Template.DesiredHash) {
		return nil
	}
	if slices.ContainsFunc(p.Members, state.Member.MayBeFixedByNewSpec) {
		return nil
	}
	voter, ok := p.nextOutdatedVoter()
	if !ok {
		return nil
	}
	return p.awaitApproval(voter, p.Template.Changes.String())
}

func (p *planner) awaitApproval(voter state.ListedMember, change string) *Decision {
	approval := p.requiredApproval(voter)
	d := blocked(reason.AwaitingApproval, fmt.Sprintf(
		"%s must restart (%s), and spec.update.mode is Supervised. To approve, annotate the EtcdCluster with etcd.quorate.dev/approve=%s.",
		voter, change, approval.Value()))
	d.PendingApproval = &approval
	return d
}

// nextToRestart returns the voter to restart next. It returns false until the pod template matches the spec, and while the rollout is queued.
func (p *planner) nextToRestart() (state.ListedMember, bool) {
	if p.Template.Changes.Any() || p.isRolloutQueued() {
		return state.ListedMember{}, false
	}
	return p.nextOutdatedVoter()
}

// nextOutdatedVoter returns the first of the voters that need a restart. A follower whose drain has started keeps its turn.
func (p *planner) nextOutdatedVoter() (state.ListedMember, bool) {
	return p.nextToDisrupt(func(l state.ListedMember) bool {
		return l.Replica == nil || l.Replica.RestartChanges == "" || p.removalCause(l) != ""
	})
}

// nextToDisrupt returns the voter with the lowest disruptionRank that is not skipped.
func (p *planner) nextToDisrupt(skip func(state.ListedMember) bool) (next state.ListedMember, found bool) {
	if len(p.Voters()) == 2 && p.HasHashMismatch() {
		return next, false // Neither voter may be removed, and the quorum needs both.
	}
	lowestRank := 0
	for _, voter := range slices.DeleteFunc(p.Voters(), skip) {
		if rank := p.disruptionRank(voter); !found || rank <= lowestRank { // The highest ordinal breaks a tie.
			next, lowestRank, found = voter, rank, true
		}
	}
	return next, found
}

// disruptionRank orders restarts and defragmentations: first voters that are out of the quorum, then followers whose
// drain has started, then other followers, and last the leader.
func (p *planner) disruptionRank(voter state.ListedMember) int {
	switch {
	case !p.IsInQuorum(voter):
		return 0
	case p.Leader() == voter.Entry.ID:
		return 3
	case voter.Replica.ClientState == state.ClientsServed:
		return 2
	default:
		return 1
	}
}

// restartVoter returns the next step in restarting a voter. No step is taken until all other voters serve and have
// caught up.
func (p *planner) restartVoter(voter state.ListedMember) *Decision {
	requirement := fmt.Sprintf("must restart (%s)", voter.Replica.RestartChanges)
	if voter.Replica.Pod != state.PodRunning || voter.Replica.Agent == nil {
		return awaitListed([]state.ListedMember{voter}, reason.RollingOut,
			fmt.Sprintf("%s %s. Waiting for %s. No other member restarts before.", voter, requirement, voter.Replica.NotReadyMessage()))
	}
	if voter.IsRunning() && voter.Replica.Agent.Etcd.Defragmenting {
		return wait(reason.RollingOut, fmt.Sprintf("%s %s, once its database is defragmented.", voter, requirement))
	}
	if notReady := p.NotReadyVotersExcept(voter); len(notReady) > 0 {
		advice := p.splitTrustAdvice()
		if slices.ContainsFunc(notReady, func(l state.ListedMember) bool { return l.Replica != nil && l.Replica.Problem != nil }) {
			advice = " If the change is the cause, correct or revert it."
		}
		return awaitListed(notReady, reason.RollingOut, fmt.Sprintf("%s %s, once every other voter is healthy and has caught up. Waiting for %s.%s",
			voter, requirement, p.ExplainNotReady(notReady), advice))
	}
	if problem := p.newPodProblem(); problem != nil {
		return awaitProblem(problem,
			"The rollout is on hold, because "+problem.Message+
				" CA rotation and defragmentation are on hold too. Do not delete pods now: they might not come back.")
	}
	if p.IsInQuorum(voter) && p.Supervised && p.ApprovedRestart != p.requiredApproval(voter).Value() {
		return p.awaitApproval(voter, voter.Replica.RestartChanges)
	}
	if len(p.Voters()) == 1 {
		return act(action.RestartMember{Name: voter.Replica.Name, ID: voter.Entry.ID}, reason.RollingOut,
			fmt.Sprintf("%s %s. It is the only voter: clients wait until it is back.", voter, requirement))
	}
	if d := p.drainVoter(voter, reason.RollingOut, requirement); d != nil {
		return d
	}
	return act(action.RestartMember{Name: voter.Replica.Name, ID: voter.Entry.ID}, reason.RollingOut,
		fmt.Sprintf("%s %s. Recreating its pod.", voter, requirement))
}

// requiredApproval identifies one restart by the member, the desired pod template, and any new CA bundle that the
// member must load.
func (p *planner) requiredApproval(voter state.ListedMember) Approval {
	approval := Approval{Member: voter.Replica.Name, Change: p.Template.DesiredHash}
	if voter.Replica.Trust == state.TrustOnDisk {
		approval.Change += "-" + p.Certificates.TrustDigest
	}
	return approval
}
