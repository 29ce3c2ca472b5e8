package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// formedEvidence is one piece of evidence that a cluster was formed.
type formedEvidence struct {
	where   string
	cluster etcd.ClusterID
}

// formedEvidence are the agents and claims that remember a formed cluster. An agent knows what its volume
// holds. A claim's annotation, which anybody may have changed, counts only where neither the record nor
// an agent says more; one that is being deleted is waited for.
func (w *Observation) formedEvidence() []formedEvidence {
	var found []formedEvidence
	for _, m := range w.Members {
		switch recorded := w.Record.ClusterID != 0; {
		case !recorded && m.Claim != nil && m.Claim.Deleting:
		case recorded && m.hasForeignVolume(): // nothing starts on it, and the others go on
		case m.holdsFormedCluster():
			found = append(found, formedEvidence{"the volume of " + string(m.Name), m.Agent.Volume.Authorization.ClusterID})
		case !recorded && m.Claim != nil && m.Claim.Formed != 0:
			found = append(found, formedEvidence{"PVC " + m.Claim.Name, m.Claim.Formed})
		}
	}
	return found
}

// WasFormed reports whether anything says that the cluster was formed:
// the record, a claim or a volume. Any of them is enough.
func (w *Observation) WasFormed() bool { return w.Record.ClusterID != 0 || len(w.formedEvidence()) > 0 }

// existingData takes the volumes' word: one that was ever formed means formed, even
// when the EtcdCluster object is new.
func existingData(w *world) *Decision {
	found := w.formedEvidence()
	if len(found) == 0 {
		return nil
	}
	want := w.Record.ClusterID
	if want == 0 {
		want = found[0].cluster
	}
	foreign := keep(found, func(f formedEvidence) bool { return f.cluster != want })
	if !w.formed() && (len(foreign) > 0 || !w.anyVolumeFormed()) {
		if w.Hibernated || w.Pods == 0 {
			return nil // they are asked once the cluster wakes
		}
		if d := displacement(w); d != nil && len(foreign) == 0 {
			return d // the pod that is waited for cannot start otherwise
		}
		if silent := w.notReportedYet(); len(silent) > 0 {
			return await(silent, ReasonPodsStarting, fmt.Sprintf("The cluster was formed before. Waiting until its pods report which data their volumes have: %s.", whys(silent)))
		}
	}
	if len(foreign) > 0 {
		return blocked(ReasonVolumeMismatch, w.disagreement(want, found[0], foreign))
	}
	if w.formed() {
		return nil
	}
	return act(RecordFormed{want}, ReasonFormed, fmt.Sprintf("The cluster was formed before, and its data is used again: %s belongs to cluster %s.", found[0].where, want))
}

// anyVolumeFormed reports whether a member has said which formed cluster its volume holds.
func (w *world) anyVolumeFormed() bool {
	return slices.ContainsFunc(w.Members, Member.holdsFormedCluster)
}

// notReportedYet are members that may yet say what their volume holds, of which only an annotation speaks
// so far. One whose volume is lost, or that cannot start, is not waited for.
func (w *world) notReportedYet() []Member {
	return keep(w.Members, func(m Member) bool {
		marked := m.Claim != nil && m.Claim.Formed != 0 && !m.Claim.Deleting
		return marked && m.Agent == nil && m.Loss == "" && !m.stuck()
	})
}

func (w *world) disagreement(want etcd.ClusterID, first formedEvidence, foreign []formedEvidence) string {
	source, recorded := first.where, w.formed()
	if recorded {
		source = "the EtcdCluster's status"
	}
	parts := collect(foreign, func(s formedEvidence) string { return fmt.Sprintf("%s belongs to cluster %s", s.where, s.cluster) })
	if recorded && len(foreign) > 1 {
		return fmt.Sprintf("According to %s this is cluster %s, but %s. Quorate changes nothing. Do not delete these volumes: probably somebody has changed annotations, and the status is wrong. Correct the annotation etcd.quorate.dev/formed on all PVCs, then have the status written anew from them, which changes no data: kubectl patch etcd %s --subresource=status --type merge -p '{\"status\":{\"clusterID\":null}}'", source, want, strings.Join(parts, " and "), w.Members[0].cluster())
	}
	advice := ""
	if !recorded {
		advice = "If only the annotation etcd.quorate.dev/formed of a PVC is wrong, correct it. "
	}
	return fmt.Sprintf("According to %s this is cluster %s, but %s. Quorate changes nothing. %sIf a volume belongs to another cluster, keep its data: set the reclaim policy of its PersistentVolume to Retain. Then delete the PVC and its pod: the member gets a new volume.", source, want, strings.Join(parts, " and "), advice)
}
