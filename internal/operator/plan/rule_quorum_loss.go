package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// quorumLoss answers a formed cluster that gives no linearizable answer.
// Nothing is restarted, removed or wiped: without a quorum every act destroys
// evidence.
func quorumLoss(w *world) *Decision {
	if w.hasQuorum() {
		return nil
	}
	if w.Etcd.Reached {
		return blocked(ReasonVolumeMismatch, fmt.Sprintf("The members answer as cluster %s, but this EtcdCluster is cluster %s. Quorate changes nothing. Keep the other cluster's data: set the reclaim policy of its PersistentVolumes to Retain. Then bind the volumes of this cluster again (docs/volumes.md#bind-a-volume-again).", w.Etcd.ClusterID, w.Record.ClusterID))
	}
	if d := refusesOperator(w); d != nil {
		return d
	}
	present := w.present()
	if copies := keep(present, Member.hasForeignVolume); len(copies) > 0 {
		message := copies[0].Why() + "."
		if others := copies[1:]; len(others) > 0 {
			message += fmt.Sprintf(" The same applies to %s.", join(memberNames(others)))
		}
		return blocked(ReasonVolumesCopied, message)
	}
	if d := cmp.Or(w.lostForGood(present), w.votersElsewhere(present)); d != nil {
		return d
	}
	absent := keep(present, func(m Member) bool { return !m.Healthy() })
	hindered := slices.ContainsFunc(absent, func(m Member) bool { return m.refuses() || m.stuck() })
	if w.Waking && !hindered && len(absent) > 0 {
		return wait(ReasonWaking, fmt.Sprintf("The cluster was hibernated, and its members are starting. Waiting for %s.", whys(absent)))
	}
	message := fmt.Sprintf("The cluster has no quorum that answers (%s).", strings.TrimSuffix(w.Etcd.Error, "."))
	if len(absent) > 0 {
		message += " Waiting for " + whys(absent) + "."
	}
	message += " Without a quorum, Quorate does not remove members or delete data."
	if hindered {
		return blocked(ReasonQuorumLost, message+" Fix what stops these members. The cluster recovers by itself as soon as a majority of its members runs.")
	}
	unreachable := keep(present, func(m Member) bool { return m.Pod == PodRunning && m.Agent == nil })
	if len(unreachable) > 0 && !slices.ContainsFunc(present, leaderless) {
		return wait(ReasonUnreachable, message+unreachableAdvice(unreachable))
	}
	return wait(ReasonQuorumLost, message)
}

// unreachableAdvice blames the network only where nothing else explains why pods do not answer.
func unreachableAdvice(unreachable []Member) string {
	const mayServe = " The operator cannot reach the members, but they may still serve clients."
	switch {
	case len(keep(unreachable, Member.seemsToRestart)) == len(unreachable):
		return fmt.Sprintf(" The container may be restarting. If this repeats, `kubectl describe pod %s` says why it ended.", unreachable[0].Name)
	case slices.ContainsFunc(unreachable, Member.failsHandshake):
		return mayServe
	default:
		return mayServe + " Check the network between the operator and the pods."
	}
}

// vanished are members that the others list, and of which nothing is left: their claims were deleted
// while the cluster was hibernated, so no pod wakes for them.
func (w *world) vanished() []Member {
	var vanished []Member
	for i, m := range w.Members {
		if i >= w.Pods && m.Pod == PodAbsent && m.Claim == nil && len(w.idsOf(m)) > 0 {
			m.Trouble = &Trouble{Reason: ReasonMemberLost, Message: m.volumeGone()}
			vanished = append(vanished, m)
		}
	}
	return vanished
}

// leaderless reports whether a member is up and finds no quorum, by its own
// word: then it is no fault of the operator's view that none answers. One that
// starts may be the only member, and be there in a moment: unless it knows of
// another voter by now.
func leaderless(m Member) bool {
	if m.Agent == nil || m.Agent.Etcd == nil || m.Agent.Etcd.Leader != 0 {
		return false
	}
	a := m.Agent.Volume.Authorization
	alone := m.Agent.Etcd.Voters <= 1 && (a == nil || len(a.Members) == 1)
	return m.Agent.State == memberapi.StateRunning || m.Agent.State == memberapi.StateStarting && !alone
}

// lostForGood says that no quorum can come back by itself: all members that
// hold data are up, and the others have lost theirs. An empty volume alone
// proves nothing: it may never have held a member.
func (w *world) lostForGood(present []Member) *Decision {
	vanished := w.vanished()
	gone := append(keep(present, w.emptied), vanished...)
	awaited := keep(present, func(m Member) bool { return !w.emptied(m) && !leaderless(m) })
	present = slices.Concat(present, vanished)
	f := w.surveyMembers(nil)
	if len(gone) == 0 || len(awaited) > 0 || len(f.quorum()) > 0 {
		return nil // the last: those that have data elect a leader by themselves
	}
	advice, without := "apply an EtcdRestore with spec.source: survivor (docs/lost-quorum.md). Writes that only these members had are then lost", "have no data"
	whole, found := mostCompleteDatabase(gone)
	switch {
	case found && len(gone) == len(present):
		return blocked(ReasonQuorumLost, fmt.Sprintf("Quorum is lost and does not come back by itself: no member can start. %s Until then, Quorate changes nothing.", whole.restorable()))
	case found:
		without = "cannot start"
		advice += fmt.Sprintf(". The database of %s can be read, up to revision %d: nothing is deleted if it goes further than the survivor", whole.Name, whole.Agent.Database.Revision)
	case len(gone) == len(present) && w.Ephemeral:
		advice = "delete the EtcdCluster and apply it again, with a backup in spec.bootstrap.restore if there is one"
	case len(gone) == len(present):
		advice = "restore a backup: apply an EtcdRestore with spec.source: backup (docs/restore.md)"
	}
	return blocked(ReasonQuorumLost, fmt.Sprintf("Quorum is lost and does not come back by itself: %d of %d members %s. %s. If you still have the volumes with their data, bind them again (docs/volumes.md#bind-a-volume-again). If not, %s. Until then, Quorate changes nothing.%s", len(gone), len(present), without, whys(gone), advice, f.warning()))
}

// votersElsewhere says that all pods are up, and that a quorum needs voters that are none of them. Somebody has added
// these by hand, or Kubernetes was restored from a backup of before a scale-out.
func (w *world) votersElsewhere(present []Member) *Decision {
	f := w.surveyMembers(nil)
	elsewhere := f.foreign.Voters()
	if len(elsewhere) == 0 || len(f.quorum()) > 0 || slices.ContainsFunc(present, func(m Member) bool { return !leaderless(m) || m.diskHangs() }) {
		return nil
	}
	return blocked(ReasonQuorumLost, fmt.Sprintf("Quorum is lost, because etcd counts voters that do not answer (%s). Bring them back if you can. If they will never run again, apply an EtcdRestore with spec.source: survivor that names them in spec.lostMembers (docs/lost-quorum.md). Until then, Quorate changes nothing.", strings.Join(collect(elsewhere, describeUnknown), "; ")))
}

// emptied reports whether a member holds no data that could ever take part again. Of one that does not
// answer the next pod may tell, unless Kubernetes knows that its volume is gone.
func (w *world) emptied(m Member) bool {
	found, _ := w.verdictOf(m)
	return (found == verdictLost || found == verdictEmpty) && (m.Agent != nil || m.Loss != "")
}
