package sim

import (
	"slices"

	"github.com/quorate/quorate/internal/operator/plan/action"
)

// maxRestores limits the restores in one trace. epochSlots is the highest epoch that they can reach, plus one.
const (
	maxRestores = 4
	epochSlots  = maxRestores + 2
)

// inPlaceRestore is the state of in-place restores from a backup, in which volumes of the next epoch replace the
// cluster's volumes. Restores are numbered from 1 in order of request.
type inPlaceRestore struct {
	// requestedID is the existing EtcdRestore, or zero. lastID is the most recently created one.
	requestedID, lastID uint8
	// verified is true once the backup has been verified, and sent once it is staged on the volumes.
	verified, sent bool
	// The next fields are stored in the record: the current epoch, the running or last restore, its target and source
	// epochs, and the token of the cluster that it replaces.
	epoch              uint8
	recordedID         uint8
	completed          bool
	toEpoch, fromEpoch uint8
	formerCluster      uint8
	// rolledBack is stored in the record too. So is returning, which is true while a recovery from a survivor takes the
	// cluster back to fromEpoch.
	rolledBack restoreSet
	returning  bool
	// forgotten is true if Kubernetes went back to the first epoch, after a later one had served.
	forgotten bool
	// templateEpoch is the epoch of the StatefulSet's PVC template.
	templateEpoch uint8
	// reapplied is true if the EtcdCluster was deleted and applied again. annotationsLost is true if PVCs have lost
	// their annotations.
	reapplied, annotationsLost bool
	volumes                    [epochSlots]epochVolumes
}

// epochVolumes holds the volumes of one epoch. The volumes of the current epoch are stored in State.nodes instead.
type epochVolumes struct {
	nodes             [3]node
	activeToken       uint8
	joining           joinRecord
	superseded        [3]uint8 // the epoch that replaces each volume
	retained, expired bool
}

// isInProgress reports whether the record shows a restore that is not completed.
func (r *inPlaceRestore) isInProgress() bool { return r.recordedID != 0 && !r.completed }

// firstEpoch is the state of a cluster that has never been restored.
var firstEpoch = inPlaceRestore{epoch: 1, templateEpoch: 1}

// initRestoreScope prepares the state for an exploration of in-place restores.
func (s *State) initRestoreScope() {
	s.scope = scopeRestore
	s.restore = firstEpoch
	s.spec.size, s.sts.size = 0, 0 // Any volume is large enough.
	for i := range s.nodes {
		s.nodes[i].size = 0
	}
}

// updateRestore applies change to a copy of the restore state and stores the copy, so that other states are not affected.
func (s *State) updateRestore(change func(*inPlaceRestore)) {
	r, _ := s.restore.(inPlaceRestore)
	change(&r)
	s.restore = r
}

// switchEpoch gives the members the volumes of an epoch and clears the cluster from the record.
func (s *State) switchEpoch(r *inPlaceRestore, epoch uint8) {
	old, next := &r.volumes[r.epoch], &r.volumes[epoch]
	old.activeToken, old.joining = s.bootstrap.activeToken, s.joining
	for i := range old.nodes {
		n := s.nodes[i]
		old.nodes[i] = n
		old.nodes[i].pod, old.nodes[i].podUID, old.nodes[i].superseded = podAbsent, 0, false
		s.nodes[i], next.nodes[i] = next.nodes[i], node{}
		s.nodes[i].pod, s.nodes[i].podUID = n.pod, n.podUID
	}
	r.epoch, r.sent = epoch, false
	s.bootstrap = bootstrap{grantCount: s.bootstrap.grantCount, everRecorded: s.bootstrap.everRecorded, activeToken: next.activeToken}
	s.joining, s.leader = next.joining, noOrdinal // The record keeps the joining learner, because no other cluster has its ID.
}

func (s *State) hasPods() bool { return s.anyNode(func(n *node) bool { return n.pod != podAbsent }) }

// applyRestoreEffect applies an operation of an in-place restore.
func (s *State) applyRestoreEffect(r *inPlaceRestore, o operation) {
	switch epoch := uint8(o.number); o.kind {
	case opVerifyBackup:
		r.verified = true
	case opSendSnapshot:
		r.sent = true
	case opBeginRestore:
		r.recordStart(epoch, s.bootstrap.recordedCluster, s.recovery.requested && r.requestedID == 0)
	case opSupersedeVolumes:
		volumes := &r.volumes[r.epoch]
		volumes.retained, volumes.expired = false, false
		for i := range volumes.superseded {
			if o.members&(1<<i) != 0 {
				volumes.superseded[i] = r.toEpoch
			}
		}
	case opSwitchEpoch:
		s.recordViolationIf(s.hasPods(), "other volumes come while members run")
		s.switchEpoch(r, r.toEpoch)
	case opRecordEpoch:
		s.switchEpoch(r, epoch)
	case opRollBackRestore:
		s.rollBackRestore(r)
	case opCompleteRestore:
		r.completed = true
		for e := range r.volumes {
			r.volumes[e].retained = r.volumes[e].retained || slices.Contains(r.volumes[e].superseded[:], r.toEpoch)
		}
		if r.requestedID == r.recordedID {
			r.requestedID = 0
		}
	case opDeleteOldVolumes:
		s.deleteOldVolumes(r, o)
	}
}

// recordStart records the requested restore. If the restore had started and its record was lost, it resumes.
func (r *inPlaceRestore) recordStart(epoch, cluster uint8, returning bool) {
	r.returning, r.rolledBack = returning, r.rolledBack&^(1<<r.requestedID)
	r.recordedID, r.completed, r.toEpoch, r.fromEpoch, r.formerCluster = r.requestedID, false, epoch, r.epoch, cluster
	for e := range r.volumes {
		for i, n := range r.volumes[e].nodes {
			isResumed := n.markedCluster != 0 && r.volumes[e].superseded[i] == epoch && !r.volumes[e].retained
			if isResumed || returning && n.pvc != pvcAbsent && e < int(epoch) {
				r.fromEpoch, r.formerCluster = uint8(e), n.markedCluster
			}
		}
	}
}

// isRecoveryStep reports whether an operation belongs to a recovery from a survivor on the current volumes. Only stories
// have both kinds of restore.
func (s *State) isRecoveryStep(o operation) bool {
	r, _ := s.restore.(inPlaceRestore)
	begins := o.kind == opBeginRestore && s.recovery.requested && r.requestedID == 0 && s.bootstrap.recordedCluster != 0
	return begins || s.recovery.started
}

func (s *State) rollBackRestore(r *inPlaceRestore) {
	r.rolledBack |= 1 << r.recordedID
	if r.fromEpoch == r.toEpoch {
		s.bootstrap.clearRecord()
		r.recordedID = 0
		return
	}
	if r.epoch != r.fromEpoch {
		s.recordViolationIf(s.hasPods(), "other volumes come while members run")
		s.recordViolationIf(s.bootstrap.recordedCluster != 0, "a cluster that has formed anew is given up")
		r.volumes[r.epoch].retained, r.volumes[r.epoch].expired = !r.returning, !r.returning
		s.switchEpoch(r, r.fromEpoch)
	}
	for e := range r.volumes {
		if v := &r.volumes[e]; slices.Contains(v.superseded[:], r.toEpoch) {
			v.superseded, v.retained, v.expired = [3]uint8{}, false, false
		}
	}
	s.bootstrap.recordedCluster, r.recordedID, r.returning = r.formerCluster, 0, false
}

// deleteOldVolumes deletes PVCs of other epochs.
func (s *State) deleteOldVolumes(r *inPlaceRestore, o operation) {
	for i := range 3 {
		for e := range r.volumes {
			if o.epochsToDelete[i]&(1<<e) == 0 {
				continue
			}
			v := &r.volumes[e]
			s.recordViolationIf(v.nodes[i].confirmed && !v.expired, "a volume that has served is deleted before its time")
			v.nodes[i], v.superseded[i] = node{}, 0
		}
	}
}

// withRestoreArgs returns o with the arguments of an action of an in-place restore.
func (o operation) withRestoreArgs(a action.Action) operation {
	switch a := a.(type) {
	case action.SupersedeVolumes:
		o.members = maskOf(a.PVCs)
	case action.RecordSupersession:
		return o.withMarks(a.Writes)
	case action.LiftSupersession:
		return o.withMarks(a.Writes)
	case action.RecordEpoch:
		o.number = int8(a.Epoch)
	case action.DeleteOldVolumes:
		for _, pvc := range a.PVCs {
			for e := range pvcNames {
				if i := slices.Index(pvcNames[e][:], pvc); i >= 0 {
					o.epochsToDelete[i] |= 1 << e
				}
			}
		}
	}
	return o
}

// addRestoreEvents adds the transitions in which a user creates or deletes an EtcdRestore, or the retention of old
// volumes expires.
func (s *State) addRestoreEvents(out *transitions) {
	r, ok := s.restore.(inPlaceRestore)
	if !ok {
		return
	}
	next := *s
	if next.changesLeft--; s.changesLeft > 0 {
		if r.requestedID == 0 && r.lastID < maxRestores {
			next.addTransition(out, restoreRequested, 0, func(s *State) { s.updateRestore((*inPlaceRestore).createRequest) })
		}
		if r.requestedID != 0 {
			next.addTransition(out, restoreDeleted, 0, func(s *State) { s.deleteRestore() })
		}
	}
	s.addIfEnabled(out, retentionExpired, 0, func(s *State) bool {
		before := s.restore
		s.updateRestore((*inPlaceRestore).expireRetention)
		return s.restore != before
	})
}

func (r *inPlaceRestore) createRequest() {
	r.lastID++
	r.requestedID, r.verified, r.sent = r.lastID, false, false
}

// expireRetention ends the retention period of the old volumes.
func (r *inPlaceRestore) expireRetention() {
	for e := range r.volumes {
		r.volumes[e].expired = r.volumes[e].retained
	}
}

// deleteRestore deletes the EtcdRestore, of either kind.
func (s *State) deleteRestore() {
	s.recovery.requested = false
	if s.restore != nil {
		s.updateRestore(func(r *inPlaceRestore) { r.requestedID = 0 })
	}
}

// reapplyCluster deletes the EtcdCluster and applies it again. The record and the pods are lost, and the volumes remain.
func (s *State) reapplyCluster() {
	s.pending = operation{} // The operation is for the UID of the deleted EtcdCluster.
	s.sts = statefulSet{absent: true}
	s.loseStatus()
	for i := range s.nodes {
		s.nodes[i].pod = podAbsent
	}
	if s.restore != nil {
		s.updateRestore(func(r *inPlaceRestore) {
			r.templateEpoch = 0
			s.switchEpoch(r, 1)
		})
	}
}

// stripAnnotations removes the annotations from the PVCs of fromEpoch and all later epochs.
func (s *State) stripAnnotations(fromEpoch uint8) {
	s.updateRestore(func(r *inPlaceRestore) {
		r.annotationsLost = true
		for e := fromEpoch; e < epochSlots; e++ {
			v := &r.volumes[e]
			v.superseded, v.retained, v.expired = [3]uint8{}, false, false
			for i := range v.nodes {
				n := &v.nodes[i]
				if e == r.epoch {
					n = &s.nodes[i]
				}
				n.markedCluster, n.markedMember = 0, 0
			}
		}
	})
}

// addRestoreFaults adds the faults of scopeRestore: the EtcdCluster is reapplied with or without PVC annotations, a
// volume is lost while the remaining voters are a quorum, or PVCs are deleted.
func (s *State) addRestoreFaults(out *transitions) {
	s.addTransition(out, clusterReapplied, 0, func(s *State) { s.reapplyCluster() })
	s.addTransition(out, reappliedWithoutAnnotations, 0, func(s *State) { s.reapplyCluster(); s.stripAnnotations(0) })
	s.addForgottenRestore(out)
	for i := range 3 {
		if s.hasLeader() && s.bootstrap.recordedCluster == s.bootstrap.activeToken {
			s.addDataLoss(out, pvcAndVolumeLost, i, func(n *node) { n.pod, n.pvc = podAbsent, pvcAbsent })
		}
	}
	// A stopping pod would not keep its deleted PVC.
	if s.hasLeader() && s.bootstrap.recordedCluster == s.bootstrap.activeToken && s.sts.replicas > 0 && s.pending.kind != opScale {
		s.addDeletionOfAllPVCs(out)
		for i := range 3 {
			s.addPVCDeletion(out, i)
		}
	}
}
