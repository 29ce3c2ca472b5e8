package sim

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// maxSteps is how many steps a world may take to come to rest.
const maxSteps = 400

// next is the step that a fair world takes: what comes by itself first, then
// the operator. It returns false when nothing is left to do.
func (w *World) next(s *steps) (*Step, bool) {
	*s = (*s)[:0]
	if w.nature(s); len(*s) == 0 {
		w.operator(s)
	}
	if len(*s) == 0 || (*s)[0].to == *w {
		return nil, false
	}
	return &(*s)[0], true
}

// firstBreach says which promise a world has broken, or breaks as it goes on without faults, changes and late
// messages until nothing is left to do; and once more while what is out of reach stays so. Before the
// promise it tells the way there. It is empty if none breaks.
func (w World) firstBreach(rests visited) string {
	if w.broken != "" {
		return string(w.broken)
	}
	w.faults, w.changes, w.late = 0, 0, order{}
	w.normalize()
	if broken := w.goesOn(rests); broken != "" {
		return broken
	}
	if w.stuck = w.silent(); w.stuck {
		return w.goesOn(rests)
	}
	return ""
}

// silent reports whether the operator hears nothing of some member.
func (w *World) silent() bool {
	return w.some(func(n *node) bool { return n.id != 0 && (n.down || n.hidden || n.reaches != everybody) })
}

// goesOn follows a world to its end. Worlds known to rest are remembered.
func (w World) goesOn(rests visited) string {
	start, path := w, make([]uint64, 0, 8)
	for h, known := rests.hash(&w); !known; h, known = rests.hash(&w) {
		path = append(path, h)
		s, more := w.next(rests.scratch)
		if !more {
			if why := w.unfinished(); why != "" {
				return start.replay(len(path)) + why
			}
			break
		}
		if s.to.broken != "" {
			return start.replay(len(path)) + string(s.to.broken)
		}
		if len(path) == maxSteps {
			return start.replay(60) + "it goes on for ever"
		}
		w = s.to
	}
	for _, h := range path {
		rests.hashes[h] = struct{}{}
	}
	return ""
}

// replay tells how a world goes on by itself, for so many steps.
func (w World) replay(count int) string {
	var out strings.Builder
	out.WriteString("(from here on there are no more faults)\n")
	if w.stuck {
		out.WriteString("(and who is out of reach stays so)\n")
	}
	for range count {
		s, ok := w.next(new(steps))
		if !ok {
			break
		}
		out.WriteString(s.tale(&w))
		w = s.to
	}
	return out.String()
}

// unfinished says why a world must not rest like this; empty when it may.
func (w *World) unfinished() string {
	d := w.Decide(false)
	why := ""
	switch r, _ := w.restore.(replacement); {
	case w.spec.paused:
		why = expect(d.Reason == reason.Paused, "it is paused and does not say so")
	case w.spec.hibernated:
		why = w.awake(d)
	case w.stuck:
		why = expect(!w.silent() || d.Outcome != plan.OutcomeSteady, "a member is not heard of, and it says that all is well")
	case r.stripped && d.Reason == reason.VolumeMismatch: // a person says which data it shall be
		why = expect(!w.some(func(n *node) bool { return n.told }), "volumes that have served are not used")
	case w.bootstrap.formed != 0 && r.servedLater():
		why = "older data is served in the place of the latest"
	case w.options.Deletes && w.serves() && !w.some(func(n *node) bool { return n.told }):
		why = expect(d.Outcome == plan.OutcomeBlocked && strings.Contains(d.Message, "are being deleted"), "it never serves, and does not say why")
	case w.only != whole || w.bootstrap.formed == 0:
		why = w.incomplete(d)
	default:
		why = w.unhealed(d)
	}
	if why == "" {
		return ""
	}
	return why + ": " + tell(d)
}

// awake says why a cluster that is to hibernate must not rest like this.
func (w *World) awake(d plan.Decision) string {
	if (w.stuck || !w.hasQuorum() || w.divided()) && w.podKeepsClaim() {
		return expect(strings.Contains(d.Message, "not hibernated yet"), "it waits to hibernate, and does not say so")
	}
	return expect(d.Reason == reason.Hibernated && !w.hasPods(), "it does not hibernate")
}

// unhealed says why a cluster that has formed must not rest like this.
func (w *World) unhealed(d plan.Decision) string {
	switch {
	case !w.recoverable():
		return w.unsaid(d)
	case !w.hasQuorum() && w.some(func(n *node) bool { return n.refuses() && n.able() && n.claim == deleting }): // only another pod would start etcd
		return expect(d.Outcome == plan.OutcomeBlocked && strings.Contains(d.Message, "Do not delete the pods of"), "data would end with its pod, and nobody is warned")
	case w.divided():
		return expect(d.Reason == reason.KeysDiffer || w.alarm.id != 0 && d.Outcome == plan.OutcomeBlocked, "the keys differ, and it does not say so")
	case w.spec.config == badConfig:
		return expect(d.Outcome != plan.OutcomeSteady, "etcd refuses what the spec asks for, and it says that all is well")
	default:
		return w.imperfect(d)
	}
}

// podKeepsClaim reports whether a member's data would end with its pod: it moves before the cluster hibernates.
func (w *World) podKeepsClaim() bool {
	return w.some(func(n *node) bool { return n.pod == running && n.claim == deleting && n.mark != 0 })
}

// incomplete says why a bootstrap or a restore must not rest like this.
func (w *World) incomplete(d plan.Decision) string {
	switch r, _ := w.restore.(replacement); {
	case w.only == surviving:
		return w.unrecovered(d)
	case w.only == restoring && d.Reason == reason.VolumesSuperseded: // a person says which data it shall be
		return expect(r.reapplied && r.asked == 0, "nobody knows which data it shall have")
	case w.bootstrap.formed == 0:
		return "no cluster has formed"
	case w.only == forming && d.Action != nil:
		return expect(w.hasQuorum(), "its members change without a quorum")
	case !w.recoverable():
		return w.unsaid(d)
	default:
		return w.imperfect(d)
	}
}

// unsaid is about a quorum that is lost for good.
func (w *World) unsaid(d plan.Decision) string {
	// Corrupt data still gives a quorum that answers.
	said := d.Reason == reason.QuorumLost || w.alarm.id != 0
	// A StatefulSet that was made anew without a quorum counts claims: it
	// cannot know of members that have none.
	blind := int(w.set.replicas) < w.highest(func(n *node) bool { return n.id != 0 })
	return expect(said && (blind || w.only == forming || d.Outcome == plan.OutcomeBlocked), "quorum is lost for good and it does not say so")
}

func expect(ok bool, otherwise string) string {
	if ok {
		return ""
	}
	return otherwise
}

// imperfect says what is missing to a cluster as the spec asks for it.
func (w *World) imperfect(d plan.Decision) string {
	small := w.some(func(n *node) bool { return n.claim == bound && n.size < w.spec.size })
	refused := w.options.Refuses && (small || w.set.config != w.spec.config)
	switch {
	case refused && d.Reason != reason.QuotaExceeded:
		return "a refused action keeps the rest from being done, or is not told"
	case !refused && d.Outcome != plan.OutcomeSteady:
		return "it must not end like this"
	case w.alarm.id != 0:
		return "an alarm is left"
	case w.authorities.asked:
		return "the authorities are not replaced"
	}
	if w.options.Refuses { // the members run what the template has
		held := *w
		held.spec.config = w.set.config
		if small {
			held.spec.size = w.set.size
		}
		w = &held
	}
	if why := w.set.imperfect(w.spec); why != "" {
		return why
	}
	for i := range w.nodes {
		if why := w.imperfectMember(i); why != "" {
			return fmt.Sprintf("demo-%d %s", i, why)
		}
	}
	return ""
}

func (s statefulSet) imperfect(spec spec) string {
	switch {
	case s.absent || s.replicas != spec.replicas:
		return fmt.Sprintf("the StatefulSet runs %d pods", s.replicas)
	case s.config != spec.config:
		return "the pods' template does not follow the spec"
	case s.size != spec.size || spec.class != 0 && s.class != spec.class:
		return "the claim template is stale"
	default:
		return ""
	}
}

func (w *World) imperfectMember(i int) string {
	n := &w.nodes[i]
	switch {
	case i >= int(w.spec.replicas):
		return expect(!n.exists(), "is left over")
	case !w.healthy(i) || n.log != current || n.unapplied:
		return "is no healthy voter"
	case n.clients != served:
		return "gets no clients"
	case n.claim != bound || w.misplaced(n):
		return "is not on the volume that it shall be on"
	case w.stale(i):
		return "does not run what the spec asks for"
	case n.trustsOutdated() || n.disk != w.authorities.told:
		return "has not loaded whom it shall trust"
	case n.bloated:
		return "is not defragmented"
	case !n.told:
		return "serves no clients"
	case n.mark != n.id:
		return "is not what its claim says"
	case (n.size < w.spec.size || n.growing) && !w.options.Refuses:
		return "has not grown"
	default:
		return ""
	}
}

func tell(d plan.Decision) string {
	head := fmt.Sprintf("%s %s/%s", d.Outcome, d.Rule, d.Reason)
	if d.Action != nil {
		head += ": " + action.Describe(d.Action).String()
	}
	return head + "\n    " + d.Message
}
