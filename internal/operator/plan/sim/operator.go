package sim

import (
	"cmp"
	"reflect"

	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// operator is the next thing that an operator does that does not fail: it
// decides, then does. Anything may happen in between.
func (w *World) operator(s *steps) {
	if w.pending.kind != nothing {
		next := *w
		if next.pending = next.do(w.pending); w.simple() {
			next.finish(next.pending) // agents are asked at once: see reachesSome
			next.pending = order{}
		}
		s.addOrder(acts, 0, next, w.pending)
		return
	}
	d := w.Decide(false)
	next := *w
	next.frozen = frozen{}
	if d.Action == nil || w.leaves(d.Action) {
		if *w != next {
			s.add(decides, 0, next)
		}
		return
	}
	live := !action.Describe(d.Action).AllowCached && !w.options.NoSecondLook
	if live && w.frozen.ordinal != 0 {
		if again := w.Decide(true); !reflect.DeepEqual(again.Action, d.Action) {
			s.add(decides, 0, next) // it looks anew
			return
		}
	}
	next.pending = w.order(d.Action, live)
	if !action.Describe(d.Action).AllowCached {
		next.broken = w.judge(d.Action)
	} else if w.bootstrap.formed == 0 || w.simple() {
		next.broken = judgeBootstrap(d.Action, w.observe(false))
	}
	next.broken = cmp.Or(next.broken, w.judgeLoss(next.pending))
	next.breach(w.spec.paused, "a paused cluster is acted on")
	s.add(decides, 0, next)
}

// scope is what a world is about. What changes a formed cluster is explored from New, and left
// out where something else is explored.
type scope uint8

const (
	whole scope = iota
	forming
	surviving
	restoring
	// telling is the scope of a Story. Nothing is left out, and nothing renumbered or forgotten to save states.
	telling
)

// simple reports whether nobody looks at who leads, and at what lies between the effects of one order.
func (w *World) simple() bool { return w.only == forming || w.only == restoring }

// leaves reports whether an action is left out.
func (w *World) leaves(a action.Action) bool {
	switch a.(type) {
	case action.BeginRestore, action.CancelRestore, action.HaltEtcd, action.DeleteLostMember, action.MarkUniqueWrites, action.ForceNewCluster:
		return false
	case action.ScaleStatefulSet:
		return (w.only == forming || w.only == surviving && w.serves()) && !action.Describe(a).AllowCached
	default:
		return (w.only == forming || w.only == surviving) && !action.Describe(a).AllowCached
	}
}

// Decide is the planner's decision on what an operator sees.
func (w *World) Decide(live bool) plan.Decision {
	return plan.Next(w.desired(), w.observe(live))
}
