package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/etcd"
)

// Removals, restarts and defragmentations each take a voter away from its clients. They share one order, so that
// no more than one is away.

// nextAway is the voter that is about to be taken away from clients for a while,
// or for ever: to leave, to be defragmented because nobody can write, to restart,
// or to be defragmented. That is the order of the rules.
func (w *world) nextAway() etcd.MemberID {
	if s, _, ok := w.nextToRemove(); ok {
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

// firstInTurn is the voter whose turn comes first, but for those that are spared.
func (w *world) firstInTurn(spared func(listedMember) bool) (next listedMember, found bool) {
	if len(w.voters()) == 2 && w.keysDiffer() {
		return next, false // neither may leave, and without either there is no quorum
	}
	least := 0
	for _, s := range slices.DeleteFunc(w.voters(), spared) {
		if turn := w.turn(s); !found || turn <= least { // of equals the highest ordinal
			next, least, found = s, turn, true
		}
	}
	return next, found
}

// turn orders restarts and defragmentations.
func (w *world) turn(s listedMember) int {
	switch {
	case !w.inQuorum(s):
		return 0
	case w.Leader() == s.entry.ID:
		return 3
	case s.at.Clients == ClientsServed:
		return 2
	default:
		return 1
	}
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
