package sim

import (
	"hash/maphash"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/status"
	"github.com/quorate/quorate/internal/operator/status/invariant"
)

// CheckStatus builds the statuses that the controllers write after a decision, and returns their messages and the
// first contradiction in them.
func CheckStatus(desired state.Desired, o state.Observation, d decision.Decision) ([]message.Message, error) {
	view, now := status.View{Desired: desired, Observation: o, Decision: d}, metav1.Unix(1, 0)
	if formed, ok := d.Action.(action.RecordFormed); ok { // The status is written after the action, with its cluster ID.
		view.Observation.Record.ClusterID = formed.ClusterID
	}
	cluster := status.ForCluster(view, nil, now)
	if err := invariant.CheckCluster(&cluster); err != nil || o.RestoreRequest == nil {
		return readMessages(cluster.Conditions, cluster.Diagnoses), err
	}
	progress := plan.RestoreStatusOf(desired, o, d)
	if !progress.Complete {
		progress.Progress = new(plan.RestoreProgressOf(desired, o))
	}
	restore := status.ForRestore(&v1alpha1.EtcdRestore{}, nil, progress, now)
	messages := append(readMessages(cluster.Conditions, cluster.Diagnoses), readMessages(restore.Conditions, restore.Diagnoses)...)
	return messages, invariant.CheckRestore(&restore, &cluster)
}

func readMessages(conditions []metav1.Condition, diagnoses []v1alpha1.Diagnosis) []message.Message {
	return list.Map(conditions, func(c metav1.Condition) message.Message { return diagnosis.Read(conditions, diagnoses, c.Type) })
}

// checkStatusOnce is CheckStatus for the operator's decision in this state. Building a status takes as long as
// deciding, so it skips a state whose status has the same inputs as an earlier one.
func (s *State) checkStatusOnce(o *state.Observation, d *decision.Decision) Violation {
	checked := s.options.checkedStatuses
	if checked.hashes == nil {
		return ""
	}
	h := s.hashStatusInputs(o, d)
	if _, known := checked.hashes[h]; known {
		return ""
	}
	if _, err := CheckStatus(s.desired(), *o, *d); err != nil {
		return Violation(err.Error())
	}
	if len(checked.hashes) > maxConvergingStates {
		clear(checked.hashes)
	}
	checked.hashes[h] = struct{}{}
	return ""
}

// hashStatusInputs hashes the facts on which the checked parts of a status depend. A pause and a pending restore from a
// backup depend on more, so their hash covers the whole state.
func (s *State) hashStatusInputs(o *state.Observation, d *decision.Decision) uint64 {
	checked, view := s.options.checkedStatuses, status.View{Desired: s.desired(), Observation: *o, Decision: *d}
	if request := o.RestoreRequest; s.spec.paused || request != nil && !request.FromSurvivor && !o.Record.Restore.InProgress() {
		observable := *s
		observable.faultsLeft, observable.changesLeft, observable.delayed = 0, 0, operation{}
		h, _ := checked.lookup(&observable)
		return h
	}
	var h maphash.Hash
	h.SetSeed(checked.seed)
	maphash.WriteComparable(&h, [...]string{string(d.Outcome), string(d.Reason), string(d.Phase), d.Message.Explanation()})
	maphash.WriteComparable(&h, [...]bool{view.IsReady(), s.spec.hibernated, o.Etcd.QuorumReadOK, o.HasQuorum(), o.Record.ClusterID == 0, o.WasFormed()})
	maphash.WriteComparable(&h, [...]int{int(s.spec.replicas), len(o.Etcd.Members.Voters()), o.CountKnownVoters()})
	if o.RestoreRequest != nil {
		_, _ = h.WriteString(plan.RestoreProgressOf(view.Desired, *o).Step)
	}
	leader := o.Leader()
	for i := range o.Members {
		m := &o.Members[i]
		entry, listed := o.EntryOf(*m)
		isLeader := m.Agent != nil && m.Agent.Etcd != nil && m.Agent.Etcd.MemberID == leader && m.Agent.Etcd.Leader == leader
		hasPod := m.Pod == state.PodRunning || m.Pod == state.PodTerminating
		maphash.WriteComparable(&h, [...]bool{listed, entry.IsLearner, isLeader, hasPod, m.IsHealthy(), m.IsRunning() && m.IsLearner()})
	}
	return h.Sum64()
}
