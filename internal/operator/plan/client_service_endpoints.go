package plan

import (
	"fmt"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// Removals, restarts and defragmentations each take a voter away from its clients. No more than one
// is out of the client Service at a time.

// nextAway is the voter that is about to be taken away from clients for a while,
// or for ever: to leave, to be defragmented because nobody can write, to restart,
// or to be defragmented. That is the order of the rules.
func (w *world) nextAway() etcd.MemberID {
	if s, _, ok := w.nextToRemove(); ok && w.cannotComeBack(s) == nil {
		return s.entry.ID
	}
	fragmented, _, defragments := w.nextDefragment()
	if defragments && len(w.Full()) > 0 && len(w.notReady(fragmented)) == 0 {
		return fragmented.entry.ID
	}
	if s, ok := w.nextRestart(); ok {
		return s.entry.ID
	}
	if w.slowDefragment() != nil {
		return 0 // none is, and clients may come back
	}
	return fragmented.entry.ID
}

// rejoinService puts voters back into the client Service that are not the next to
// leave, to restart or to be defragmented: at any time no more than one is out of
// it.
func (w *world) rejoinService(next etcd.MemberID) *Decision {
	var back []Member
	for _, s := range w.voters() {
		if s.at != nil && s.entry.ID != next && s.at.Clients != ClientsServed && s.at.Pod == PodRunning && s.at.answers() {
			back = append(back, *s.at)
		}
	}
	if len(back) == 0 {
		return nil
	}
	names := memberNames(back)
	return act(JoinService{names}, ReasonRepairing, fmt.Sprintf("Sending clients to %s again.", join(names)))
}

// answers reports whether a member may answer clients: not while it copies its
// database, and of one that is silent nobody knows whether it does.
func (m *Member) answers() bool {
	return m.Agent != nil && (m.Agent.Etcd == nil || !m.Agent.Etcd.Defragmenting)
}
