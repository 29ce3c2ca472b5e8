package plan_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/sim"
)

// TestStories tells testdata/*.txt; `go test ./internal/operator/plan -rewrite` writes
// the answers anew. A file is one story of one cluster, named demo:
//
//	new [replicas=3] [until=Action] [formed]
//	                            begin just after the apply, where the action is
//	                            next, or with a cluster that is steady
//	next                        print the decision
//	run [until=Action]          decide and do until nothing is left to do, or
//	                            stop before the named action
//	do                          do the one decision that is next
//	partly members=(demo-0)     do the decision for these members only, as an
//	                            operator does that dies in the middle
//	show                        print the record and the volumes
//	progress                    print what the EtcdRestore's own condition says
//
// The lines below a command change the world before it: see sim.Story.Tell.
func TestStories(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		var s *story
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			if d.Cmd == "new" {
				s = newStory(t, d)
			}
			for _, line := range strings.Split(strings.TrimSpace(d.Input), "\n") {
				if err := s.Tell(line); err != nil {
					d.Fatalf(t, "%q: %v", line, err)
				}
			}
			s.Settle()
			switch d.Cmd {
			case "new":
				return ""
			case "next":
				return tell(s.decide())
			case "run":
				return s.run(until(t, d))
			case "do":
				s.Do(s.decide().Action)
				return ""
			case "partly":
				decision := s.decide()
				s.Do(decision.Action, partial(t, d)...)
				s.Settle()
				return tell(decision) + "(only " + strings.Join(partial(t, d), ", ") + "; then the operator dies)\n"
			case "show":
				return s.Show()
			case "progress":
				return s.progress()
			default:
				d.Fatalf(t, "unknown command %q", d.Cmd)
				return ""
			}
		})
	})
}

type story struct {
	*sim.Story
	t *testing.T
}

func newStory(t *testing.T, d *datadriven.TestData) *story {
	replicas := 3
	d.MaybeScanArgs(t, "replicas", &replicas)
	s := &story{sim.NewStory(replicas), t}
	if d.HasArg("formed") || d.HasArg("until") {
		s.run(until(t, d))
		if end := s.decide(); end.Outcome != plan.OutcomeSteady && (until(t, d) == "" || action.Describe(end.Action).Name != until(t, d)) {
			d.Fatalf(t, "it came to %s", tell(end))
		}
	}
	return s
}

func until(t *testing.T, d *datadriven.TestData) string {
	var name string
	d.MaybeScanArgs(t, "until", &name)
	return name
}

func partial(t *testing.T, d *datadriven.TestData) []string {
	for _, arg := range d.CmdArgs {
		if arg.Key == "members" {
			return arg.Vals
		}
	}
	d.Fatalf(t, "members=(...) is missing")
	return nil
}

func (s *story) decide() plan.Decision { return decidePurely(s.t, s.Desired(), s.Observe()) }

func (s *story) progress() string {
	status := plan.RestoreStatusOf(s.Desired(), s.Observe(), s.decide())
	return fmt.Sprintf("blocked=%t %s\n    %s\n", status.Blocked, status.Reason, status.Message)
}

// run decides and does until nothing is left to do, or until the named action
// would be next.
func (s *story) run(until string) string {
	var out strings.Builder
	for range 40 {
		d := s.decide()
		out.WriteString(tell(d))
		if d.Outcome != plan.OutcomeAct {
			return out.String()
		}
		if action.Describe(d.Action).Name == until {
			return out.String() + "(not done)\n"
		}
		before := s.Show()
		s.Do(d.Action)
		s.Settle()
		if s.Show() == before && s.decide().Message == d.Message {
			return out.String() + "(done in vain)\n"
		}
	}
	return out.String() + "(and so on for ever)\n"
}

// tell writes one decision: outcome, rule and reason, the action, and the
// message below.
func tell(d plan.Decision) string {
	head := fmt.Sprintf("%s %s/%s", d.Outcome, d.Rule, d.Reason)
	if d.Action != nil {
		head += ": " + action.Describe(d.Action).String()
	}
	return head + "\n    " + d.Message + "\n"
}
