package sim

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// observeRestore adds the state of in-place restores to the observation.
func (s *State) observeRestore(o *state.Observation) {
	r, ok := s.restore.(inPlaceRestore)
	if !ok {
		return
	}
	o.Record.Epoch, o.StatefulSetEpochDiffers = int(r.epoch), !s.sts.absent && r.templateEpoch != r.epoch
	switch {
	case r.returning:
		o.Record.Restore = &state.RestoreRecord{
			Name: "back", UID: restoreUID, FromSurvivor: true, Epoch: int(r.toEpoch), FormerEpoch: int(r.fromEpoch), FormerClusterID: clusterID(r.formerCluster),
		}
	case r.recordedID != 0 && !s.recovery.started && (!s.recovery.completed || r.isInProgress()):
		o.Record.Restore = &state.RestoreRecord{
			Name: restoreName(r.recordedID), UID: restoreName(r.recordedID), Epoch: int(r.toEpoch), FormerEpoch: int(r.fromEpoch),
			FormerClusterID: clusterID(r.formerCluster), Completed: r.completed,
		}
	}
	// Like package observe, omit an EtcdRestore that has replaced its timeline and is no longer recorded.
	isOutdated := r.recordedID != r.requestedID && s.history.forks[s.bootstrap.recordedCluster].restoreID == r.requestedID
	if r.requestedID != 0 && (!isOutdated || s.scope == scopeStory) {
		o.RestoreRequest = &state.RestoreRequest{
			Name: restoreName(r.requestedID), UID: restoreName(r.requestedID), BackupSource: state.BackupSource{Location: backupURL},
		}
		if r.verified {
			o.RestoreRequest.Verification.State = state.JobSucceeded
		}
		if r.sent {
			o.RestoreRequest.BackupSource.State, o.RestoreRequest.BackupSource.SHA256 = state.JobSucceeded, snapshotSHA256
		}
		if s.isBootstrapFromBackup() {
			o.BackupSource = &o.RestoreRequest.BackupSource
		}
	}

	r.observeCurrentEpoch(o)
	r.observeOtherEpochs(o)
	s.observeMarks(&r, o)
}

// observeCurrentEpoch adds to the members what the restore has done to their volumes.
func (r *inPlaceRestore) observeCurrentEpoch(o *state.Observation) {
	for i := range o.Members {
		if c := o.Members[i].PVC; c != nil {
			c.Name = pvcNames[r.epoch][i]
			c.Unused, c.SupersededByEpoch = c.Unused || r.isInProgress() && c.ClusterID == 0, int(r.volumes[r.epoch].superseded[i])
			c.Inherited = r.reapplied && c.ClusterID == 0
		}
		if a := o.Members[i].Agent; a != nil && a.State == memberapi.StateWaiting && r.sent {
			a.Snapshot = &memberapi.Snapshot{SHA256: snapshotSHA256, State: memberapi.SnapshotStaged}
		}
	}
}

const (
	backupURL      = "s3://b/demo/nightly"
	snapshotSHA256 = "5aa2560000000000"
)

func restoreName(number uint8) string { return fmt.Sprintf("r%d", number) }

func (r *inPlaceRestore) observeOtherEpochs(o *state.Observation) {
	for e, v := range r.volumes {
		for i, n := range v.nodes {
			if e == int(r.epoch) || n.pvc == pvcAbsent {
				continue
			}
			volume := state.EpochPVC{
				Name: pvcNames[e][i], Epoch: e, ClusterID: clusterID(n.markedCluster),
				SupersededByEpoch: int(v.superseded[i]), HasExpiry: v.retained, Expired: v.expired, Bound: true,
			}
			o.OtherEpochPVCs = append(o.OtherEpochPVCs, volume)
		}
	}
}

// hasLaterEpochServed reports whether volumes of a later epoch than the current one have served clients.
func (r *inPlaceRestore) hasLaterEpochServed() bool {
	return slices.ContainsFunc(r.volumes[r.epoch+1:], func(v epochVolumes) bool {
		return slices.ContainsFunc(v.nodes[:], func(n node) bool { return n.confirmed })
	})
}

// isBootstrapFromBackup reports whether the next bootstrap restores a backup.
func (s *State) isBootstrapFromBackup() bool {
	r, _ := s.restore.(inPlaceRestore)
	return (r.isInProgress() || s.options.FromBackup) && s.bootstrap.recordedCluster == 0
}
