package plan_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/sim"
	"github.com/quorate/quorate/internal/operator/status/invariant"
	"github.com/quorate/quorate/test/cure"
	_ "github.com/quorate/quorate/test/fixedreleases"
	"github.com/quorate/quorate/test/tier"
)

// TestStories verifies the decisions in testdata/*.txt. To regenerate the expected output, run
// `go test ./internal/operator/plan -rewrite`. Each file has stories about a cluster named demo, with these commands:
//
//	new [replicas=3] [until=Action] [formed]
//	                          start with a cluster that was just applied, whose next
//	                          action is the named one, or that is in a steady state
//	next                      print the next d
//	run [until=Action]        decide and act until no action is left, or stop before
//	                          the named action
//	do                        perform the next action
//	late                      decide before the input lines apply, and act afterwards
//	partly members=(demo-0)   perform the next action for these members only, like an
//	                          operator that crashes halfway
//	show                      print the record and the volumes
//	progress                  print the condition of the EtcdRestore
//	expiry                    print whether the time of the EtcdRestore runs out
//	steps                     like run, but print only status.progress of the EtcdRestore
//
// The input lines of a command change the simulated cluster before the command runs. See sim.Story.ApplyLine. The line
// "advised Name [PLACEHOLDER=value ...]" runs the printed command of an advice; see story.followAdvice.
func TestStories(t *testing.T) {
	tier.Declare(t, 15*tier.Seconds, tier.MainPath)
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		var s *story
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			if d.Cmd == "new" {
				s = newStory(t, d)
			}
			var early decision.Decision
			if d.Cmd == "late" {
				early = s.decide()
			}
			s.applyInput(d)
			switch d.Cmd {
			case "new":
				return ""
			case "next":
				return formatDecision(s.decide())
			case "run":
				defer s.requireCure(d)
				return s.awaited + s.run(untilArg(t, d))
			case "do":
				s.Do(s.decide().Action)
				return ""
			case "late":
				s.Do(early.Action)
				s.Settle()
				return formatDecision(early) + "(decided before the input)\n"
			case "partly":
				next := s.decide()
				s.Do(next.Action, membersArg(t, d)...)
				s.Settle()
				return formatDecision(next) + "(only " + strings.Join(membersArg(t, d), ", ") + "; then the operator dies)\n"
			case "show":
				return s.Show()
			case "progress":
				return s.formatRestoreStatus()
			case "expiry":
				return s.formatRestoreExpiry()
			case "steps":
				return s.runRestoreSteps()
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
	// followed has the names of the advice in the input of the present command.
	followed []string
	// awaited has the decisions that were made while a printed command waited.
	awaited string
	// unprotectedCA is the Secret that has lost the label of a CA.
	unprotectedCA string
	// unprotectedPVCs are those that the last annotate command allows to be deleted.
	unprotectedPVCs []string
}

// applyInput applies the input lines of a command. Advice is what the user could read before the first of them.
func (s *story) applyInput(d *datadriven.TestData) {
	var given message.Message
	if s.followed, s.awaited = nil, ""; strings.Contains(d.Input, "advised ") {
		given = s.readAdvice()
	}
	for line := range strings.SplitSeq(strings.TrimSpace(d.Input), "\n") {
		var err error
		if arguments, isAdvised := strings.CutPrefix(line, "advised "); isAdvised {
			err = s.followAdvice(given, strings.Fields(arguments))
		} else {
			err = s.ApplyLine(line)
		}
		if err != nil {
			d.Fatalf(s.t, "%q: %v", line, err)
		}
	}
	s.Settle()
}

func newStory(t *testing.T, d *datadriven.TestData) *story {
	replicas := 3
	d.MaybeScanArgs(t, "replicas", &replicas)
	s := &story{Story: sim.NewStory(replicas), t: t}
	if d.HasArg("formed") || d.HasArg("until") {
		s.run(untilArg(t, d))
		if last := s.decide(); last.Outcome != decision.OutcomeSteady && (untilArg(t, d) == "" || action.Describe(last.Action).Name != untilArg(t, d)) {
			d.Fatalf(t, "the setup ended with an unexpected decision: %s", formatDecision(last))
		}
	}
	return s
}

func untilArg(t *testing.T, d *datadriven.TestData) string {
	var name string
	d.MaybeScanArgs(t, "until", &name)
	return name
}

func membersArg(t *testing.T, d *datadriven.TestData) []string {
	for _, arg := range d.CmdArgs {
		if arg.Key == "members" {
			return arg.Vals
		}
	}
	d.Fatalf(t, "members=(...) is missing")
	return nil
}

// decide hides an EtcdRestore that is not allowed, as package observe does.
func (s *story) decide() decision.Decision {
	o := s.Observe()
	if o.RestoreRequest != nil && plan.RestoreRefusal(&o, o.RestoreRequest) != nil {
		o.RestoreRequest = nil
	}
	d := decideAndCheckPurity(s.t, s.Desired(), o)
	requireConsistentStatus(s.t, s.Desired(), o, d)
	if isFirst([...]any{s.t.Name(), d.Message.String(), len(o.Members), o.RestoreRequest != nil, o.Record.Restore.InProgress()}) {
		requireNoDiagnosisFromSlowAnswer(s.t, s.Desired(), o)
	}
	return d
}

func (s *story) formatRestoreStatus() string {
	o := s.Observe()
	if refusal := plan.RestoreRefusal(&o, o.RestoreRequest); refusal != nil {
		if err := invariant.CheckMessage(refusal.Message.Explanation()); err != nil {
			s.t.Error(err)
		}
		return fmt.Sprintf("blocked=%t failed=%t %s\n    %s\n", refusal.Blocked, refusal.Failed, refusal.Reason, cure.Format(refusal.Message))
	}
	status := plan.RestoreStatusOf(s.Desired(), o, s.decide())
	return fmt.Sprintf("blocked=%t %s\n    %s\n", status.Blocked, status.Reason, cure.Format(status.Message))
}

func (s *story) formatRestoreExpiry() string {
	o := s.Observe()
	status := plan.RestoreStatusOf(s.Desired(), o, s.decide())
	names := map[decision.RestoreExpiry]string{decision.ExpiryCleared: "cleared", decision.ExpiryRunning: "running", decision.ExpiryUnchanged: "unchanged"}
	return fmt.Sprintf("%s: %s", status.Reason, names[plan.RestoreExpiryOf(&o, status)])
}

// runRestoreSteps acts until the EtcdRestore is complete, and returns each change of its progress.
func (s *story) runRestoreSteps() string {
	var steps []string
	for s.Observe().RestoreRequest != nil && s.decide().Outcome == decision.OutcomeAct && len(steps) < 40 {
		progress := plan.RestoreProgressOf(s.Desired(), s.Observe())
		percent := int64(progress.Percent) + 100*progress.Copy.Bytes/max(1, progress.Copy.TotalBytes)
		steps = append(steps, fmt.Sprintf("%s %d%%", progress.Step, percent))
		s.Do(s.decide().Action)
		s.Settle()
	}
	return strings.Join(slices.Compact(steps), ", ")
}

// run decides and acts until no action is left, or until the named action is next. It returns the formatted decisions.
func (s *story) run(stopBefore string) string {
	var out strings.Builder
	for range 40 {
		d := s.decide()
		out.WriteString(formatDecision(d))
		if d.Outcome != decision.OutcomeAct {
			return out.String()
		}
		if action.Describe(d.Action).Name == stopBefore {
			return out.String() + "(not done)\n"
		}
		before := s.Show()
		s.Do(d.Action)
		s.Settle()
		if s.Show() == before && s.decide().Message.String() == d.Message.String() {
			return out.String() + "(done in vain)\n"
		}
	}
	return out.String() + "(and so on for ever)\n"
}

// formatDecision prints the outcome, rule, reason and action on one line, and the message on the next.
func formatDecision(d decision.Decision) string {
	head := fmt.Sprintf("%s %s/%s", d.Outcome, d.Rule, d.Reason)
	if d.Action != nil {
		head += ": " + action.Describe(d.Action).String()
	}
	if d.IsWarning && d.Reason == reason.CheckingColdStart { // Only these actions are a Warning in some stories, and not in others.
		head += " (Warning)"
	}
	return head + "\n    " + cure.Format(d.Message) + "\n"
}
