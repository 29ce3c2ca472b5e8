package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// reportQuorumLoss answers a formed cluster that gives no linearizable answer.
// Nothing is restarted, removed or wiped: without a quorum every act destroys
// evidence.
func reportQuorumLoss(w *planner) *Decision {
	if w.HasQuorum() {
		return nil
	}
	if w.Etcd.QuorumReadOK {
		return blocked(reason.VolumeMismatch, fmt.Sprintf("The members answer as cluster %s, but this EtcdCluster is cluster %s. Quorate changes nothing. Keep the other cluster's data: set the reclaim policy of its PersistentVolumes to Retain. Then bind the volumes of this cluster again (docs/volumes.md#bind-a-volume-again).", w.Etcd.ClusterID, w.Record.ClusterID))
	}
	if d := refusesOperator(w); d != nil {
		return d
	}
	present := w.ExpectedMembers()
	if copies := list.Filter(present, state.Member.HasForeignVolume); len(copies) > 0 {
		message := copies[0].NotReadyMessage() + "."
		if others := copies[1:]; len(others) > 0 {
			message += fmt.Sprintf(" The same applies to %s.", list.Join(state.MemberNames(others)))
		}
		return blocked(reason.VolumesCopied, message)
	}
	if d := cmp.Or(w.lostForGood(present), w.votersElsewhere(present)); d != nil {
		return d
	}
	absent := list.Filter(present, func(m state.Member) bool { return !m.Healthy() })
	hindered := slices.ContainsFunc(absent, func(m state.Member) bool { return m.RefusesToStart() || m.IsStuck() })
	if w.Waking && !hindered && len(absent) > 0 {
		return wait(reason.Waking, fmt.Sprintf("The cluster was hibernated, and its members are starting. Waiting for %s.", state.NotReadyMessages(absent)))
	}
	message := fmt.Sprintf("The cluster has no quorum that answers (%s).", strings.TrimSuffix(w.Etcd.Error, "."))
	if len(absent) > 0 {
		message += " Waiting for " + state.NotReadyMessages(absent) + "."
	}
	message += " Without a quorum, Quorate does not remove members or delete data."
	if hindered {
		return blocked(reason.QuorumLost, message+" Fix what stops these members. The cluster recovers by itself as soon as a majority of its members runs.")
	}
	unreachable := list.Filter(present, func(m state.Member) bool { return m.Pod == state.PodRunning && m.Agent == nil })
	if len(unreachable) > 0 && !slices.ContainsFunc(present, state.IsLeaderless) {
		return wait(reason.MembersUnreachable, message+unreachableAdvice(unreachable))
	}
	return wait(reason.QuorumLost, message)
}

// unreachableAdvice blames the network only where nothing else explains why pods do not answer.
func unreachableAdvice(unreachable []state.Member) string {
	const mayServe = " The operator cannot reach the members, but they may still serve clients."
	switch {
	case len(list.Filter(unreachable, state.Member.SeemsToRestart)) == len(unreachable):
		return fmt.Sprintf(" The container may be restarting. If this repeats, `kubectl describe pod %s` says why it ended.", unreachable[0].Name)
	case slices.ContainsFunc(unreachable, state.Member.FailsTLSHandshake):
		return mayServe
	default:
		return mayServe + " Check the network between the operator and the pods."
	}
}

// vanished are members that the others list, and of which nothing is left: their claims were deleted
// while the cluster was hibernated, so no pod wakes for them.
func (w *planner) vanished() []state.Member {
	var vanished []state.Member
	for i, m := range w.Members {
		if i >= w.Pods && m.Pod == state.PodAbsent && m.Claim == nil && len(w.KnownIDs(m)) > 0 {
			m.Problem = &state.Problem{Reason: reason.MemberLost, Message: m.VolumeLossMessage()}
			vanished = append(vanished, m)
		}
	}
	return vanished
}

// lostForGood says that no quorum can come back by itself: all members that
// hold data are up, and the others have lost theirs. An empty volume alone
// proves nothing: it may never have held a member.
func (w *planner) lostForGood(present []state.Member) *Decision {
	vanished := w.vanished()
	gone := append(list.Filter(present, w.emptied), vanished...)
	awaited := list.Filter(present, func(m state.Member) bool { return !w.emptied(m) && !state.IsLeaderless(m) })
	present = slices.Concat(present, vanished)
	f := w.surveyMembers(nil)
	if len(gone) == 0 || len(awaited) > 0 || len(f.quorum()) > 0 {
		return nil // the last: those that have data elect a leader by themselves
	}
	advice, without := "apply an EtcdRestore with spec.source: survivor (docs/lost-quorum.md). Writes that only these members had are then lost", "have no data"
	whole, found := mostCompleteDatabase(gone)
	switch {
	case found && len(gone) == len(present):
		return blocked(reason.QuorumLost, fmt.Sprintf("Quorum is lost and does not come back by itself: no member can start. %s Until then, Quorate changes nothing.", whole.RestorableMessage()))
	case found:
		without = "cannot start"
		advice += fmt.Sprintf(". The database of %s can be read, up to revision %d: nothing is deleted if it goes further than the survivor", whole.Name, whole.Agent.Database.Revision)
	case len(gone) == len(present) && w.Ephemeral:
		advice = "delete the EtcdCluster and apply it again, with a backup in spec.bootstrap.restore if there is one"
	case len(gone) == len(present):
		advice = "restore a backup: apply an EtcdRestore with spec.source: backup (docs/restore.md)"
	}
	return blocked(reason.QuorumLost, fmt.Sprintf("Quorum is lost and does not come back by itself: %d of %d members %s. %s. If you still have the volumes with their data, bind them again (docs/volumes.md#bind-a-volume-again). If not, %s. Until then, Quorate changes nothing.%s", len(gone), len(present), without, state.NotReadyMessages(gone), advice, f.warning()))
}

// votersElsewhere says that all pods are up, and that a quorum needs voters that are none of them. Somebody has added
// these by hand, or Kubernetes was restored from a backup of before a scale-out.
func (w *planner) votersElsewhere(present []state.Member) *Decision {
	f := w.surveyMembers(nil)
	elsewhere := f.foreign.Voters()
	if len(elsewhere) == 0 || len(f.quorum()) > 0 || slices.ContainsFunc(present, func(m state.Member) bool { return !state.IsLeaderless(m) || m.IsDiskStalled() }) {
		return nil
	}
	return blocked(reason.QuorumLost, fmt.Sprintf("Quorum is lost, because etcd counts voters that do not answer (%s). Bring them back if you can. If they will never run again, apply an EtcdRestore with spec.source: survivor that names them in spec.lostMembers (docs/lost-quorum.md). Until then, Quorate changes nothing.", strings.Join(list.Map(elsewhere, state.DescribeUnknownMember), "; ")))
}

// emptied reports whether a member holds no data that could ever take part again. Of one that does not
// answer the next pod may tell, unless Kubernetes knows that its volume is gone.
func (w *planner) emptied(m state.Member) bool {
	found, _ := w.DataVerdict(m)
	return (found == state.VerdictLost || found == state.VerdictEmpty) && (m.Agent != nil || m.VolumeLossEvidence != "")
}
