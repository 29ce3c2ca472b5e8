package sim

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/status"
	"github.com/quorate/quorate/internal/operator/status/invariant"
)

// CheckStatus builds the statuses that the controllers write after a decision, and returns their conditions and the
// first contradiction in them.
func CheckStatus(desired state.Desired, o state.Observation, d plan.Decision) ([]metav1.Condition, error) {
	view, now := status.View{Desired: desired, Observation: o, Decision: d}, metav1.Unix(1, 0)
	if formed, ok := d.Action.(action.RecordFormed); ok { // The status is written after the action, with its cluster ID.
		view.Observation.Record.ClusterID = formed.ClusterID
	}
	cluster := status.ForCluster(view, nil, now)
	if err := invariant.CheckCluster(&cluster); err != nil || o.RestoreRequest == nil {
		return cluster.Conditions, err
	}
	progress := plan.RestoreStatusOf(desired, o, d)
	if !progress.Complete {
		progress.Progress = new(plan.RestoreProgressOf(desired, o))
	}
	restore := status.ForRestore(&v1alpha1.EtcdRestore{}, nil, progress, now)
	return append(cluster.Conditions, restore.Conditions...), invariant.CheckRestore(&restore, &cluster)
}

// checkStatusOnce is CheckStatus for the operator's decision in this state. It skips a state that differs from an
// earlier one only in parts that the operator cannot observe.
func (s *State) checkStatusOnce(o *state.Observation, d *plan.Decision) Violation {
	checked := s.options.checkedStatuses
	if checked.hashes == nil {
		return ""
	}
	observable := *s
	observable.faultsLeft, observable.changesLeft, observable.delayed = 0, 0, operation{}
	h, known := checked.lookup(&observable)
	if known {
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
