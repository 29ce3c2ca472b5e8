package sim

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/test/promise"
)

// TestStories verifies that the traces in testdata/*.txt violate no invariant and lead to the recorded decisions. They
// are past counterexamples and examples of the model. `go test ./internal/operator/plan/sim -rewrite` updates the
// expected output.
//
//	new members=3 [limit=5] [faults=2] [changes=1] [deletes] [flips] [unformed | forms | survives | restores]
//	play                 take the transitions whose labels follow
//	run [until=Action]   continue without faults until the state is quiescent, or
//	                     until the named action is decided but not yet applied
//
// To add a counterexample, copy its trace below play, without the indented lines.
func TestStories(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		var s State
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			switch d.Cmd {
			case "new":
				var o Options
				for key, target := range map[string]*int{"members": &o.Members, "limit": &o.MaxReplicas, "faults": &o.Faults, "changes": &o.Changes} {
					d.MaybeScanArgs(t, key, target)
				}
				o.Unformed, o.BootstrapOnly, o.SurvivorOnly, o.RestoreOnly = d.HasArg("unformed"), d.HasArg("forms"), d.HasArg("survives"), d.HasArg("restores")
				o.PVCDeletions, o.ByteFlips = d.HasArg("deletes"), d.HasArg("flips")
				s = o.initialState()
				return ""
			case "play":
				return s.playTrace(t, d)
			case "run":
				until := ""
				d.MaybeScanArgs(t, "until", &until)
				return s.runUntil(t, until)
			default:
				d.Fatalf(t, "unknown command %q", d.Cmd)
				return ""
			}
		})
	})
}

func (s *State) playTrace(t *testing.T, d *datadriven.TestData) string {
	var out strings.Builder
	for line := range strings.SplitSeq(strings.TrimSpace(d.Input), "\n") {
		tr, ok := s.findTransition(line)
		if !ok {
			var enabled []string
			for _, tr := range s.Transitions() {
				enabled = append(enabled, tr.String())
			}
			d.Fatalf(t, "%q is not enabled; the enabled transitions are:\n%s", line, strings.Join(enabled, "\n"))
		}
		out.WriteString(summarizeDecision(tr, *s))
		*s = tr.target
		s.requireNoViolation(t)
	}
	return out.String()
}

func (s *State) runUntil(t *testing.T, actionName string) string {
	var out strings.Builder
	for range maxSteps {
		tr, ok := s.nextFairTransition(new(transitions))
		if !ok {
			if violation := s.checkQuiescent(); violation != "" {
				t.Fatalf("%s%s", out.String(), violation)
			}
			d := s.Decide(false)
			return out.String() + fmt.Sprintf("%s %s/%s\n    %s\n", d.Outcome, d.Rule, d.Reason, d.Message.Explanation())
		}
		out.WriteString(summarizeDecision(*tr, *s))
		*s = tr.target
		s.requireNoViolation(t)
		if tr.label == operatorDecided && kindNames[s.pending.kind] == actionName {
			return out.String()
		}
	}
	t.Fatalf("the run does not become quiescent:\n%s", out.String())
	return ""
}

func (s *State) requireNoViolation(t *testing.T) {
	t.Helper()
	if s.violation != "" {
		promise.Broken(t, "a promise is broken: %s", s.violation)
		t.FailNow()
	}
}

// summarizeDecision formats the operator's decision in a transition. It returns "" for other transitions.
func summarizeDecision(tr Transition, s State) string {
	if tr.label != operatorDecided {
		return ""
	}
	d := s.Decide(false)
	if d.Outcome != decision.OutcomeAct {
		return fmt.Sprintf("%s %s/%s\n", d.Outcome, d.Rule, d.Reason)
	}
	return fmt.Sprintf("%s/%s: %s\n", d.Rule, d.Reason, action.Describe(d.Action))
}
