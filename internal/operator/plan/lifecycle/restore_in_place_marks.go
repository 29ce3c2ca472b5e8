package lifecycle

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// Kubernetes can forget a restore, for example when its own etcd is restored. The functions in this file keep what must
// outlive that on the members' volumes.

// markOldVolumes writes the restore's mark onto each volume whose agent can record it. It returns nil once that has been tried.
func markOldVolumes(c *state.Cluster, record *state.RestoreRecord) *decision.Decision {
	unmarked := list.Filter(c.Members, func(m state.Member) bool {
		mark := m.Provenance().SupersededBy
		return m.HasProvenance() && (mark == nil || mark.UID != record.UID)
	})
	if len(unmarked) == 0 {
		return nil
	}

	writes := list.Map(unmarked, func(m state.Member) state.ProvenanceWrite {
		return m.ChangeProvenance(func(p *memberapi.Provenance) {
			p.SupersededBy = &memberapi.Supersession{Name: record.Name, UID: record.UID, Earlier: c.Supersession(m)}
		})
	})
	d := decision.Act(action.RecordSupersession{Writes: writes}, reason.StoppingForRestore, fmt.Sprintf(
		"EtcdRestore %q marks the volumes of %s as superseded, so that they never serve again by themselves.",
		record.Name, list.Join(state.MemberNames(unmarked))))
	if decision.IsDeferred(c, d) {
		return nil
	}
	return d
}

// LiftSupersession removes the marks of restores that were rolled back, from each volume as soon as its agent answers.
func LiftSupersession(c *state.Cluster) *decision.Decision {
	marked := list.Filter(c.Members, c.HasVoidMark)
	if len(marked) == 0 {
		return nil
	}

	writes := list.Map(marked, func(m state.Member) state.ProvenanceWrite {
		return m.ChangeProvenance(func(p *memberapi.Provenance) { p.SupersededBy = c.Supersession(m) })
	})
	return decision.Act(action.LiftSupersession{Writes: writes}, reason.RollingBackRestore, fmt.Sprintf(
		"EtcdRestore %q was rolled back. Removing its mark from the volumes of %s.",
		marked[0].Provenance().SupersededBy.Name, list.Join(state.MemberNames(marked))))
}

// mayHaveUnreadMarks reports whether a restore must give the pods a moment to show that it has run before. All agents
// are silent right after Kubernetes has gone back in time. One report, or a known problem of each pod, ends the wait.
func mayHaveUnreadMarks(c *state.Cluster) bool {
	mayAnswerSoon := func(m state.Member) bool {
		return m.Agent == nil && m.PVC != nil && m.Problem == nil && m.VolumeLossEvidence == ""
	}
	return c.IsFormed() && c.OutageIsNew && !hasAnyFormedVolume(c) && slices.ContainsFunc(c.Members, mayAnswerSoon)
}

// maxUnneededRestores limits Provenance.UnneededRestores, and maxRestoreName each name that is copied from an agent's report.
const maxUnneededRestores, maxRestoreName = 64, 63

// RecordUnneededRestores writes onto every volume which EtcdRestores have failed because the cluster had a quorum. Any
// survivor then refuses them, even if they are deleted and applied again. New members get the names from the others.
func RecordUnneededRestores(c *state.Cluster) *decision.Decision {
	current := list.Filter(c.Members, func(m state.Member) bool {
		return m.HasProvenance() && m.Agent.Volume.Authorization.ClusterID == c.Record.ClusterID
	})
	names := slices.Clone(c.UnneededRestores)
	for _, m := range current {
		names = append(names, m.Provenance().UnneededRestores...)
	}
	names = slices.DeleteFunc(names, func(name string) bool { return len(name) > maxRestoreName })
	slices.Sort(names)
	names = slices.Compact(names)
	names = names[:min(len(names), maxUnneededRestores)]

	outdated := list.Filter(current, func(m state.Member) bool { return !slices.Equal(m.Provenance().UnneededRestores, names) })
	if len(outdated) == 0 {
		return nil
	}

	writes := list.Map(outdated, func(m state.Member) state.ProvenanceWrite {
		return m.ChangeProvenance(func(p *memberapi.Provenance) { p.UnneededRestores = names })
	})
	return decision.Act(action.RecordUnneededRestores{Writes: writes}, reason.MarkingVolumes, fmt.Sprintf(
		"Recording on the volumes of %s which EtcdRestores were not needed, so that these never run.", list.Join(state.MemberNames(outdated))))
}
