package sim

import (
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// restoreSet is a bit mask of the numbers of in-place restores.
type restoreSet uint8

// maxRestoreNumber is the highest number that a restoreSet can hold.
const maxRestoreNumber = 7

func (set restoreSet) has(number uint8) bool { return set&(1<<number) != 0 }

// toMark returns the chain of marks on a volume. A later restore has a higher number, and its mark is on top.
func (set restoreSet) toMark() (mark *memberapi.Supersession) {
	for number := uint8(1); number <= maxRestoreNumber; number++ {
		if set.has(number) {
			mark = &memberapi.Supersession{Name: restoreName(number), UID: restoreName(number), Earlier: mark}
		}
	}
	return mark
}

// restoreSetOf is the inverse of toMark.
func restoreSetOf(mark *memberapi.Supersession) (set restoreSet) {
	for ; mark != nil; mark = mark.Earlier {
		set |= 1 << (mark.UID[1] - '0')
	}
	return set
}

// withMarks returns o with the marks that the writes leave on each volume.
func (o operation) withMarks(writes []state.ProvenanceWrite) operation {
	for _, write := range writes {
		i := ordinalOf(write.Name)
		o.members |= 1 << i
		o.marks[i] = restoreSetOf(write.Request.Provenance.SupersededBy)
	}
	return o
}

// writeMarks models the agent. A new mark does not stop etcd, and a member without marks starts.
func (n *node) writeMarks(marks restoreSet) {
	if n.hasData() {
		n.marks, n.superseded = marks, n.superseded && marks != 0
	}
}

// observeMarks adds the marks to the agents' reports, and the restores that were rolled back to the record.
func (s *State) observeMarks(r *inPlaceRestore, o *state.Observation) {
	for mark := r.rolledBack.toMark(); mark != nil; mark = mark.Earlier {
		o.Record.RolledBack = append(o.Record.RolledBack, mark.UID)
	}

	if r.rolledBack.has(0) && !s.recovery.started { // A recovery has no number.
		o.Record.RolledBack = append(o.Record.RolledBack, restoreUID)
	}

	for i, m := range o.Members {
		n := &s.nodes[i]
		if m.Agent == nil || !n.hasData() {
			continue
		}
		if m.Agent.Volume.Provenance == nil {
			m.Agent.Volume.Provenance = &memberapi.Provenance{}
		}
		m.Agent.Volume.Provenance.SupersededBy = n.marks.toMark()
		if n.superseded && !n.halted && !n.isStartRefused() {
			m.Agent.State, m.Agent.Etcd, o.Members[i].Ready = memberapi.StateHeld, nil, false
			m.Agent.Log = &memberapi.LogPosition{Term: 2, Index: raftIndexes[n.log]}
			m.Agent.Database = &memberapi.DatabasePosition{Term: 2, Index: raftIndexes[n.log]}
		}
	}
}

// isHeldByMark reports whether a running agent does not start etcd because of a mark.
func (n *node) isHeldByMark() bool { return n.isAgentUp() && n.superseded }
