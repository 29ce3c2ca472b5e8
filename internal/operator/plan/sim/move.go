package sim

import (
	"cmp"
	"math"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// move models a cluster with spec.bootstrap.from, its source, its Job, and `kubectl quorate import`.
type move struct {
	// step is the last step that the Job or the plugin has taken. It is zero without a move.
	step moveStep
	// wrongAnnotation is true while the annotation names another fence or revision, as that of an earlier attempt does.
	wrongAnnotation bool
	// fenced is a bit mask of the tokens whose data has the fence.
	fenced uint8
	// recorded is true while the status has the fence.
	recorded bool
}

type moveStep uint8

const (
	moveApplied moveStep = iota + 1
	moveRehearsed
	moveSourceFenced
	moveCopied
	moveSourceStopped
)

const (
	clusterUID      = "cluster-uid"
	rehearsalSHA256 = "7e4ea75a1"
)

var (
	ownFence  = etcd.FenceOf(clusterUID)
	awayFence = etcd.FenceOf("another cluster")
	moveSteps = [...]label{
		moveApplied: "the rehearsal's copy arrives", moveRehearsed: "the source is fenced",
		moveSourceFenced: "the final copy arrives", moveCopied: "the source stops",
	}
)

const (
	wrongAnnotationSet     label = "the source is declared stopped, with another revision"
	wrongAnnotationRemoved label = "that annotation is removed"
	fenceRecorded          label = "the status shows the fence"
)

func (s *State) isFenced(token uint8) bool { return s.move.fenced&(1<<token) != 0 }

// addMoveProgress adds the next step of the Job or the plugin. The plugin stops the source only for a target that serves reads.
func (s *State) addMoveProgress(out *transitions) {
	if s.move.step == 0 || s.scope == scopeStory {
		return
	}
	c := state.Cluster{Desired: s.desired(), Observation: s.observe(true)}
	switch isFenced := c.Fence() != 0; {
	case isFenced != s.move.recorded:
		s.addTransition(out, fenceRecorded, 0, func(s *State) { s.move.recorded = isFenced })
	case s.move.wrongAnnotation:
		s.addTransition(out, wrongAnnotationRemoved, 0, func(s *State) { s.move.wrongAnnotation = false })
	case s.move.step < moveCopied, s.move.step == moveCopied && c.MovePhase() == state.MoveFenced:
		s.addTransition(out, moveSteps[s.move.step], 0, func(s *State) { s.move.step++ })
	}
	if c.MovePhase() == state.MoveOpen && s.move.step < moveSourceStopped {
		s.addTransition(out, fenceRecorded, 0, func(s *State) { s.recordViolationIf(true, "the status shows an open cluster while the source runs") })
	}
}

func (s *State) addMoveFaults(out *transitions) {
	if s.move.step == moveCopied && !s.move.wrongAnnotation {
		s.addTransition(out, wrongAnnotationSet, 0, func(s *State) { s.move.wrongAnnotation = true })
	}
}

// openCluster lifts the fence, which needs a quorum.
func (s *State) openCluster(token uint8) {
	if s.hasLeader() && token == s.bootstrap.activeToken {
		s.move.fenced &^= 1 << token
	}
}

// checkMove checks that the target accepts no write, and expires no lease, before the source has stopped.
func (s *State) checkMove() {
	if s.move.step != 0 && s.move.step < moveSourceStopped && s.hasLeader() {
		s.recordViolationIf(!s.isFenced(s.bootstrap.activeToken), "the target has no fence while the source runs")
	}
}

func (s *State) desiredMove() (m state.Move) {
	if s.move.step != 0 {
		m.Fence = ownFence
	}
	if s.move.wrongAnnotation {
		m.SourceStopped = ownFence.String() + "/2"
	} else if s.move.step == moveSourceStopped {
		m.SourceStopped = ownFence.String() + "/1"
	}
	return m
}

// observeMove adds the Job and the copies to an observation. Every empty volume receives a copy at the same moment.
func (s *State) observeMove(o *state.Observation) {
	if s.move.step == 0 {
		return
	}
	if s.move.recorded {
		o.Record.Fence = ownFence
	}
	o.BackupSource = &state.BackupSource{Job: "demo-restore", State: state.JobRunning}
	snapshot := memberapi.Snapshot{SHA256: rehearsalSHA256, State: memberapi.SnapshotStaged, Size: 100 << 20, Received: 100 << 20}
	if s.move.step >= moveCopied {
		o.BackupSource.State, snapshot.SHA256, snapshot.Fences = state.JobSucceeded, snapshotSHA256, []etcd.Fence{ownFence}
	}
	for _, m := range o.Members {
		switch {
		case m.Agent == nil:
		case m.Agent.State == memberapi.StateWaiting && s.move.step >= moveRehearsed:
			m.Agent.Snapshot = new(snapshot)
		case m.Agent.Etcd != nil && s.isFenced(tokenOf(m.Agent.Etcd.ClusterID)):
			m.Agent.Etcd.Fences = []etcd.Fence{ownFence}
		}
	}
}

// moveKeywords makes a new cluster the target of a move, and returns the keywords of a "move" line.
func (s *Story) moveKeywords() keywords {
	m, o := &s.model.move, &s.move
	step := func(to moveStep) func() { return func() { m.step = to } }
	return keywords{
		"applied": step(moveApplied), "rehearsed": step(moveRehearsed), "copied": step(moveCopied), "stopped": step(moveSourceStopped),
		"wrongAnnotation": &m.wrongAnnotation, "arguments": &s.desired.Move.Arguments,
		"away":          &o.away,   // the cluster is the source of a move, and has its fence
		"missed":        &o.missed, // this member of the source has not received the fence
		"targetStopped": &s.desired.Move.TargetStopped,
		"to": func(reference string) { // the annotation moved-to; an empty value removes it
			if s.desired.Move.Target = (state.MoveTarget{}); reference != "" {
				s.desired.Move.Target = state.MoveTarget{Description: "EtcdCluster " + reference, Reference: reference}
			}
		},
		"open": &s.desired.Move.Target.IsOpen,
		"sourceStopped": func(value string) { // the annotation; an empty value removes it
			isRight := value == ownFence.String()+"/1"
			if m.step, m.wrongAnnotation = min(m.step, moveCopied), value != "" && !isRight; isRight {
				m.step = moveSourceStopped
			}
		},
		"job": func(jobState string) {
			o.job = &state.BackupSource{Job: "demo-restore", State: state.JobState(jobState)}
		},
		"failure":  func(text string) { o.job.Failure = text },
		"trouble":  func(text string) { o.job.PodProblem = text },
		"outdated": func() { o.job.JobOutdated = true },
	}
}

// moveOverlay holds the details of a move that a story sets.
type moveOverlay struct {
	away   bool
	missed string
	// job replaces the model's Job, unless it is nil.
	job *state.BackupSource
	// recorded is the fence in the status.
	recorded etcd.Fence
}

func (s *Story) overlayMove(o *state.Observation) {
	o.BackupSource, o.Record.Fence = cmp.Or(s.move.job, o.BackupSource), s.move.recorded
	for _, m := range o.Members {
		if s.move.away && string(m.Name) != s.move.missed && m.Agent != nil && m.Agent.Etcd != nil {
			m.Agent.Etcd.Fences = []etcd.Fence{awayFence}
		}
	}
	s.move.recorded = (&state.Cluster{Desired: s.Desired(), Observation: *o}).Fence() // Each reconcile stores this in the status.
}

// applyToMove starts or deletes the Job that a story has set, and follows the fence through restores and recoveries.
func (s *Story) applyToMove(a action.Action) {
	switch a := a.(type) {
	case action.SwitchEpoch: // Restored data has no fence, and spec.bootstrap.from no longer applies.
		s.move, s.model.move = moveOverlay{}, move{}
	case action.ForceNewCluster: // The new timeline has the fences of its survivor.
		s.move.away = s.move.away && string(a.Name) != s.move.missed
		if s.model.move.fenced != 0 {
			s.model.move.fenced = math.MaxUint8
		}
	case action.DisarmCorrupt:
		s.move.away = s.move.away && a.ID.Fence() != awayFence
		if a.ID.Fence() == ownFence {
			s.model.move.fenced = 0
		}
	case action.SendSnapshot:
		s.move.job = nil
	case action.DeleteSendJob:
		if s.move.job != nil {
			s.move.job = &state.BackupSource{}
		}
	}
}
