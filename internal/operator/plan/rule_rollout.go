package plan

import (
	"fmt"
	"slices"
	"strings"
)

// templateUpdate makes the pods' template what the spec asks for, unless that is
// refused. It comes early: a corrected spec has to reach members that do not
// run because of what it corrects.
func templateUpdate(w *world) *Decision {
	if !w.WasFormed() || w.Pods == NoStatefulSet || w.Template.Changes == "" || w.specRefused() != nil {
		return nil
	}
	switch w.Template.Validation {
	case "":
		return act(ValidateSpec{w.Template.Wanted}, ReasonRollingOut,
			fmt.Sprintf("The spec has changed: %s. Checking whether etcd %s accepts it.", w.Template.Changes, w.Version))
	case ValidationRuns, ValidationFailed:
		return nil // see unvalidated
	}
	if !w.mayUpdateTemplate() || w.unapproved() != nil {
		return nil // see upgradeStep, and rollout
	}
	return act(UpdateTemplate{w.Template.Wanted}, ReasonRollingOut,
		fmt.Sprintf("The spec has changed: %s. Restarting the members one by one.", w.Template.Changes))
}

// specRefused says why the spec is not brought to the members; nil when it may be.
func (w *world) specRefused() *Decision {
	if d := w.versionRefused(); d != nil {
		return d
	}
	for _, s := range w.voters() {
		if quota := w.Template.Quota; quota > 0 && s.runs() && quota < s.at.Agent.Etcd.Quota && nearQuota(s.at.Agent.Etcd.DBSize, quota) {
			return blocked(ReasonBadConfig, fmt.Sprintf("The new quota would be %s, but the database of %s has %s: etcd would refuse all writes. Raise spec.etcd.quotaBackend. Or delete keys, compact and defragment first. %s", mebibytes(quota), s.at.Name, mebibytes(s.at.Agent.Etcd.DBSize), membersKeepRunning))
		}
	}
	return nil
}

const membersKeepRunning = "The members keep running as they are."

// unvalidated says what is wrong with a change, or that it is not known yet:
// nobody restarts for it.
func (w *world) unvalidated() *Decision {
	t := w.Template
	if d := w.refusal(ValidateSpec{}, fmt.Sprintf("No member restarts for the new spec (%s), because Kubernetes refuses the pod that validates it", t.Changes)); d != nil && t.Validation == "" {
		return d
	}
	switch {
	case t.Validation == ValidationFailed:
		fields := "spec.etcd"
		if strings.Contains(t.Changes, "spec.podTemplate.env") {
			fields = "spec.podTemplate.env or spec.etcd"
		}
		return blocked(ReasonBadConfig, fmt.Sprintf("etcd %s does not accept the new spec (%s): %s. Correct %s. %s", w.Version, t.Changes, strings.TrimSuffix(t.Verdict, "."), fields, membersKeepRunning))
	case t.Trouble != nil:
		return blocked(t.Trouble.Reason, fmt.Sprintf("No member restarts for the new spec (%s), because the pod that validates it does not start: %s. If the change is the cause, correct or revert it. %s", t.Changes, strings.TrimSuffix(t.Trouble.Message, "."), membersKeepRunning))
	case t.Validation == ValidationRuns:
		return wait(ReasonRollingOut, fmt.Sprintf("Checking whether etcd %s accepts %s.", w.Version, t.Changes))
	default:
		return nil
	}
}

// rollout restarts the members whose pods were made from another spec: one at a
// time, those that do not serve first, the leader last.
func rollout(w *world) *Decision {
	if w.Template.Changes != "" {
		if d := w.specRefused(); d != nil {
			return d
		}
		if d := w.unvalidated(); d != nil {
			return d
		}
		if d := w.refusal(UpdateTemplate{}, fmt.Sprintf("The StatefulSet cannot be updated to the new spec (%s)", w.Template.Changes)); d != nil {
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
func (w *world) unapproved() *Decision {
	if !w.Supervised || !w.Etcd.Reached || strings.Contains(w.Approved, "@"+w.Template.Wanted) {
		return nil
	}
	if slices.ContainsFunc(w.Members, Member.mayBeFixed) {
		return nil
	}
	s, ok := w.nextStale()
	if !ok {
		return nil
	}
	return w.awaitApproval(s, w.Template.Changes)
}

// mayBeFixed reports whether what the spec asks for now may be what a member that does not run lacks.
func (m Member) mayBeFixed() bool {
	return m.Stale != "" && (m.refuses() || m.crashes() || m.Pod == PodPending && m.stuck())
}

func (w *world) awaitApproval(s listedMember, change string) *Decision {
	return blocked(ReasonAwaitingApproval, fmt.Sprintf("%s must restart (%s), and spec.update.mode is Supervised. To approve, annotate the EtcdCluster with etcd.quorate.dev/approve=%s.", s, change, w.approval(s)))
}

// nextRestart picks the voter that restarts next, once the template is what it restarts for.
func (w *world) nextRestart() (listedMember, bool) {
	if w.Template.Changes != "" {
		return listedMember{}, false
	}
	return w.nextStale()
}

// nextStale is the first of those that have to restart. A follower that was begun with is gone on with.
func (w *world) nextStale() (listedMember, bool) {
	return w.firstInTurn(func(s listedMember) bool { return s.at == nil || s.at.Stale == "" || w.whyRemove(s) != "" })
}

// firstInTurn is the voter whose turn comes first, but for those that are spared.
func (w *world) firstInTurn(spared func(listedMember) bool) (next listedMember, found bool) {
	if len(w.voters()) == 2 && w.keysDiffer() {
		return next, false // neither may leave, and without either there is no quorum
	}
	least := 0
	for _, s := range slices.DeleteFunc(w.voters(), spared) {
		if turn := w.turn(s); !found || turn <= least { // of equals the highest ordinal
			next, least, found = s, turn, true
		}
	}
	return next, found
}

// turn orders restarts and defragmentations.
func (w *world) turn(s listedMember) int {
	switch {
	case !w.inQuorum(s):
		return 0
	case w.Leader() == s.entry.ID:
		return 3
	case s.at.Clients == ClientsServed:
		return 2
	default:
		return 1
	}
}

// restart takes the next step towards the restart of a voter. Nothing of it
// begins before all others serve and have caught up.
func (w *world) restart(s listedMember) *Decision {
	hasTo := fmt.Sprintf("must restart (%s)", s.at.Stale)
	if s.at.Pod != PodRunning || s.at.Agent == nil {
		return awaitListed([]listedMember{s}, ReasonRollingOut, fmt.Sprintf("%s %s. Waiting for %s. No other member restarts before.", s, hasTo, s.at.Why()))
	}
	if s.runs() && s.at.Agent.Etcd.Defragmenting {
		return wait(ReasonRollingOut, fmt.Sprintf("%s %s, once its database is defragmented.", s, hasTo))
	}
	if others := w.notReady(s); len(others) > 0 {
		advice := w.splitTrustAdvice()
		if slices.ContainsFunc(others, func(s listedMember) bool { return s.at != nil && s.at.Trouble != nil }) {
			advice = " If the change is the cause, correct or revert it."
		}
		return awaitListed(others, ReasonRollingOut, fmt.Sprintf("%s %s, once every other voter is healthy and has caught up. Waiting for %s.%s",
			s, hasTo, w.whyNotReady(others), advice))
	}
	if t := w.newPodTrouble(); t != nil {
		return t.await("The rollout is on hold, because " + t.Message + " CA rotation and defragmentation are on hold too. Do not delete pods now: they might not come back.")
	}
	if w.inQuorum(s) && w.Supervised && w.Approved != w.approval(s) {
		return w.awaitApproval(s, s.at.Stale)
	}
	if len(w.voters()) == 1 {
		return act(RestartMember{s.at.Name, s.entry.ID}, ReasonRollingOut, fmt.Sprintf("%s %s. It is the only voter: clients wait until it is back.", s, hasTo))
	}
	if d := w.drain(s, ReasonRollingOut, hasTo); d != nil {
		return d
	}
	return act(RestartMember{s.at.Name, s.entry.ID}, ReasonRollingOut, fmt.Sprintf("%s %s. Recreating its pod.", s, hasTo))
}

// approval names one restart: of this member, for what the spec asks for now, and
// for whom it has to trust.
func (w *world) approval(s listedMember) string {
	approval := fmt.Sprintf("%s@%s", s.at.Name, w.Template.Wanted)
	if s.at.Trust == TrustOnDisk {
		approval += "-" + w.Certificates.Trust
	}
	return approval
}
