package sim

import (
	"time"

	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// history models timelines and their revisions. It assumes the worst that promise 12 allows: each timeline serves for
// one hour at the highest write rate, and the operator observes none of these writes.
type history struct {
	// hours counts the timelines that have served. latest is the token of the last one.
	hours, latest uint8
	// recorded is the token of the timeline in the status.
	recorded uint8
	// forks is indexed by token. The entry of a cluster that began empty is zero.
	forks [len(tokens)]fork
}

// fork is the comparable form of a timeline.Origin.
type fork struct {
	// floor is one more than the number of hours whose revisions are all below the first revision.
	floor uint8
	// recoveredFrom is the token of a survivor's earlier timeline. restoreID is the number of an in-place restore.
	recoveredFrom, restoreID uint8
	// moved is true if the timeline continues the revisions of a running etcd. hasFence is true if its copy has the fence.
	moved, hasFence bool
}

const revisionsPerHour = 3600 * timeline.RevisionsPerSecond

// startTime is when the first timeline begins to serve, at revision 1.
var startTime = time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC)

// isServing reports whether the active timeline accepts writes.
func (s *State) isServing() bool {
	return s.hasLeader() && s.anyNode(func(n *node) bool { return n.confirmed && n.isUp() })
}

// newFork reads the clock, as package act does.
func (s *State) newFork(t action.NewTimeline) fork {
	now := startTime.Add(time.Duration(s.history.hours) * time.Hour)
	if s.isServing() {
		now = now.Add(-time.Minute) // The hour of the active timeline is not over.
	}
	origin := t.OriginFrom(timeline.MinRevision(now, t.KnownRevision))
	f := fork{floor: uint8(origin.MinRevision/revisionsPerHour) + 1}
	if r, ok := s.restore.(inPlaceRestore); ok && origin.Request.UID != "" {
		f.restoreID = r.recordedID
	}
	if origin.FromSurvivor {
		f.recoveredFrom = tokenOf(origin.Parent.ID)
	}
	return f
}

// checkRevisions advances the clock when another timeline begins to serve, and checks its first revision.
func (s *State) checkRevisions() {
	h, token := &s.history, s.bootstrap.activeToken
	if token == h.latest || !s.isServing() {
		return
	}
	floor := h.forks[token].floor
	s.recordViolationIf(floor != 0 && floor <= h.hours, "a revision has two meanings")
	h.hours, h.latest = h.hours+1, token
}

// timelineOf returns the record of the cluster with the given token, or zero for token 0.
func (s *State) timelineOf(token uint8) timeline.Record {
	if token == 0 {
		return timeline.Record{}
	}
	f := s.history.forks[token]
	if f == (fork{}) {
		return timeline.Record{ID: clusterID(token), Lineage: clusterID(token), FirstRevision: 1}
	}
	if f.moved {
		return timeline.Origin{Request: timeline.Request{Kind: "EtcdCluster", UID: clusterUID}}.Begin(clusterID(token), 1)
	}
	origin := timeline.Origin{MinRevision: int64(f.floor-1) * revisionsPerHour, Request: timeline.Request{Kind: "EtcdRestore"}}
	switch {
	case f.recoveredFrom != 0:
		origin.Parent, origin.FromSurvivor, origin.Request.UID = new(s.timelineOf(f.recoveredFrom)), true, restoreUID
	case f.restoreID != 0:
		origin.Request.UID = restoreName(f.restoreID)
	default:
		origin.Request.Kind = "EtcdCluster"
	}
	return origin.Begin(clusterID(token), 1)
}

// loseStatus clears the status of the EtcdCluster while its pods keep running. The model keeps the epoch, because
// recording it again is the operator's only possible step.
func (s *State) loseStatus() {
	if s.cannotBeDelayed(s.pending) || s.pending.kind >= opVerifyBackup {
		s.pending = operation{} // The write has the old resourceVersion.
	}
	s.bootstrap.clearRecord()
	s.move.recorded = false
	s.history.recorded, s.recovery = 0, survivorRecovery{requested: s.recovery.requested}
	if s.restore != nil {
		s.updateRestore(func(r *inPlaceRestore) {
			r.recordedID, r.completed, r.reapplied, r.rolledBack, r.returning = 0, false, true, 0, false
		})
	}
}

// addStatusLoss adds the faults of Options.StatusLoss.
func (s *State) addStatusLoss(out *transitions) {
	if !s.options.StatusLoss {
		return
	}
	s.addTransition(out, statusLost, 0, (*State).loseStatus)
	if s.scope != scopeSurvivor {
		return
	}
	if !s.anyNode(func(n *node) bool { return n.network != nodeConnected }) { // Otherwise, a pod could not be deleted.
		s.addTransition(out, clusterReapplied, 0, func(s *State) {
			s.reapplyCluster()
			s.restartAllPods()
		})
	}
	for i := range s.nodes {
		if s.nodes[i].isSurvivor {
			s.addNodeTransition(out, pvcAndVolumeLost, i, func(n *node) { n.pod, n.pvc = podAbsent, pvcAbsent })
		}
	}
}

// restartAllPods skips the recreation of the StatefulSet. Agents with data still come up in any order.
func (s *State) restartAllPods() {
	s.sts = statefulSet{replicas: s.spec.replicas, class: 1, size: 1}
	for i := range int(s.spec.replicas) {
		if n := &s.nodes[i]; n.pvc == pvcBound {
			n.pod, n.podUID, n.crashed = podRunning, freshID, n.hasData()
		}
	}
}

// observeStagedBackup models Options.FromBackup, in which every empty volume has already received the snapshot.
func (s *State) observeStagedBackup(o *state.Observation) {
	if !s.options.FromBackup || s.bootstrap.recordedCluster != 0 {
		return
	}
	o.BackupSource = &state.BackupSource{Location: backupURL, State: state.JobSucceeded, SHA256: snapshotSHA256}
	for _, m := range o.Members {
		if m.Agent != nil && m.Agent.State == memberapi.StateWaiting {
			m.Agent.Snapshot = &memberapi.Snapshot{SHA256: snapshotSHA256, State: memberapi.SnapshotStaged}
		}
	}
}
