package state

import (
	"slices"

	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// A bootstrap never overwrites data. So a new EtcdCluster that finds retained volumes cannot honour a backup or a moment in
// spec.bootstrap.restore, and the user must choose between the two (decision 0020).

// NamedState is a backup or a moment in spec.bootstrap.restore.
type NamedState struct {
	// Text is the selector for messages, and for comparison with PVC.BootstrapState.
	Text string
	// AtUnixMilli or Revision is set for a moment.
	AtUnixMilli, Revision int64
	// RestoreFlags let `kubectl quorate restore` select the same state. They are nil if the command cannot.
	RestoreFlags []string
	// LacksStore is true if the spec names no store, so that spec.bootstrap.restore would be invalid without this state.
	LacksStore bool
}

// isMomentOf reports whether the state is known to be a moment since a fork began. It cannot be what that fork has restored.
func (s NamedState) isMomentOf(fork timeline.Record) bool {
	return s.Revision >= fork.FirstRevision || s.AtUnixMilli != 0 && fork.HadForkedAt(s.AtUnixMilli)
}

// MustChooseData reports whether the user has yet to choose between the data on retained volumes and NamedState.
func (c *Cluster) MustChooseData() bool { return c.Record.AwaitsDataChoice && c.NamedState != nil }

// RestoreAdvice returns how to replace the cluster's data from a backup. While the user has yet to choose, that is the state
// which the spec names, and not the newest.
func (c *Cluster) RestoreAdvice() advice.Advice {
	switch {
	case !c.MustChooseData():
		return advice.RestoreBackup
	case c.NamedState.RestoreFlags == nil:
		return advice.ApplyRestoreAgain.With("id", c.Record.ClusterID)
	default:
		return advice.RestoreNamedState.With("flags", list.Join(c.NamedState.RestoreFlags))
	}
}

// AwaitsDataChoiceAs returns the value of Record.AwaitsDataChoice for a cluster that is recorded with this ID.
// Only the adoption of volumes sets it, so that spec.bootstrap has no effect on a cluster that has served.
func (c *Cluster) AwaitsDataChoiceAs(id etcd.ClusterID) bool {
	restore := c.Record.Restore
	isRestoredInPlace := restore.InProgress() && !restore.FromSurvivor && id != restore.FormerClusterID
	isAdopted := !c.IsFormed() && c.Record.Bootstrap == nil && restore == nil

	switch {
	case c.NamedState == nil, isRestoredInPlace:
		return false
	case isAdopted:
		return !c.isNamedStateLeftOver(id)
	default:
		return c.Record.AwaitsDataChoice
	}
}

// isNamedStateLeftOver reports whether NamedState was already in the spec when a restore made the volumes of this timeline.
func (c *Cluster) isNamedStateLeftOver(id etcd.ClusterID) bool {
	named, reported := c.NamedState, c.ReportedTimeline(id)
	isReported := reported.ID != 0
	if isReported && (!reported.RaisesRevision() || named.isMomentOf(reported)) {
		return false
	}

	annotated := list.Filter(c.Members, func(m Member) bool { return m.PVC != nil && m.PVC.BootstrapState != "" })
	if len(annotated) == 0 { // Then only a moment from before the restore can be recognized.
		return isReported && (named.AtUnixMilli != 0 || named.Revision != 0)
	}
	return slices.ContainsFunc(annotated, func(m Member) bool { return m.PVC.BootstrapState == named.Text })
}

// findUnchosenData returns the finding that keeps clients out until the user has chosen, or nil.
func (c *Cluster) findUnchosenData() *memberapi.Finding {
	if !c.MustChooseData() {
		return nil
	}
	return &memberapi.Finding{Kind: memberapi.FindingRetained, Witness: memberapi.WitnessOperator}
}
