package sim

import (
	"fmt"

	"github.com/quorate/quorate/internal/operator/plan/state"
)

// witnesses are the store and the operator's memory in an exploration. A Story has its own.
type witnesses struct {
	// archived is the number of writes in the store.
	archived uint8
	job      storeJob
	// memory is a number of Options.histories.
	memory uint16
}

// storeJob is the Job that asks the store.
type storeJob struct {
	exists bool
	// question is a number of Options.questions, or zero if it was about a start that has ended.
	question uint8
	// answer is a number of writes plus one, or zero while the Job runs.
	answer uint8
}

const millisPerWrite = 60_000

// archiveTime returns when the store gets a write, in Unix milliseconds.
func archiveTime(writes uint8) int64 { return int64(writes) * millisPerWrite }

// archiveWrites copies the leader's writes to the store, and reports whether there were any. The archiver is a client, and
// does not continue an archive with another history.
func (s *State) archiveWrites() bool {
	if !s.options.Store || s.hasSurvivor() || !s.acceptsWrites() {
		return false
	}
	w, log := &s.cold.witnesses, s.nodes[s.leader].data
	isNew := log.writes > w.archived && s.cold.exemption == notExempt
	w.archived = log.writes
	return isNew
}

// addStoreProgress adds the transition in which the Job answers.
func (s *State) addStoreProgress(out *transitions) {
	w := s.cold.witnesses
	if w.job.question == 0 || w.job.answer != 0 {
		return
	}

	writes := w.archived
	if before := s.options.questions.get(w.job.question).BeforeUnixMilli; before != 0 {
		writes = min(writes, uint8(before/millisPerWrite))
	}
	s.addTransition(out, storeAnswered, 0, func(s *State) { s.cold.witnesses.job.answer = writes + 1 })
}

// observeWitnesses adds the operator's memory and the store's answer, as the controller does.
func (s *State) observeWitnesses(o *state.Observation) {
	if s.scope != scopeColdStart {
		return
	}
	o.Record.Hibernation = s.observeHibernation()
	s.memory().With(o).AddTo(o)

	job, check := s.cold.witnesses.job, &o.StoreCheck
	check.HasJob = job.exists
	switch question := state.NewCluster(s.desired(), *o).StoreQuestion(); {
	case question == nil:
	case *question != s.options.questions.get(job.question):
		check.IsDue = true
	case job.answer != 0:
		check.Answer = &state.StoreAnswer{Revision: revisionAfter(job.answer - 1)}
	}
}

func (s *State) memory() state.History { return s.options.histories.get(s.cold.witnesses.memory) }

// remember adds an observation to the operator's memory.
func (s *State) remember(o *state.Observation) {
	if s.scope == scopeColdStart {
		s.updateHibernation(o)
		s.setMemory(s.memory().With(o))
	}
}

func (s *State) setMemory(h state.History) {
	withoutPointer := h
	withoutPointer.Rewind = nil
	s.cold.witnesses.memory = s.options.histories.add(fmt.Sprint(withoutPointer, h.Rewind), h)
}

// restartOperator loses the pending operation, and the memory except for what the status has.
func (s *State) restartOperator() {
	s.pending = operation{}
	s.setMemory(state.History{Rewind: s.memory().Rewind})
}

// rememberedRevision returns the highest revision that the operator knows from earlier observations.
func (s *State) rememberedRevision() int64 {
	o := s.observe(true)
	s.memory().AddTo(&o)
	return o.SeenRevision
}
