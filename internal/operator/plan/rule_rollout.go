package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// updateTemplate makes the pods' template what the spec asks for, unless that is
// refused. It comes early: a corrected spec has to reach members that do not
// run because of what it corrects.
func updateTemplate(w *planner) *Decision {
	if !w.WasFormed() || w.Pods == state.NoStatefulSet || !w.Template.Changes.Any() || w.specRefused() != nil {
		return nil
	}
	switch w.Template.Validation {
	case "":
		return act(action.ValidateSpec{Wanted: w.Template.Wanted}, reason.RollingOut,
			fmt.Sprintf("The spec has changed: %s. Checking whether etcd %s accepts it.", w.Template.Changes, w.Version))
	case state.ValidationRuns, state.ValidationFailed:
		return nil // see unvalidated
	}
	if !w.mayUpdateTemplate() || w.unapproved() != nil {
		return nil // see upgradeStep, and rollout
	}
	return act(action.UpdateTemplate{Wanted: w.Template.Wanted}, reason.RollingOut,
		fmt.Sprintf("The spec has changed: %s. Restarting the members one by one.", w.Template.Changes))
}

// specRefused says why the spec is not brought to the members; nil when it may be.
func (w *planner) specRefused() *Decision {
	if d := w.versionRefused(); d != nil {
		return d
	}
	for _, s := range w.Voters() {
		if quota := w.Template.Quota; quota > 0 && s.IsRunning() && quota < s.Replica.Agent.Etcd.Quota && nearQuota(s.Replica.Agent.Etcd.DBSize, quota) {
			return blocked(reason.BadConfig, fmt.Sprintf("The new quota would be %s, but the database of %s has %s: etcd would refuse all writes. Raise spec.etcd.quotaBackend. Or delete keys, compact and defragment first. %s", state.FormatMiB(quota), s.Replica.Name, state.FormatMiB(s.Replica.Agent.Etcd.DBSize), membersKeepRunning))
		}
	}
	return nil
}

const membersKeepRunning = "The members keep running as they are."

// unvalidated says what is wrong with a change, or that it is not known yet:
// nobody restarts for it.
func (w *planner) unvalidated() *Decision {
	t := w.Template
	if d := w.refusal(action.ValidateSpec{}, fmt.Sprintf("No member restarts for the new spec (%s), because Kubernetes refuses the pod that validates it", t.Changes)); d != nil && t.Validation == "" {
		return d
	}
	switch {
	case t.Validation == state.ValidationFailed:
		fields := "spec.etcd"
		if t.Changes.Has(state.FieldEnv) {
			fields = "spec.podTemplate.env or spec.etcd"
		}
		return blocked(reason.BadConfig, fmt.Sprintf("etcd %s does not accept the new spec (%s): %s. Correct %s. %s", w.Version, t.Changes, strings.TrimSuffix(t.Verdict, "."), fields, membersKeepRunning))
	case t.Problem != nil:
		return blocked(t.Problem.Reason, fmt.Sprintf("No member restarts for the new spec (%s), because the pod that validates it does not start: %s. If the change is the cause, correct or revert it. %s", t.Changes, strings.TrimSuffix(t.Problem.Message, "."), membersKeepRunning))
	case t.Validation == state.ValidationRuns:
		return wait(reason.RollingOut, fmt.Sprintf("Checking whether etcd %s accepts %s.", w.Version, t.Changes))
	default:
		return nil
	}
}

// restartOutdatedMembers restarts the members whose pods were made from another spec: one at a
// time, those that do not serve first, the leader last.
func restartOutdatedMembers(w *planner) *Decision {
	if w.Template.Changes.Any() {
		if d := w.specRefused(); d != nil {
			return d
		}
		if d := w.unvalidated(); d != nil {
			return d
		}
		if d := w.refusal(action.UpdateTemplate{}, fmt.Sprintf("The StatefulSet cannot be updated to the new spec (%s)", w.Template.Changes)); d != nil {
			return d
		}
		if d := w.upgradeStep(); d != nil {
			return d
		}
		return w.unapproved()
	}
	s, ok := w.nextRestart()
	if !ok {
		return nil
	}
	return w.restart(s)
}

// unapproved keeps a change from the template while nobody has approved any restart for it: a pod
// that ends for another cause, as in a drain, would be the first to try it.
func (w *planner) unapproved() *Decision {
	if !w.Supervised || !w.Etcd.QuorumReadOK || strings.Contains(w.Approved, "@"+w.Template.Wanted) {
		return nil
	}
	if slices.ContainsFunc(w.Members, state.Member.MayBeFixedByNewSpec) {
		return nil
	}
	s, ok := w.nextStale()
	if !ok {
		return nil
	}
	return w.awaitApproval(s, w.Template.Changes.String())
}

func (w *planner) awaitApproval(s state.ListedMember, change string) *Decision {
	approval := w.approval(s)
	d := blocked(reason.AwaitingApproval, fmt.Sprintf("%s must restart (%s), and spec.update.mode is Supervised. To approve, annotate the EtcdCluster with etcd.quorate.dev/approve=%s.", s, change, approval.Value()))
	d.PendingApproval = &approval
	return d
}

// nextRestart picks the voter that restarts next, once the template is what it restarts for.
func (w *planner) nextRestart() (state.ListedMember, bool) {
	if w.Template.Changes.Any() {
		return state.ListedMember{}, false
	}
	return w.nextStale()
}

// nextStale is the first of those that have to restart. A follower that was begun with is gone on with.
func (w *planner) nextStale() (state.ListedMember, bool) {
	return w.firstInTurn(func(s state.ListedMember) bool {
		return s.Replica == nil || s.Replica.RestartChanges == "" || w.whyRemove(s) != ""
	})
}

// firstInTurn is the voter whose turn comes first, but for those that are spared.
func (w *planner) firstInTurn(spared func(state.ListedMember) bool) (next state.ListedMember, found bool) {
	if len(w.Voters()) == 2 && w.HasHashMismatch() {
		return next, false // neither may leave, and without either there is no quorum
	}
	least := 0
	for _, s := range slices.DeleteFunc(w.Voters(), spared) {
		if turn := w.turn(s); !found || turn <= least { // of equals the highest ordinal
			next, least, found = s, turn, true
		}
	}
	return next, found
}

// turn orders restarts and defragmentations.
func (w *planner) turn(s state.ListedMember) int {
	switch {
	case !w.IsInQuorum(s):
		return 0
	case w.Leader() == s.Entry.ID:
		return 3
	case s.Replica.Clients == state.ClientsServed:
		return 2
	default:
		return 1
	}
}

// restart takes the next step towards the restart of a voter. Nothing of it
// begins before all others serve and have caught up.
func (w *planner) restart(s state.ListedMember) *Decision {
	hasTo := fmt.Sprintf("must restart (%s)", s.Replica.RestartChanges)
	if s.Replica.Pod != state.PodRunning || s.Replica.Agent == nil {
		return awaitListed([]state.ListedMember{s}, reason.RollingOut, fmt.Sprintf("%s %s. Waiting for %s. No other member restarts before.", s, hasTo, s.Replica.NotReadyMessage()))
	}
	if s.IsRunning() && s.Replica.Agent.Etcd.Defragmenting {
		return wait(reason.RollingOut, fmt.Sprintf("%s %s, once its database is defragmented.", s, hasTo))
	}
	if others := w.NotReadyVotersExcept(s); len(others) > 0 {
		advice := w.splitTrustAdvice()
		if slices.ContainsFunc(others, func(s state.ListedMember) bool { return s.Replica != nil && s.Replica.Problem != nil }) {
			advice = " If the change is the cause, correct or revert it."
		}
		return awaitListed(others, reason.RollingOut, fmt.Sprintf("%s %s, once every other voter is healthy and has caught up. Waiting for %s.%s",
			s, hasTo, w.ExplainNotReady(others), advice))
	}
	if t := w.newPodTrouble(); t != nil {
		return awaitProblem(t, "The rollout is on hold, because "+t.Message+" CA rotation and defragmentation are on hold too. Do not delete pods now: they might not come back.")
	}
	if w.IsInQuorum(s) && w.Supervised && w.Approved != w.approval(s).Value() {
		return w.awaitApproval(s, s.Replica.RestartChanges)
	}
	if len(w.Voters()) == 1 {
		return act(action.RestartMember{Name: s.Replica.Name, ID: s.Entry.ID}, reason.RollingOut, fmt.Sprintf("%s %s. It is the only voter: clients wait until it is back.", s, hasTo))
	}
	if d := w.drain(s, reason.RollingOut, hasTo); d != nil {
		return d
	}
	return act(action.RestartMember{Name: s.Replica.Name, ID: s.Entry.ID}, reason.RollingOut, fmt.Sprintf("%s %s. Recreating its pod.", s, hasTo))
}

// approval names one restart: of this member, for what the spec asks for now, and
// for whom it has to trust.
func (w *planner) approval(s state.ListedMember) Approval {
	approval := Approval{Member: s.Replica.Name, Change: w.Template.Wanted}
	if s.Replica.Trust == state.TrustOnDisk {
		approval.Change += "-" + w.Certificates.Trust
	}
	return approval
}
