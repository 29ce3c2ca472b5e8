package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// defragmentMembers gives space back: one member at a time, the leader last, after
// all else. A member answers nobody meanwhile, so it is drained first, as one
// that restarts.
func defragmentMembers(w *planner) *Decision {
	if w.Defragmentation.Malformed != "" {
		return blocked(reason.BadConfig, fmt.Sprintf("spec.maintenance.defragmentation.schedule is invalid: %s. Correct it. Until then, nothing is defragmented.", w.Defragmentation.Malformed))
	}
	s, why, ok := w.nextDefragment()
	if !ok {
		return nil
	}
	if d := w.slowDefragment(); d != nil {
		return d
	}
	return w.defragment(s, why, reason.Defragmenting)
}

// defragment takes the next step towards the defragmentation of a voter.
func (w *planner) defragment(s state.ListedMember, why string, reason reason.Reason) *Decision {
	hasTo := fmt.Sprintf("must be defragmented (%s)", why)
	if s.Replica.Agent.Etcd.Defragmenting {
		return wait(reason, fmt.Sprintf("%s is being defragmented (%s). It answers no clients until that is done.", s, why))
	}
	if others := w.NotReadyVotersExcept(s); len(others) > 0 {
		return awaitListed(others, reason, fmt.Sprintf("%s %s, once every other voter is healthy and has caught up. Waiting for %s.", s, hasTo, w.ExplainNotReady(others)))
	}
	if len(w.Voters()) > 1 {
		if d := w.drain(s, reason, hasTo); d != nil {
			return d
		}
	} else {
		hasTo += "; it is the only voter, so clients wait until it is done"
	}
	return act(action.Defragment{Name: s.Replica.Name, ID: s.Entry.ID}, reason, fmt.Sprintf("%s %s.", s, hasTo))
}

// nextDefragment picks the voter that is defragmented next, and says why. What
// was begun with one is gone on with.
func (w *planner) nextDefragment() (next state.ListedMember, why string, found bool) {
	next, found = w.firstInTurn(func(s state.ListedMember) bool { return w.fragmented(s) == "" })
	return next, w.fragmented(next), found
}

// fragmented says why a voter is to be defragmented; empty when it is not.
func (w *planner) fragmented(s state.ListedMember) string {
	if !s.IsRunning() {
		return ""
	}
	e, limits := s.Replica.Agent.Etcd, w.Defragmentation
	free := e.DBSize - e.DBSizeInUse
	told := fmt.Sprintf("%s of %s are free", state.FormatMiB(free), state.FormatMiB(e.DBSize))
	switch {
	case e.Defragmenting:
		return told
	case len(w.Full()) > 0:
		if worthDefragmenting(e) && defragmentFailure(e) == "" {
			return told
		}
		return ""
	case limits.Now && limits.FreePercent > 0 && free >= limits.MinFree && free*100 >= limits.FreePercent*e.DBSize:
		return told
	default:
		return ""
	}
}

// defragmentFailure says that a member's last defragmentation has failed; empty when it has
// not.
func defragmentFailure(e *memberapi.Etcd) string {
	if e.Defragmented == nil || e.Defragmented.Error == "" {
		return ""
	}
	return " could not be defragmented: " + e.Defragmented.Error
}

// slowDefragment stops before the next member when one has failed, or has taken
// longer than it may.
func (w *planner) slowDefragment() *Decision {
	for _, s := range w.Voters() {
		if !s.IsRunning() || s.Replica.Agent.Etcd.Defragmented == nil || s.Replica.Agent.Etcd.Defragmenting {
			continue
		}
		switch last := s.Replica.Agent.Etcd.Defragmented; {
		case last.Error != "":
			return blocked(reason.Defragmenting, fmt.Sprintf("%s%s. Fix the cause, then delete its pod. Until then, no other member is defragmented.", s, defragmentFailure(s.Replica.Agent.Etcd)))
		case last.Seconds > w.Defragmentation.MaxPause:
			return blocked(reason.Defragmenting, fmt.Sprintf("Defragmenting %s took %.0f s, longer than spec.maintenance.defragmentation.maxPause (%.0f s). No other member is defragmented. Raise maxPause to continue, or set spec.maintenance.defragmentation.disabled to true.", s, last.Seconds, w.Defragmentation.MaxPause))
		}
	}
	return nil
}
