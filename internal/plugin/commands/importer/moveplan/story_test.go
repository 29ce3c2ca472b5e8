package moveplan_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/quorate/quorate/internal/plugin/commands/importer/moveplan"
)

// TestMoveStories verifies the decisions in testdata/*.txt. To regenerate the expected output, run
// `go test ./internal/plugin/commands/importer/moveplan -run Stories -rewrite`. The commands are:
//
//	new source=KIND           start with a source that accepts writes; see sourceKind
//	import [FLAG ...]         run a command, and print each step with the phase in which it was decided. The flags
//	                          are undo, dry-run, prepare, source-stopped, and into=other
//	resume                    continue a command that has stopped at until
//
// import and resume also take these arguments:
//
//	until=Action              stop before that action. Unless it is resumed, the command was killed there
//	fail=Action               let that action fail. lose=Action gives it its effect first, and decline=Action answers no
//	yes                       answer as a script with --yes does
//	as=b                      use a second terminal
//	quiet                     print only the last line and the state
//
// Each input line of a command is an event that happens before it; see storyEvents.
func TestMoveStories(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		var w world
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			if d.Cmd == "new" {
				w = newWorld(sourceKind(argument(t, d, "source")))
				return ""
			}
			for line := range strings.Lines(d.Input) {
				if apply := storyEvents[strings.TrimSpace(line)]; apply == nil || !apply(&w) {
					d.Fatalf(t, "%q cannot happen", line)
				}
			}

			r := &w.runs[0]
			if argument(t, d, "as") == "b" {
				r = &w.runs[1]
			}
			switch d.Cmd {
			case "import":
				w.start(r, parseCommand(t, d), moveplan.Next)
			case "resume":
			default:
				d.Fatalf(t, "unknown command %s", d.Cmd)
			}
			return w.tell(t, d, r) + w.format()
		})
	})
}

var storyEvents = map[string]event{
	"a client writes":          write,
	"alarm disarm":             disarm,
	"helm upgrade":             func(w *world) bool { return redeploy(w) && w.settle() },
	"the pods and demo settle": (*world).settle,
	"demo is deleted":          deleteTarget,
	"demo is applied again":    recreateTarget,
	"the source is stopped":    setExternalRunning(false),
	"the source is started":    setExternalRunning(true),
	"a role is added":          func(w *world) bool { w.source.auth.Revision++; return true },
	"the claim is removed":     func(w *world) bool { w.source.claim = moveplan.Claim{}; return true },
	"the record is removed":    func(w *world) bool { w.targets[demo].record = moveplan.Record{}; return true },
}

func argument(t *testing.T, d *datadriven.TestData, key string) (value string) {
	d.MaybeScanArgs(t, key, &value)
	return value
}

func parseCommand(t *testing.T, d *datadriven.TestData) command {
	c := command{options: moveplan.Options{
		Undo: d.HasArg("undo"), DryRun: d.HasArg("dry-run"), Prepare: d.HasArg("prepare"), IsSourceStopped: d.HasArg("source-stopped"),
	}}
	if argument(t, d, "into") == "other" {
		c.name = other
	}
	return c
}

// tell takes the steps of a run, and returns a line for each phase.
func (w *world) tell(t *testing.T, d *datadriven.TestData, r *run) string {
	var lines []string
	var phase moveplan.Phase
	note := func(step string) {
		if current := r.state.Phase(); current != phase {
			phase, lines = current, append(lines, fmt.Sprintf("%-11s", current+":"))
		}
		lines[len(lines)-1] += " " + step
	}

	for r.step.Action != moveplan.End && r.step.Action.String() != argument(t, d, "until") {
		text, before := r.step.Action.String(), *r
		if r.step.Action == moveplan.Cancel {
			text += "(" + string(r.step.Reason) + ")"
		}
		note(text)

		if result := w.takeStoryStep(t, d, r); result.Failure != "" {
			lines[len(lines)-1] += "!" + string(result.Failure)
		} else if result.IsOutdated && !w.isWaiting(&before) && before.step.Action.Kind() != moveplan.Wait {
			lines[len(lines)-1] += "!Outdated"
		}
	}

	last := fmt.Sprintf("%s ends in %s: %s\n", r.goal, r.state.Phase(), r.step.Reason)
	if r.step.Action != moveplan.End {
		last = fmt.Sprintf("%s stops in %s, before %s\n", r.goal, r.state.Phase(), r.step.Action)
	} else if r.state.AreWritesPaused() {
		last = strings.Replace(last, "\n", ", and writes are paused\n", 1)
	}
	if d.HasArg("quiet") {
		return last
	}
	return strings.Join(append(lines, last), "\n")
}

func (w *world) takeStoryStep(t *testing.T, d *datadriven.TestData, r *run) (result moveplan.Result) {
	switch action := r.step.Action.String(); {
	case d.HasArg("yes") && r.step.Consent == moveplan.Explicit:
		result.Failure = moveplan.NotGivenUp
	case action == argument(t, d, "decline"):
		result.Failure = moveplan.Declined
	case action == argument(t, d, "lose"):
		w.act(r)
		result = failed
	case action == argument(t, d, "fail"):
		result = failed
	default:
		return w.takeStep(r, moveplan.Next)
	}

	r.finishStep(result)
	w.observe(r, moveplan.Next)
	return result
}

// format describes each side that exists.
func (w *world) format() string {
	s := w.source
	text := "    source: " + listTrue(when(s.acceptsWrites(), "accepts writes"), when(!s.isRunning, "down"), when(s.fences != 0, "fenced"),
		when(!s.hasData, "has lost its data"), when(s.claim.Fence != 0, "claimed"), when(s.services.keepUnreadyPods, "Services keep unready pods"),
		when(s.services.leadToTarget, "Services lead to the target"))

	for i, t := range w.targets {
		if t.id != 0 || t.volumes.owner != 0 {
			text += fmt.Sprintf("    %s: ", []string{"demo", "other"}[i]) + listTrue(when(t.id == 0, "only volumes"), when(t.record.Fence != 0, "in a move"),
				when(t.volumes.revision != 0, "has the last copy"), when(t.acceptsWrites(), "accepts writes"))
		}
	}
	if violation := w.findViolation(); violation != "" {
		text += "    BROKEN: " + violation + "\n"
	}
	return text
}

func when(condition bool, text string) string {
	if condition {
		return text
	}
	return ""
}

func listTrue(facts ...string) string {
	return strings.Join(slices.DeleteFunc(facts, func(fact string) bool { return fact == "" }), ", ") + "\n"
}
