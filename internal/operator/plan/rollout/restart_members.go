package rollout

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/certificates"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/membership"
	"github.com/quorate/quorate/internal/operator/plan/objects"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// UpdateTemplate validates a changed spec, and writes it to the pod template unless it is rejected. The rule comes
// early, because a corrected spec must reach the members that the previous spec keeps from running.
func UpdateTemplate(c *state.Cluster) *decision.Decision {
	if !c.WasFormed() || c.StatefulSetReplicas == state.NoStatefulSet || !c.Template.Changes.Any() || CheckSpecChange(c) != nil {
		return nil
	}
	if IsImageUndecided(c) {
		return startImageValidation(c)
	}
	switch c.Template.Validation {
	case "":
		return decision.Act(action.ValidateSpec{TemplateHash: c.Template.DesiredHash}, reason.RollingOut,
			fmt.Sprintf("%s. Checking whether etcd %s accepts it.", describeTemplateChanges(c), c.NextVersion()))
	case state.ValidationRunning, state.ValidationFailed:
		return nil // See CheckValidation.
	}
	if !canSkipPreparation(c) || checkTemplateApproval(c) != nil {
		return nil // See nextUpgradeStep and RestartOutdatedMembers.
	}
	return decision.Act(action.UpdateTemplate{TemplateHash: c.Template.DesiredHash}, reason.RollingOut,
		fmt.Sprintf("%s. Restarting the members one by one.", describeTemplateChanges(c)))
}

func describeTemplateChanges(c *state.Cluster) string {
	if changes := c.Template.Changes; len(changes) == 1 && changes.Has(state.FieldRestart) {
		return "A restart was requested with the current spec"
	}
	return "The spec has changed: " + c.Template.Changes.String()
}

// CheckSpecChange blocks a spec that must not reach the members, because of its version or a quota that is too small.
// It also blocks while the StatefulSet is overridden.
func CheckSpecChange(c *state.Cluster) *decision.Decision {
	if c.IsOverridden(state.KindStatefulSet) {
		return objects.ReportOverrides(c)
	}
	if d := checkVersionChange(c); d != nil {
		return d
	}
	for _, voter := range c.Voters() {
		if quota := c.Template.QuotaBytes; quota > 0 && voter.IsRunning() &&
			quota < voter.Replica.Agent.Etcd.Quota && state.IsNearQuota(voter.Replica.Agent.Etcd.DBSize, quota) {
			status := voter.Replica.Agent.Etcd
			return decision.Blocked(reason.BadConfig, fmt.Sprintf("The new quota would be %s, but the database of %s has %s, so etcd would refuse all writes",
				state.FormatMiB(quota), voter.Replica.Name, state.FormatMiB(status.DBSize)), c.QuotaAdvice(status.Quota, 0), advice.ShowUsage).Note(membersKeepRunningNote)
		}
	}
	return nil
}

const membersKeepRunningNote = "The members keep running as they are."

// CheckValidation blocks or waits if the validation of a spec change has failed, cannot run, or is still running. No
// member restarts for such a change.
func CheckValidation(c *state.Cluster) *decision.Decision {
	if IsImageUndecided(c) {
		return decision.Wait(reason.RollingOut, fmt.Sprintf("%s. First checking whether the member image %s works.", describeTemplateChanges(c), c.Image.Desired))
	}
	template := c.Template
	summary := fmt.Sprintf("No member restarts for the new spec (%s), because Kubernetes refuses the pod that validates it", template.Changes)
	if d := decision.ReportRejection(c, action.ValidateSpec{}, summary); d != nil && template.Validation == "" {
		return d
	}
	switch {
	case template.Validation == state.ValidationFailed:
		fields := "spec.etcd"
		if template.Changes.Has(state.FieldEnv) {
			fields = "spec.podTemplate.env or spec.etcd"
		}
		return decision.Blocked(reason.BadConfig,
			fmt.Sprintf("etcd %s does not accept the new spec (%s): %s", c.NextVersion(), template.Changes, message.Clause(template.ValidationError)),
			advice.CorrectSpec.With("field", fields)).Note(membersKeepRunningNote)
	case template.ValidationProblem != nil:
		problem := template.ValidationProblem
		return decision.Blocked(problem.Reason, fmt.Sprintf("No member restarts for the new spec (%s), because the pod that validates it does not start: %s",
			template.Changes, problem.Message), problem.Advice...).Advise(advice.RevertSpecChange).Note(membersKeepRunningNote)
	case template.Validation == state.ValidationRunning:
		return decision.Wait(reason.RollingOut, fmt.Sprintf("Checking whether etcd %s accepts %s.", c.NextVersion(), template.Changes))
	default:
		return nil
	}
}

// RestartOutdatedMembers restarts the members whose pods have an outdated spec, one at a time. Members that do not
// serve come first, and the leader comes last.
func RestartOutdatedMembers(c *state.Cluster) *decision.Decision {
	if c.Template.Changes.Any() {
		if d := CheckSpecChange(c); d != nil {
			return d
		}
		if d := CheckValidation(c); d != nil {
			return d
		}
		summary := fmt.Sprintf("The StatefulSet cannot be updated to the new spec (%s)", c.Template.Changes)
		if d := decision.ReportRejection(c, action.UpdateTemplate{}, summary); d != nil {
			return d
		}
		if d := nextUpgradeStep(c); d != nil {
			return d
		}
		return checkTemplateApproval(c)
	}
	voter, ok := NextToRestart(c)
	if !ok {
		return nil
	}
	return restartVoter(c, voter)
}

// checkTemplateApproval keeps a supervised change out of the pod template until the user has approved a restart for
// it. Otherwise, a pod that is recreated for another cause, such as a drain, would be the first to try the change.
func checkTemplateApproval(c *state.Cluster) *decision.Decision {
	if !c.Supervised || !c.Etcd.QuorumReadOK || strings.Contains(c.ApprovedRestart, "@"+c.Template.DesiredHash) {
		return nil
	}
	if slices.ContainsFunc(c.Members, state.Member.MayBeFixedByNewSpec) {
		return nil
	}
	voter, ok := NextOutdatedVoter(c)
	if !ok {
		return nil
	}
	return awaitApproval(c, voter, c.Template.Changes.String())
}

func awaitApproval(c *state.Cluster, voter state.ListedMember, change string) *decision.Decision {
	approval := requiredApproval(c, voter)
	d := decision.Blocked(reason.AwaitingApproval, fmt.Sprintf("%s must restart (%s), and spec.update.mode is Supervised", voter, change),
		advice.ApproveRestart.With("approval", approval.Value()))
	d.PendingApproval = &approval
	return d
}

// NextToRestart returns the voter to restart next. It returns false until the pod template matches the spec, and while the rollout is queued.
func NextToRestart(c *state.Cluster) (state.ListedMember, bool) {
	if c.Template.Changes.Any() || isRolloutQueued(c) {
		return state.ListedMember{}, false
	}
	return NextOutdatedVoter(c)
}

// NextOutdatedVoter returns the first of the voters that need a restart. A follower whose drain has started keeps its turn.
func NextOutdatedVoter(c *state.Cluster) (state.ListedMember, bool) {
	return NextToDisrupt(c, func(l state.ListedMember) bool {
		return l.Replica == nil || l.Replica.RestartChanges == "" || membership.RemovalCause(c, l) != ""
	})
}

// NextToDisrupt returns the voter with the lowest disruptionRank that is not skipped.
func NextToDisrupt(c *state.Cluster, skip func(state.ListedMember) bool) (next state.ListedMember, found bool) {
	if len(c.Voters()) == 2 && c.HasHashMismatch() {
		return next, false // Neither voter may be removed, and the quorum needs both.
	}
	lowestRank := 0
	for _, voter := range slices.DeleteFunc(c.Voters(), skip) {
		if rank := disruptionRank(c, voter); !found || rank <= lowestRank { // The highest ordinal breaks a tie.
			next, lowestRank, found = voter, rank, true
		}
	}
	return next, found
}

// disruptionRank orders restarts and defragmentations: first voters that are out of the quorum, then followers whose
// drain has started, then other followers, and last the leader.
func disruptionRank(c *state.Cluster, voter state.ListedMember) int {
	switch {
	case !c.IsInQuorum(voter):
		return 0
	case c.Leader() == voter.Entry.ID:
		return 3
	case voter.Replica.ClientState == state.ClientsServed:
		return 2
	default:
		return 1
	}
}

// explainWait adds to the sentence about a pending step why the members are not ready. A problem comes first, because the user must act on it.
func explainWait(c *state.Cluster, notReady []state.ListedMember, pending string) string {
	cause := strings.TrimSuffix(c.ExplainNotReady(notReady), ".")
	if state.FirstProblemReason(state.Replicas(notReady)) != "" {
		return cause + ". " + pending
	}
	return pending + ". Waiting for " + cause
}

// restartVoter returns the next step in restarting a voter. No step is taken until all other voters serve and have
// caught up.
func restartVoter(c *state.Cluster, voter state.ListedMember) *decision.Decision {
	requirement := fmt.Sprintf("must restart (%s)", voter.Replica.RestartChanges)
	if self := []state.ListedMember{voter}; voter.Replica.Pod != state.PodRunning || voter.Replica.Agent == nil {
		return decision.AwaitListed(self, reason.RollingOut, explainWait(c, self, fmt.Sprintf("%s %s", voter, requirement))+". No other member restarts before")
	}
	if voter.IsRunning() && voter.Replica.Agent.Etcd.Defragmenting {
		return decision.Wait(reason.RollingOut, fmt.Sprintf("%s %s, once its database is defragmented.", voter, requirement))
	}
	if notReady := c.NotReadyVotersExcept(voter); len(notReady) > 0 {
		d := decision.AwaitListed(notReady, reason.RollingOut,
			explainWait(c, notReady, fmt.Sprintf("%s %s, once every other voter is healthy and has caught up", voter, requirement)))
		if state.FirstProblemReason(state.Replicas(notReady)) != "" {
			return d.Advise(advice.RevertSpecChange)
		}
		return d.Join(certificates.SplitTrustNote(c))
	}
	if problem := objects.NewPodProblem(c); problem != nil {
		return decision.AwaitProblem(problem, "The rollout is on hold, because ").
			Note("CA rotation and defragmentation are on hold too. A pod that is deleted now might not come back")
	}
	if c.IsInQuorum(voter) && c.Supervised && c.ApprovedRestart != requiredApproval(c, voter).Value() {
		return awaitApproval(c, voter, voter.Replica.RestartChanges)
	}
	if len(c.Voters()) == 1 {
		return decision.Act(action.RestartMember{Name: voter.Replica.Name, ID: voter.Entry.ID}, reason.RollingOut,
			fmt.Sprintf("%s %s. It is the only voter: clients wait until it is back.", voter, requirement))
	}
	if d := membership.DrainVoter(c, voter, reason.RollingOut, requirement); d != nil {
		return d
	}
	return decision.Act(action.RestartMember{Name: voter.Replica.Name, ID: voter.Entry.ID}, reason.RollingOut,
		fmt.Sprintf("%s %s. Recreating its pod.", voter, requirement))
}

// requiredApproval identifies one restart by the member, the desired pod template, and any new CA bundle that the
// member must load.
func requiredApproval(c *state.Cluster, voter state.ListedMember) decision.Approval {
	approval := decision.Approval{Member: voter.Replica.Name, Change: c.Template.DesiredHash}
	if voter.Replica.Trust == state.TrustOnDisk {
		approval.Change += "-" + c.Certificates.TrustDigest
	}
	return approval
}
