package act

import (
	"context"
	"errors"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// scaleStatefulSet changes how many pods the StatefulSet runs, from the very number that
// was seen.
func (a *Actor) scaleStatefulSet(ctx context.Context, s *Scope, step action.ScaleStatefulSet) error {
	var want *appsv1.StatefulSet
	for _, o := range s.Wanted {
		if set, ok := o.(*appsv1.StatefulSet); ok {
			want = resource.WithReplicas(set, int32(step.To)) //nolint:gosec // at most 32
		}
	}
	if want == nil {
		return errors.New("no StatefulSet is wanted")
	}
	if err := a.mayEnd(ctx, s, step); err != nil {
		return err
	}
	live, err := a.liveSet(ctx, s)
	if err != nil {
		return err
	}
	if have := ptr.Deref(live.Spec.Replicas, 1); int(have) != step.From {
		return fmt.Errorf("StatefulSet %s runs %d pods, not %d", live.Name, have, step.From)
	}
	return a.applyUpon(ctx, live, want)
}

// mayEnd fails when a pod that would end is a member's, as the cluster itself
// says. Only all of them end together, when the user asks for that.
func (a *Actor) mayEnd(ctx context.Context, s *Scope, step action.ScaleStatefulSet) error {
	if step.To >= step.From || s.Cluster.Status.ClusterID == "" {
		return nil
	}
	if step.To == 0 && (s.Cluster.Spec.Hibernated || givesUp(s.Cluster)) {
		return nil
	}
	members, err := a.memberList(ctx, s)
	if err != nil {
		return err
	}
	for n := step.To; n < step.From; n++ {
		if m, ok := members.ByPeerURL(resource.PeerURL(s.Cluster, resource.PodName(s.Cluster.Name, n))); ok {
			return fmt.Errorf("the member list still shows %s of ordinal %d", m.ID, n)
		}
	}
	return nil
}

// recreateStatefulSet deletes the StatefulSet and leaves its pods running. The rule for
// objects makes it anew, and it adopts them.
func (a *Actor) recreateStatefulSet(ctx context.Context, s *Scope, _ action.RecreateStatefulSet) error {
	live, err := a.liveSet(ctx, s)
	if err != nil {
		return err
	}
	return a.deleteAsRead(ctx, live, client.PropagationPolicy(metav1.DeletePropagationOrphan))
}
