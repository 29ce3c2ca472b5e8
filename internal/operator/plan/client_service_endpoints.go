package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// Removals, restarts and defragmentations each take a voter away from its clients. No more than one
// is out of the client Service at a time.

// nextAway is the voter that is about to be taken away from clients for a while,
// or for ever: to leave, to be defragmented because nobody can write, to restart,
// or to be defragmented. That is the order of the rules.
func (w *planner) nextAway() etcd.MemberID {
	if s, _, ok := w.nextToRemove(); ok && w.cannotComeBack(s) == nil {
		return s.Entry.ID
	}
	fragmented, _, defragments := w.nextDefragment()
	if defragments && len(w.Full()) > 0 && len(w.NotReadyVotersExcept(fragmented)) == 0 {
		return fragmented.Entry.ID
	}
	if s, ok := w.nextRestart(); ok {
		return s.Entry.ID
	}
	if w.slowDefragment() != nil {
		return 0 // none is, and clients may come back
	}
	return fragmented.Entry.ID
}

// rejoinService puts voters back into the client Service that are not the next to
// leave, to restart or to be defragmented: at any time no more than one is out of
// it.
func (w *planner) rejoinService(next etcd.MemberID) *Decision {
	var back []state.Member
	for _, s := range w.Voters() {
		if s.Replica != nil && s.Entry.ID != next && s.Replica.Clients != state.ClientsServed && s.Replica.Pod == state.PodRunning && s.Replica.CanAnswerClients() {
			back = append(back, *s.Replica)
		}
	}
	if len(back) == 0 {
		return nil
	}
	names := state.MemberNames(back)
	return act(action.JoinService{Members: names}, reason.Repairing, fmt.Sprintf("Sending clients to %s again.", list.Join(names)))
}
