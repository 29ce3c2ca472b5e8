package act

import (
	"context"
	"errors"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// scaleStatefulSet changes the StatefulSet's replica count, provided that it still has the observed count.
func (a *Actor) scaleStatefulSet(ctx context.Context, s *Scope, step action.ScaleStatefulSet) error {
	want := s.desiredStatefulSet()
	if want == nil {
		return errors.New("no StatefulSet is wanted")
	}
	if err := a.checkScaleDown(ctx, s, step); err != nil {
		return err
	}
	live, err := a.getLiveStatefulSet(ctx, s)
	if err != nil {
		return err
	}
	if have := ptr.Deref(live.Spec.Replicas, 1); int(have) != step.From {
		return fmt.Errorf("StatefulSet %s runs %d pods, not %d", live.Name, have, step.From)
	}
	switch {
	case step.To == 0:
		a.announceFullStop(ctx, s, fullStopValidity)
	case step.From == 0: // Kubernetes may not have stopped the pods yet, and now will not.
		a.announceFullStop(ctx, s, 0)
	}
	err = a.applyIfUnchanged(ctx, s, live, resource.WithReplicas(want, int32(step.To))) //nolint:gosec // at most 32
	if step.To == 0 && err != nil {
		a.announceFullStop(ctx, s, 0)
	}
	return s.denialAsOverride(want, err)
}

// desiredStatefulSet returns the StatefulSet among the desired objects, or nil.
func (s *Scope) desiredStatefulSet() *appsv1.StatefulSet {
	for _, o := range s.DesiredObjects {
		if sts, ok := o.(*appsv1.StatefulSet); ok {
			return sts
		}
	}
	return nil
}

// checkScaleDown returns an error if scaling would delete the pod of a member that etcd still lists. The exception is
// scaling to zero for hibernation or for a restore.
func (a *Actor) checkScaleDown(ctx context.Context, s *Scope, step action.ScaleStatefulSet) error {
	if step.To >= step.From || s.Cluster.Status.ClusterID == "" {
		return nil
	}
	if step.To == 0 && (s.Cluster.Spec.Hibernated || isEpochSwitchPending(s.Cluster)) {
		return nil
	}
	members, err := a.fetchMemberList(ctx, s)
	if err != nil {
		return err
	}
	for n := step.To; n < step.From; n++ {
		if m, ok := members.ByPeerURL(names.PeerURL(s.Cluster, names.Pod(s.Cluster.Name, n))); ok {
			return fmt.Errorf("the member list still shows %s of ordinal %d", m.ID, n)
		}
	}
	return nil
}

// recreateStatefulSet deletes the StatefulSet and leaves its pods running. A later Apply action creates a new
// StatefulSet, which adopts them.
func (a *Actor) recreateStatefulSet(ctx context.Context, s *Scope, step action.RecreateStatefulSet) error {
	live, err := a.getLiveStatefulSet(ctx, s)
	if err != nil {
		return err
	}
	if step.Optional {
		if err := a.checkRecreation(ctx, s, live); err != nil {
			return err
		}
	}
	return a.deleteIfUnchanged(ctx, live, client.PropagationPolicy(metav1.DeletePropagationOrphan))
}
