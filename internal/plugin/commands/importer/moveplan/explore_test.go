package moveplan_test

import (
	"flag"
	"fmt"
	"hash/maphash"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/plugin/commands/importer/moveplan"
)

var isSoak = flag.Bool("soak", false, "also explore pairs of commands with a fault, and with late reads, which have millions of states")

var (
	finish        = command{}
	undo          = command{options: moveplan.Options{Undo: true}}
	finishStopped = command{options: moveplan.Options{IsSourceStopped: true}}
	finishOther   = command{name: other}
	undoOther     = command{name: other, options: moveplan.Options{Undo: true}}
)

// budget bounds a history. Each field is what may still happen.
type budget struct {
	// commands may start, at most two at once.
	commands int8
	// faults are failed requests, lost replies, declined questions, and the scenario's accidents.
	faults int8
	writes int8
}

// scenario is a set of histories.
type scenario struct {
	name string
	kind sourceKind
	// before run alone, one after the other. Each is killed before one of the actions killedAt, or before any if that is nil.
	before   []command
	killedAt []moveplan.Action

	commands  []command
	accidents []namedEvent
	budget    budget
	// delaysReads lets other requests come before each read of an observation. Otherwise a command observes right after each step.
	delaysReads bool
}

var (
	targetIsDeleted = namedEvent{"the user deletes demo", func(w *world) bool {
		// With an external source, that is the guide's way to give up the writes of the target.
		return (w.source.kind != external || !w.targets[demo].isOpening && !w.targets[demo].volumes.isOpen) && deleteTarget(w)
	}}

	// After the last inspection, the promise depends on nobody lifting the fence.
	fenceIsLifted = namedEvent{"a job runs alarm disarm", func(w *world) bool {
		isVerified := slices.ContainsFunc(w.runs[:], func(r run) bool { return r.state.Run.Inspection.HasFence || r.state.Did(moveplan.AskToGiveUp) })
		return !isVerified && w.targets[demo].record.Revision == 0 && w.source.claim.Revision == 0 && !w.targets[demo].volumes.isOpen && disarm(w)
	}}

	sourceIsRedeployed = namedEvent{"helm starts the source again", redeploy}
)

// listScenarios has each kind of source with faults, and with every pair of commands at once. -short has only the simplest pairs.
func listScenarios() (scenarios []scenario) {
	for _, kind := range []sourceKind{statefulSet, withoutVolumes, losesData, external} {
		commands, accidents := []command{finish, undo}, []namedEvent{targetIsDeleted, fenceIsLifted}
		landmarks := []moveplan.Action{moveplan.AskToMove, moveplan.RecordCopy, moveplan.CommitClaim, moveplan.AskToStop}
		switch kind {
		case statefulSet:
			accidents = append(accidents, sourceIsRedeployed)
		case external:
			commands = append(commands, finishStopped)
		}

		pair := budget{commands: 2, writes: 1}
		ofKind := []scenario{
			{name: "faults after a killed move", before: []command{finish}, budget: budget{commands: 1, faults: 2, writes: 1}},
			{name: "a fault after a killed undo", before: []command{finish, undo}, budget: budget{commands: 1, faults: 1, writes: 1}},
			{
				name: "another target during the switch", before: []command{finish}, killedAt: []moveplan.Action{moveplan.CommitClaim, moveplan.AskToStop},
				commands: []command{finish, finishOther, undoOther}, budget: budget{commands: 2},
			},
		}
		if !testing.Short() || kind == statefulSet {
			ofKind = append(ofKind, scenario{name: "two commands", budget: pair})
		}
		if !testing.Short() {
			ofKind = append(ofKind,
				scenario{name: "two commands after a killed move", before: []command{finish}, killedAt: landmarks, budget: pair},
				scenario{name: "two targets", commands: []command{finish, finishOther, undoOther}, budget: pair})
		}
		if *isSoak {
			ofKind = append(ofKind,
				scenario{name: "two commands with a fault", budget: budget{commands: 2, faults: 1, writes: 1}},
				scenario{name: "two commands with late reads", budget: pair, delaysReads: true})
		}

		for _, s := range ofKind {
			if s.name, s.kind, s.accidents = string(kind)+"/"+s.name, kind, accidents; s.commands == nil {
				s.commands = commands
			}
			scenarios = append(scenarios, s)
		}
	}
	return scenarios
}

// TestExploreMoves tries every order of the requests of two commands, of Kubernetes, the operator and a client, with the real decisions.
// In each state, at most one side accepts writes, and no acknowledged write is lost. From each state, with both commands killed there,
// further commands end the pause of writes.
func TestExploreMoves(t *testing.T) {
	for _, s := range listScenarios() {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			e := explore(s, moveplan.Next)
			if t.Logf("%d states", len(e.visited)); e.violation != "" {
				t.Errorf("%s, after:\n%s", e.violation, e.formatHistory())
			}
		})
	}

	for _, m := range mutants {
		t.Run("mutant/"+m.name, func(t *testing.T) {
			t.Parallel()
			scenarios := listScenarios()
			s := scenarios[slices.IndexFunc(scenarios, func(s scenario) bool { return s.name == m.scenario })]
			if e := explore(s, m.next); e.violation != m.violation {
				t.Errorf("the exploration finds %q, want %q, after:\n%s", e.violation, m.violation, e.formatHistory())
			}
		})
	}
}

// node is a state of the search.
type node struct {
	world
	budget budget
	// runHashes spare the search from hashing a run that has not changed.
	runHashes [2]uint64
}

type explorer struct {
	scenario
	next decider

	seed maphash.Seed
	// visited and recoverable have hashes. A collision could only hide a state.
	visited, recoverable map[uint64]struct{}
	history              []transition
	violation            string
}

// transition is an event, or a request of the run with this index.
type transition struct {
	run    int
	action moveplan.Action
	text   string
}

func explore(s scenario, next decider) *explorer {
	e := &explorer{scenario: s, next: next, seed: maphash.MakeSeed(), visited: map[uint64]struct{}{}, recoverable: map[uint64]struct{}{}}
	e.visitEachStep(newWorld(s.kind), s.before)
	return e
}

// visitEachStep runs the first command alone. At each of its steps, the other commands follow, or else the search begins.
func (e *explorer) visitEachStep(w world, commands []command) {
	if len(commands) == 0 {
		e.visit(node{world: w, budget: e.budget}, transition{run: -1, text: "that command is killed"})
		return
	}

	var r run
	depth := len(e.history)
	for w.start(&r, commands[0], e.next); ; w.takeStep(&r, e.next) {
		if e.killedAt == nil || slices.Contains(e.killedAt, r.step.Action) {
			e.visitEachStep(w, commands[1:])
		}
		if e.violation != "" {
			return
		}
		if r.step.Action == moveplan.End {
			e.history = e.history[:depth]
			return
		}
		e.history = append(e.history, transition{run: len(w.runs), action: r.step.Action})
	}
}

func (e *explorer) visit(n node, t transition) {
	shared := maphash.Comparable(e.seed, n.system)
	hash := maphash.Comparable(e.seed, struct {
		shared, runs uint64
		budget
	}{shared, n.runHashes[0] + n.runHashes[1], n.budget}) // The order of the runs does not matter.
	if _, isVisited := e.visited[hash]; isVisited || e.violation != "" {
		return
	}
	e.visited[hash], e.history = struct{}{}, append(e.history, t)

	if e.violation = n.findViolation(); e.violation == "" && !e.isRecoverable(n.system, shared) {
		e.violation = "no command ends the pause of writes"
	}
	e.visitEvents(n)
	for i := range n.runs {
		e.visitRun(n, i)
	}

	if e.violation == "" {
		e.history = e.history[:len(e.history)-1]
	}
}

func (e *explorer) visitEvents(n node) {
	try := func(event namedEvent, spend func(*budget) *int8) {
		after := n
		if spend != nil {
			left := spend(&after.budget)
			if *left--; *left < 0 {
				return
			}
		}
		if event.apply(&after.world) {
			e.visit(after, transition{run: -1, text: event.name})
		}
	}

	for _, event := range progress {
		try(event, nil)
	}
	try(namedEvent{"the user stops the source", setExternalRunning(false)}, nil)
	try(namedEvent{"the user starts the source", setExternalRunning(true)}, nil)
	try(namedEvent{"a client writes", write}, func(b *budget) *int8 { return &b.writes })
	for _, event := range e.accidents {
		try(event, func(b *budget) *int8 { return &b.faults })
	}
}

func (e *explorer) visitRun(n node, i int) {
	r := n.runs[i]
	branch := func(text string, change func(*node, *run)) {
		after := n
		if change(&after, &after.runs[i]); !e.delaysReads {
			after.skipToRequest(&after.runs[i], e.next)
		}
		if after.runHashes[i] = 0; after.runs[i].stage != 0 {
			after.runHashes[i] = maphash.Comparable(e.seed, after.runs[i])
		}
		e.visit(after, transition{i, r.step.Action, text})
	}

	switch {
	case r.stage == 0 && n.budget.commands > 0 && (i == 0 || n.runs[0].stage != 0):
		for _, c := range e.commands {
			branch(fmt.Sprintf("starts with %+v", c), func(n *node, r *run) { n.budget.commands--; n.start(r, c, e.next) })
		}
	case r.stage == 0:
	case r.stage != acting:
		branch("reads", func(n *node, r *run) { n.observe(r, e.next) })
		if r.stage == readingTarget {
			branch("reads", func(n *node, r *run) { n.readTarget(r) })
		}
	case r.step.Action == moveplan.End:
		branch(string(r.step.Reason), func(_ *node, r *run) { *r = run{} })
	default:
		branch("", func(n *node, r *run) { r.finishStep(n.act(r)) })
		if change := n.watch(&r); change != "" {
			branch("sees "+string(change), func(_ *node, r *run) { r.finishStep(moveplan.Result{Failure: change}) })
		}
		if n.budget.faults > 0 {
			visitFaults(r.step.Action, branch)
		}
	}
}

// skipToRequest observes, and takes the steps that nothing else can see, until the run is at a request or a question.
func (w *world) skipToRequest(r *run, next decider) {
	for r.stage != 0 {
		if r.stage != acting {
			w.observe(r, next)
		}

		switch action := r.step.Action; {
		case action == moveplan.End:
			*r = run{}
		case action.Kind() == moveplan.Local && action != moveplan.CheckStopped, action == moveplan.ShareCredentials:
			r.finishStep(w.act(r))
		default:
			return
		}
	}
}

func visitFaults(action moveplan.Action, branch func(string, func(*node, *run))) {
	fault := func(text string, hasEffect bool, result moveplan.Result) {
		branch(text, func(n *node, r *run) {
			if n.budget.faults--; hasEffect {
				n.act(r)
			}
			r.finishStep(result)
		})
	}

	switch action.Kind() {
	case moveplan.Local:
	case moveplan.Question:
		fault("is declined", false, moveplan.Result{Failure: moveplan.Declined})
	case moveplan.Wait:
		fault("times out", false, failed)
	case moveplan.InspectsSource:
		fault("gets no answer", false, moveplan.Result{Inspection: moveplan.Inspection{IsDone: true}})
	default:
		fault("fails", false, failed)
		fault("loses its reply, and fails", true, failed)
		fault("loses its reply, and observes again", true, outdated)
	}
}

// isRecoverable kills all commands, and reports whether a user gets one side to accept writes again.
func (e *explorer) isRecoverable(s system, hash uint64) bool {
	const maxAttempts = 3

	if _, isKnown := e.recoverable[hash]; isKnown {
		return true
	}
	e.recoverable[hash] = struct{}{}
	return e.canRecover(world{system: s}, maxAttempts)
}

func (e *explorer) canRecover(w world, attempts int) bool {
	if w.settle(); w.isServing() || attempts == 0 {
		return w.isServing() && w.findViolation() == ""
	}

	for _, prepare := range []event{func(*world) bool { return true }, setExternalRunning(true), setExternalRunning(false), recreateTarget} {
		for _, c := range []command{undo, finish, undoOther, finishOther} {
			after, r := w, run{}
			if !prepare(&after) {
				break
			}
			after.start(&r, c, e.next)
			if after.runToEnd(&r, e.next); after != w && e.canRecover(after, attempts-1) {
				return true
			}
		}
	}
	return false
}

func (w *world) runToEnd(r *run, next decider) {
	const maxSteps = 200

	for steps := 0; r.step.Action != moveplan.End; steps++ {
		if w.takeStep(r, next); steps > maxSteps {
			panic(fmt.Sprintf("a command never ends: %+v", *r))
		}
	}
}

func (e *explorer) formatHistory() string {
	var lines []string
	for _, t := range e.history {
		switch {
		case t.run < 0:
			lines = append(lines, t.text)
		case t.text == "reads" || strings.HasPrefix(t.text, "starts"):
			lines = append(lines, fmt.Sprintf("%c %s", 'A'+t.run, t.text))
		default:
			lines = append(lines, fmt.Sprintf("%c %s %s", 'A'+t.run, t.action, t.text))
		}
	}
	return strings.Join(lines, "\n")
}
