package observe

import (
	"context"

	corev1 "k8s.io/api/core/v1"
)

// observeCordons marks the members in res whose node is cordoned, because a drain may follow.
func (o *Observer) observeCordons(ctx context.Context, res *Result) error {
	if o.CordonedNodes == nil {
		return nil
	}
	for i := range res.Observation.Members {
		m := &res.Observation.Members[i]
		pod := res.Pods[m.Name]
		if pod == nil || pod.Spec.NodeName == "" {
			continue
		}
		node := &corev1.Node{}
		found, err := GetIfExists(ctx, o.CordonedNodes, "node", "", pod.Spec.NodeName, node)
		if err != nil {
			return err
		}
		m.Cordoned = found && node.Spec.Unschedulable
	}
	return nil
}
