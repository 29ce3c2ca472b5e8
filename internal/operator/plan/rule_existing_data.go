package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// adoptExistingData takes the volumes' word: one that was ever formed means formed, even
// when the EtcdCluster object is new.
func adoptExistingData(w *planner) *Decision {
	found := w.FormedEvidence()
	if len(found) == 0 {
		return nil
	}
	want := w.Record.ClusterID
	if want == 0 {
		want = found[0].ClusterID
	}
	foreign := list.Filter(found, func(f state.FormedEvidence) bool { return f.ClusterID != want })
	if !w.IsFormed() && (len(foreign) > 0 || !w.anyVolumeFormed()) {
		if w.Hibernated || w.Pods == 0 {
			return nil // they are asked once the cluster wakes
		}
		if d := freeNodeForMember(w); d != nil && len(foreign) == 0 {
			return d // the pod that is waited for cannot start otherwise
		}
		if silent := w.notReportedYet(); len(silent) > 0 {
			return await(silent, reason.PodsStarting, fmt.Sprintf("The cluster was formed before. Waiting until its pods report which data their volumes have: %s.", state.NotReadyMessages(silent)))
		}
	}
	if len(foreign) > 0 {
		return blocked(reason.VolumeMismatch, w.disagreement(want, found[0], foreign))
	}
	if w.IsFormed() {
		return nil
	}
	return act(action.RecordFormed{ClusterID: want}, reason.Formed, fmt.Sprintf("The cluster was formed before, and its data is used again: %s belongs to cluster %s.", found[0].Source, want))
}

// anyVolumeFormed reports whether a member has said which formed cluster its volume holds.
func (w *planner) anyVolumeFormed() bool {
	return slices.ContainsFunc(w.Members, state.Member.HasFormedVolume)
}

// notReportedYet are members that may yet say what their volume holds, of which only an annotation speaks
// so far. One whose volume is lost, or that cannot start, is not waited for.
func (w *planner) notReportedYet() []state.Member {
	return list.Filter(w.Members, func(m state.Member) bool {
		marked := m.Claim != nil && m.Claim.Formed != 0 && !m.Claim.Deleting
		return marked && m.Agent == nil && m.VolumeLossEvidence == "" && !m.IsStuck()
	})
}

func (w *planner) disagreement(want etcd.ClusterID, first state.FormedEvidence, foreign []state.FormedEvidence) string {
	source, recorded := first.Source, w.IsFormed()
	if recorded {
		source = "the EtcdCluster's status"
	}
	parts := list.Map(foreign, func(s state.FormedEvidence) string {
		return fmt.Sprintf("%s belongs to cluster %s", s.Source, s.ClusterID)
	})
	if recorded && len(foreign) > 1 {
		return fmt.Sprintf("According to %s this is cluster %s, but %s. Quorate changes nothing. Do not delete these volumes: probably somebody has changed annotations, and the status is wrong. Correct the annotation etcd.quorate.dev/formed on all PVCs, then have the status written anew from them, which changes no data: kubectl patch etcd %s --subresource=status --type merge -p '{\"status\":{\"clusterID\":null}}'", source, want, strings.Join(parts, " and "), w.Members[0].ClusterName())
	}
	advice := ""
	if !recorded {
		advice = "If only the annotation etcd.quorate.dev/formed of a PVC is wrong, correct it. "
	}
	return fmt.Sprintf("According to %s this is cluster %s, but %s. Quorate changes nothing. %sIf a volume belongs to another cluster, keep its data: set the reclaim policy of its PersistentVolume to Retain. Then delete the PVC and its pod: the member gets a new volume.", source, want, strings.Join(parts, " and "), advice)
}
