package state

import (
	"slices"

	"github.com/quorate/quorate/internal/operator/plan/list"
)

// AllOtherEpochPVCs returns the PVCs of other epochs, including those without Quorate's labels.
func (o *Observation) AllOtherEpochPVCs() []EpochPVC {
	return slices.Concat(o.OtherEpochPVCs, o.UnlabeledPVCs.PVCs)
}

// LatestEpoch returns the latest epoch that, according to the PVCs, was formed or was meant to replace another. If the
// annotations were removed, it returns the latest epoch that may have data.
func (o *Observation) LatestEpoch() int {
	latest, unknown := 0, o.isLatestEpochUnknown()
	for _, pvc := range o.OtherEpochPVCs {
		latest = max(latest, pvc.SupersededByEpoch)
		if pvc.ClusterID != 0 || pvc.Bound && unknown {
			latest = max(latest, pvc.Epoch)
		}
	}
	for _, m := range o.Members {
		if m.PVC != nil {
			latest = max(latest, m.PVC.SupersededByEpoch)
		}
	}
	return latest
}

// isLatestEpochUnknown reports whether neither the status nor an annotation shows which volumes last served clients.
func (o *Observation) isLatestEpochUnknown() bool {
	return o.Record.ClusterID == 0 && !o.Record.Restore.InProgress() && len(o.Record.RolledBack) == 0 &&
		!slices.ContainsFunc(o.OtherEpochPVCs, func(pvc EpochPVC) bool { return pvc.ClusterID != 0 && pvc.SupersededByEpoch == 0 }) &&
		!slices.ContainsFunc(o.Members, func(m Member) bool { return m.PVC != nil && m.PVC.ClusterID != 0 && m.PVC.SupersededByEpoch == 0 })
}

// SupersededPVCs returns the PVCs that a restore replaced with those of the current epoch.
func (o *Observation) SupersededPVCs() []EpochPVC {
	return list.Filter(o.OtherEpochPVCs, func(pvc EpochPVC) bool { return pvc.SupersededByEpoch == o.Record.Epoch })
}

// SupersededPVCsWithData returns the SupersededPVCs on which a cluster was formed.
func (o *Observation) SupersededPVCsWithData() []EpochPVC {
	return list.Filter(o.SupersededPVCs(), func(pvc EpochPVC) bool { return pvc.ClusterID != 0 })
}

// OlderPVCs returns the bound PVCs of the newest epoch before the current one. Whatever their annotations say, they may have data.
func (o *Observation) OlderPVCs() []EpochPVC {
	older := list.Filter(o.OtherEpochPVCs, func(pvc EpochPVC) bool { return pvc.Bound && !pvc.Deleting && pvc.Epoch < o.Record.Epoch })
	newest := 0
	for _, pvc := range older {
		newest = max(newest, pvc.Epoch)
	}
	return list.Filter(older, func(pvc EpochPVC) bool { return pvc.Epoch == newest })
}

// StoppedByRestore returns the name of the EtcdRestore because of which no member serves, or "" if there is none.
func (o *Observation) StoppedByRestore() string {
	if r := o.Record.Restore; r.InProgress() && !r.FromSurvivor && !o.Etcd.QuorumReadOK {
		return r.Name
	}
	return ""
}

// IsRestoreCompleted reports whether this EtcdRestore has already completed. Each one runs only once.
func (c *Cluster) IsRestoreCompleted(request *RestoreRequest) bool {
	record := c.Record.Restore
	return record != nil && record.UID == request.UID && record.Completed
}

// IsRestoreDeleted reports whether the recorded EtcdRestore no longer exists.
func (c *Cluster) IsRestoreDeleted(record *RestoreRecord) bool {
	return c.RestoreRequest == nil || c.RestoreRequest.UID != record.UID
}
