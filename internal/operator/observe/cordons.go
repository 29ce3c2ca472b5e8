package observe

import (
	"context"

	corev1 "k8s.io/api/core/v1"
)

// cordons finds the members whose node takes no new pods: a drain may follow.
func (o *Observer) cordons(ctx context.Context, s *Result) error {
	if o.Cordoned == nil {
		return nil
	}
	for i := range s.Observation.Members {
		m := &s.Observation.Members[i]
		pod := s.Pods[m.Name]
		if pod == nil || pod.Spec.NodeName == "" {
			continue
		}
		node := &corev1.Node{}
		found, err := read(ctx, o.Cordoned, "node", "", pod.Spec.NodeName, node)
		if err != nil {
			return err
		}
		m.Cordoned = found && node.Spec.Unschedulable
	}
	return nil
}
