package plan

import (
	"fmt"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// Defragmentation is when a member's database is copied without its free pages.
type Defragmentation struct {
	// Now: it may begin; false while it is disabled, or out of its hours.
	Now bool
	// Malformed says why the schedule cannot be read; empty when it can.
	Malformed string
	// FreePercent of the database and MinFree bytes must be free.
	FreePercent, MinFree int64
	// MaxPause is how many seconds a member may take.
	MaxPause float64
}

// defragmentation gives space back: one member at a time, the leader last, after
// all else. A member answers nobody meanwhile, so it is drained first, as one
// that restarts.
func defragmentation(w *world) *Decision {
	if w.Defragmentation.Malformed != "" {
		return blocked(ReasonBadConfig, fmt.Sprintf("spec.maintenance.defragmentation.schedule is invalid: %s. Correct it. Until then, nothing is defragmented.", w.Defragmentation.Malformed))
	}
	s, why, ok := w.nextDefragment()
	if !ok {
		return nil
	}
	if d := w.slowDefragment(); d != nil {
		return d
	}
	return w.defragment(s, why, ReasonDefragmenting)
}

// defragment takes the next step towards the defragmentation of a voter.
func (w *world) defragment(s listedMember, why string, reason Reason) *Decision {
	hasTo := fmt.Sprintf("must be defragmented (%s)", why)
	if s.at.Agent.Etcd.Defragmenting {
		return wait(reason, fmt.Sprintf("%s is being defragmented (%s). It answers no clients until that is done.", s, why))
	}
	if others := w.notReady(s); len(others) > 0 {
		return awaitListed(others, reason, fmt.Sprintf("%s %s, once every other voter is healthy and has caught up. Waiting for %s.", s, hasTo, w.whyNotReady(others)))
	}
	if len(w.voters()) > 1 {
		if d := w.drain(s, reason, hasTo); d != nil {
			return d
		}
	} else {
		hasTo += "; it is the only voter, so clients wait until it is done"
	}
	return act(Defragment{s.at.Name, s.entry.ID}, reason, fmt.Sprintf("%s %s.", s, hasTo))
}

// nextDefragment picks the voter that is defragmented next, and says why. What
// was begun with one is gone on with.
func (w *world) nextDefragment() (next listedMember, why string, found bool) {
	next, found = w.firstInTurn(func(s listedMember) bool { return w.fragmented(s) == "" })
	return next, w.fragmented(next), found
}

// fragmented says why a voter is to be defragmented; empty when it is not.
func (w *world) fragmented(s listedMember) string {
	if !s.runs() {
		return ""
	}
	e, limits := s.at.Agent.Etcd, w.Defragmentation
	free := e.DBSize - e.DBSizeInUse
	told := fmt.Sprintf("%s of %s are free", mebibytes(free), mebibytes(e.DBSize))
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
func (w *world) slowDefragment() *Decision {
	for _, s := range w.voters() {
		if !s.runs() || s.at.Agent.Etcd.Defragmented == nil || s.at.Agent.Etcd.Defragmenting {
			continue
		}
		switch last := s.at.Agent.Etcd.Defragmented; {
		case last.Error != "":
			return blocked(ReasonDefragmenting, fmt.Sprintf("%s%s. Fix the cause, then delete its pod. Until then, no other member is defragmented.", s, defragmentFailure(s.at.Agent.Etcd)))
		case last.Seconds > w.Defragmentation.MaxPause:
			return blocked(ReasonDefragmenting, fmt.Sprintf("Defragmenting %s took %.0f s, longer than spec.maintenance.defragmentation.maxPause (%.0f s). No other member is defragmented. Raise maxPause to continue, or set spec.maintenance.defragmentation.disabled to true.", s, last.Seconds, w.Defragmentation.MaxPause))
		}
	}
	return nil
}
