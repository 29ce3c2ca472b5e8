package sim

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// restores shows the planner restores in place.
func (w *World) restores(o *state.Observation) {
	r, explored := w.restore.(replacement)
	if !explored {
		return
	}
	o.Record.Epoch, o.StaleEpoch = int(r.epoch), !w.set.absent && r.set != r.epoch
	if r.by != 0 {
		o.Record.Restore = &state.RestoreRecord{
			Name: restoreName(r.by), UID: restoreName(r.by), Epoch: int(r.to), FormerEpoch: int(r.from),
			FormerClusterID: clusterID(r.cluster), Completed: r.completed,
		}
	}
	if r.asked != 0 {
		o.RestoreRequest = &state.RestoreRequest{Name: restoreName(r.asked), UID: restoreName(r.asked), BackupSource: state.BackupSource{Location: backup}}
		if r.verified {
			o.RestoreRequest.Verification.State = state.JobSucceeded
		}
		if r.sent {
			o.RestoreRequest.BackupSource.State, o.RestoreRequest.BackupSource.SHA256 = state.JobSucceeded, snapshot
		}
		if w.beginsWithBackup() {
			o.BackupSource = &o.RestoreRequest.BackupSource
		}
	}
	for i := range o.Members {
		if c := o.Members[i].Claim; c != nil {
			c.Name = claimNames[r.epoch][i]
			c.Unused, c.Superseded = r.active() && c.Formed == 0, int(r.volumes[r.epoch].superseded[i])
			c.Inherited = r.reapplied && c.Formed == 0
		}
		if a := o.Members[i].Agent; a != nil && a.State == memberapi.StateWaiting && r.sent {
			a.Snapshot = &memberapi.Snapshot{SHA256: snapshot, State: memberapi.SnapshotStaged}
		}
	}
	r.former(o)
}

const (
	backup   = "s3://b/demo/nightly"
	snapshot = "5aa2560000000000"
)

func restoreName(number uint8) string { return fmt.Sprintf("r%d", number) }

func (r *replacement) former(o *state.Observation) {
	for e, v := range r.volumes {
		for i, n := range v.nodes {
			if e == int(r.epoch) || n.claim == noClaim {
				continue
			}
			volume := state.Volume{Claim: claimNames[e][i], Epoch: e, Formed: clusterID(n.marked), Superseded: int(v.superseded[i]), Kept: v.kept, Due: v.due, Bound: true}
			if volume.Superseded != 0 {
				volume.SupersededBy = restoreName(v.by)
			}
			o.OtherEpochPVCs = append(o.OtherEpochPVCs, volume)
		}
	}
}

// servedLater reports whether clients were served from volumes of a later epoch than the present one.
func (r *replacement) servedLater() bool {
	return slices.ContainsFunc(r.volumes[r.epoch+1:], func(v epochVolumes) bool {
		return slices.ContainsFunc(v.nodes[:], func(n node) bool { return n.told })
	})
}

// beginsWithBackup reports whether a new cluster begins with a backup.
func (w *World) beginsWithBackup() bool {
	r, _ := w.restore.(replacement)
	return r.active() && w.bootstrap.formed == 0
}
