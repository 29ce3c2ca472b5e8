package state

import (
	"cmp"
	"maps"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// Raft assumes that a disk never forgets. A volume that is reverted to an older copy breaks that assumption, and etcd
// does not notice. The check of a cold start keeps clients from such data (finding.go). This file is for a cluster that
// has served it all the same: it finds the rewind in reports that cannot belong to one history. It never compares how far two
// members have come, so lag and the time of a report do not matter.

// Rewind is the finding that a timeline has lost committed entries. Only another timeline ends it.
type Rewind struct {
	ClusterID etcd.ClusterID
	// Revision is the highest revision that was seen in the lost history.
	Revision int64
	// Holders are the members that may still have the lost entries.
	Holders []etcd.MemberID
}

// maxStatusInteger is the CRD's limit. A false revision above it would make every write of the status fail.
const maxStatusInteger = 1<<53 - 1

// History is what the operator remembers of a timeline between observations. Only Rewind is persisted, because the
// rest changes with every client write.
type History struct {
	Rewind    *Rewind
	clusterID etcd.ClusterID
	furthest  map[etcd.MemberName]memberPosition
}

type memberPosition struct {
	memberapi.Position
	id etcd.MemberID
}

// contradiction says that the current position of one member lacks entries that a witness has reported.
type contradiction struct{ member, witness etcd.MemberName }

// With returns the history after one more observation. It modifies neither.
func (h History) With(o *Observation) History {
	if h.Rewind == nil {
		h.Rewind = o.Record.Rewind
	}
	id := o.Record.ClusterID
	if id == 0 {
		return h // A restore may still be rolled back.
	}
	next := History{clusterID: id, furthest: map[etcd.MemberName]memberPosition{}}
	if h.clusterID == id {
		maps.Copy(next.furthest, h.furthest)
	}
	var reverted []etcd.MemberID
	for _, m := range o.Members {
		switch now, before := o.positionOf(&m), next.furthest[m.Name]; {
		case now == nil:
		case before.id == m.Agent.Etcd.MemberID && now.Undoes(before.Position):
			reverted = append(reverted, before.id)
		case before.id != m.Agent.Etcd.MemberID || now.Index >= before.Index:
			next.furthest[m.Name] = memberPosition{*now, m.Agent.Etcd.MemberID}
		}
	}
	rewind := h.Rewind
	if rewind == nil || rewind.ClusterID != id {
		rewind = next.findRewind(o)
	}
	if rewind != nil {
		holders := list.Filter(rewind.Holders, func(holder etcd.MemberID) bool { return !slices.Contains(reverted, holder) })
		next.Rewind = &Rewind{ClusterID: id, Revision: min(rewind.Revision, maxStatusInteger), Holders: holders}
	}
	return next
}

// AddTo gives an observation what the history remembers. The history must include that observation.
func (h History) AddTo(o *Observation) {
	o.Record.Rewind, o.SeenRevision = h.Rewind, 0
	if h.clusterID != o.Record.ClusterID {
		return
	}

	var revisions []int64
	for _, m := range o.Members {
		if seen, ok := h.furthest[m.Name]; ok {
			revisions = append(revisions, seen.Revision)
		}
	}
	slices.Sort(revisions)
	switch count := len(revisions); {
	case count > 0 && o.hasOneMember():
		o.SeenRevision = revisions[count-1]
	case count > 1: // One pod may be lying.
		o.SeenRevision = revisions[count-2]
	}
}

func (o *Observation) hasOneMember() bool {
	return o.StatefulSetReplicas == 1 && o.CountFormedPVCs() <= 1
}

// findRewind returns nil if the reports fit one history, or would do so without those of one pod, which may be lying.
// The only member of a cluster has to be believed.
func (h History) findRewind(o *Observation) *Rewind {
	var found []contradiction
	rewind := &Rewind{}
	for _, witness := range slices.Sorted(maps.Keys(h.furthest)) {
		seen := h.furthest[witness]
		for _, m := range o.Members {
			switch now, before := o.positionOf(&m), h.furthest[m.Name]; {
			case now == nil:
			case now.Overwrites(seen.Position) || m.Name == witness && now.Undoes(seen.Position):
				found = append(found, contradiction{m.Name, witness})
				rewind.Revision, rewind.Holders = max(rewind.Revision, seen.Revision), slices.Compact(append(rewind.Holders, seen.id))
			case now.Undoes(before.Position) && seen.Term == before.Term && seen.Index > now.Index: // The witness has what m has forgotten.
				rewind.Holders = slices.Compact(append(rewind.Holders, seen.id))
			}
		}
	}
	explainsAll := func(name etcd.MemberName) bool {
		return !slices.ContainsFunc(found, func(c contradiction) bool { return c.member != name && c.witness != name })
	}
	isAlone := o.hasOneMember()
	if isAlone { // Former members may have lied.
		found = list.Filter(found, func(c contradiction) bool { return c.member == c.witness })
	}
	if len(found) == 0 || !isAlone && (explainsAll(found[0].member) || explainsAll(found[0].witness)) {
		return nil
	}
	return rewind
}

// positionOf returns a member's position in the recorded timeline, or nil if it reports none. A member that keeps
// clients out has repeated no revision, so its position is left to JudgeData.
func (o *Observation) positionOf(m *Member) *memberapi.Position {
	if m == nil || m.Agent == nil || m.Agent.Etcd == nil || m.Agent.Etcd.ClusterID != o.Record.ClusterID || m.AwaitsCheck() {
		return nil
	}
	return m.Agent.Etcd.Position
}

// positionOfHeldCopy returns the position at which a copy was stopped to be replaced, or nil. It has lost writes if the originals
// were reverted.
func (o *Observation) positionOfHeldCopy(m *Member) *memberapi.Position {
	if m == nil || !m.IsHeld() || m.Agent.Database == nil || !m.HasProvenance() || m.Agent.Volume.Authorization.ClusterID != o.Record.ClusterID {
		return nil
	}
	if finding := m.Provenance().Finding; finding == nil || !finding.Alone || finding.Kind != memberapi.FindingCopied {
		return nil
	}
	return &memberapi.Position{Term: m.Agent.Database.Term, Index: m.Agent.Database.Index}
}

// HasDiverged reports whether a member claims to have applied entries that others have overwritten. It takes two
// others, so that a pod can accuse only itself. m may be nil.
func (o *Observation) HasDiverged(m *Member) bool {
	own := cmp.Or(o.positionOf(m), o.positionOfHeldCopy(m))
	return own != nil && len(list.Filter(o.Members, func(other Member) bool {
		position := o.positionOf(&other)
		return position != nil && position.Overwrites(*own)
	})) >= 2
}

// MayHoldLostWrites reports whether removing a member could destroy the last copy of writes that a rewind has lost.
func (c *Cluster) MayHoldLostWrites(m *Member) bool {
	rewind := c.Record.Rewind
	if rewind == nil || m == nil || !slices.Contains(rewind.Holders, PVCMemberID(*m)) {
		return c.HasDiverged(m)
	}
	verdict, _ := c.DataVerdict(*m)
	return verdict != VerdictEmpty && m.VolumeLossMessage() == ""
}

// HasTwoHistories reports whether a rewind is recorded, or a member has diverged.
func (o *Observation) HasTwoHistories() bool {
	return o.Record.Rewind != nil || slices.ContainsFunc(o.Members, func(m Member) bool { return o.HasDiverged(&m) })
}

// IsOnFormerTimeline reports whether a member's volume belongs to a timeline that a fork has ended.
func (o *Observation) IsOnFormerTimeline(m Member) bool {
	if !m.HasFormedVolume() || m.HasForeignVolume() {
		return false
	}
	return o.Record.Timeline.ID == o.Record.ClusterID && o.Record.Timeline.Supersedes(m.Agent.Volume.Authorization.ClusterID)
}
