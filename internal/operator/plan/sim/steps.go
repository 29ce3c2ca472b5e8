package sim

import (
	"fmt"
	"strconv"
	"strings"
)

// Step is one thing that can happen next.
type Step struct {
	verb  verb
	at    int8
	to    World
	order order // that the operator carries out, or fails at
}

// String is the step's line in a story.
func (s Step) String() string {
	if s.verb == writes {
		return fmt.Sprintf(string(writes), namesOf(uint8(s.at), " and "))
	}
	line := strings.Replace(string(s.verb), "%d", strconv.Itoa(int(s.at)), 1)
	return strings.Replace(line, "%s", s.order.String(), 1)
}

// steps gathers what may happen next.
type steps []Step

func (s *steps) add(v verb, at int, to World) {
	*s = append(*s, Step{verb: v, at: int8(at), to: to})
	(*s)[len(*s)-1].to.normalize()
}

// addOrder adds a step that is about an order of the operator.
func (s *steps) addOrder(v verb, at int, to World, o order) {
	s.add(v, at, to)
	(*s)[len(*s)-1].order = o
}

// step adds the step that makes a change.
func (w *World) step(s *steps, v verb, at int, change func(*World)) {
	w.try(s, v, at, func(w *World) bool { change(w); return true })
}

// nodeStep adds the step that makes a change to one ordinal.
func (w *World) nodeStep(s *steps, v verb, i int, change func(*node)) {
	w.try(s, v, i, func(w *World) bool { change(&w.nodes[i]); return true })
}

// try adds the step if change reports that it can happen.
func (w *World) try(s *steps, v verb, at int, change func(*World) bool) {
	all := append(*s, Step{verb: v, at: int8(at), to: *w})
	if next := &all[len(all)-1].to; change(next) {
		next.normalize()
		*s = all
	}
}

// Steps are all that may happen next.
func (w *World) Steps() []Step { return w.steps(&steps{}) }

// steps are the same, in memory that is used again.
func (w *World) steps(s *steps) steps {
	*s = (*s)[:0]
	w.operator(s)
	w.nature(s)
	w.chance(s)
	w.replacementSteps(s)
	w.faultsOf(s)
	w.specChanges(s)
	return *s
}
