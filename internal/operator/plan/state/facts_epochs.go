package state

import (
	"slices"

	"github.com/quorate/quorate/internal/operator/plan/list"
)

// AllOtherEpochPVCs are the claims of other epochs, with Quorate's labels or without.
func (w *Observation) AllOtherEpochPVCs() []Volume {
	return slices.Concat(w.OtherEpochPVCs, w.Unlabelled.Claims)
}

// LatestEpoch is the last epoch that volumes know of: one that was formed, or was to
// come in the place of another. Where annotations were removed, it is the last that may have data.
func (w *Observation) LatestEpoch() int {
	last, unknown := 0, w.latestUnknown()
	for _, v := range w.OtherEpochPVCs {
		last = max(last, v.Superseded)
		if v.Formed != 0 || v.Bound && unknown {
			last = max(last, v.Epoch)
		}
	}
	for _, m := range w.Members {
		if m.Claim != nil {
			last = max(last, m.Claim.Superseded)
		}
	}
	return last
}

// latestUnknown reports whether neither the record nor an annotation says which volumes were served from last.
func (w *Observation) latestUnknown() bool {
	return w.Record.ClusterID == 0 && !w.Record.Restore.InProgress() &&
		!slices.ContainsFunc(w.OtherEpochPVCs, func(v Volume) bool { return v.Formed != 0 && v.Superseded == 0 }) &&
		!slices.ContainsFunc(w.Members, func(m Member) bool { return m.Claim != nil && m.Claim.Formed != 0 && m.Claim.Superseded == 0 })
}

// SupersededPVCs are the volumes that a restore has put the present ones in the place of.
func (w *Observation) SupersededPVCs() []Volume {
	return list.Filter(w.OtherEpochPVCs, func(v Volume) bool { return v.Superseded == w.Record.Epoch })
}

// SupersededPVCsWithData are those of them that held a cluster.
func (w *Observation) SupersededPVCsWithData() []Volume {
	return list.Filter(w.SupersededPVCs(), func(v Volume) bool { return v.Formed != 0 })
}
