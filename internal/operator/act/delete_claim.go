package act

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// deleteStaleClaim deletes the claim of a member that the cluster, asked once more, does
// not count, and then its pod: the claim is gone once nobody uses it.
func (a *Actor) deleteStaleClaim(ctx context.Context, s *Scope, step action.DeleteStaleClaim) error {
	members, err := a.memberList(ctx, s)
	if err != nil {
		return err
	}
	if m, ok := members.ByPeerURL(peerURL(s, step.Name)); ok {
		return fmt.Errorf("the member list still shows %s as %s", step.Name, m.ID)
	}
	claim, err := a.liveClaim(ctx, s, step.Name)
	if err != nil {
		return err
	}
	pod, err := a.livePod(ctx, s, step.Name)
	if err != nil {
		return err
	}
	if err := a.uncounted(ctx, s, step.Name, claim, members); err != nil {
		return err
	}
	return a.deleteClaimAndPod(ctx, claim, pod)
}

// deleteClaimAndPod deletes the claim as it was read, and then its pod in its own time: the claim
// is gone once nobody uses it. Either may be nil.
func (a *Actor) deleteClaimAndPod(ctx context.Context, claim *corev1.PersistentVolumeClaim, pod *corev1.Pod) error {
	if claim != nil && claim.DeletionTimestamp == nil {
		if err := a.deleteAsRead(ctx, claim); err != nil {
			return err
		}
	}
	if pod == nil || pod.DeletionTimestamp != nil {
		return nil
	}
	if err := a.Client.Delete(ctx, pod, client.Preconditions{UID: &pod.UID}); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete pod %q: %w", pod.Name, err)
	}
	return nil
}

// uncounted fails when the claim, or the agent that has the volume before it,
// names a member that the list shows, or a volume of another cluster.
func (a *Actor) uncounted(ctx context.Context, s *Scope, name etcd.MemberName, claim *corev1.PersistentVolumeClaim, members etcd.Members) error {
	if claim != nil {
		if claim.Annotations[v1alpha1.AnnotationForeign] != "" {
			return fmt.Errorf("the volume of claim %s belongs to another pod", claim.Name)
		}
		if formed := claim.Annotations[v1alpha1.AnnotationFormed]; formed != "" && formed != s.Cluster.Status.ClusterID {
			return fmt.Errorf("claim %s belongs to cluster %s", claim.Name, formed)
		}
		if mark := claim.Annotations[v1alpha1.AnnotationMember]; mark != "" {
			var id etcd.MemberID
			if err := id.UnmarshalText([]byte(mark)); err != nil {
				return fmt.Errorf("claim %s: %w", claim.Name, err)
			}
			if _, ok := members.ByID(id); ok {
				return fmt.Errorf("claim %s holds %s, which the member list still shows", claim.Name, id)
			}
		}
	}
	report, err := a.report(ctx, s, name)
	if err != nil || report.Member != name || report.Volume.Authorization == nil {
		return nil //nolint:nilerr // a pod that cannot answer any more says nothing against it
	}
	authorized := report.Volume.Authorization
	if _, ok := members.ByID(authorized.MemberID); ok {
		return fmt.Errorf("the volume of %s holds %s, which the member list still shows", name, authorized.MemberID)
	}
	// A bootstrap that never came to anything leaves volumes behind that belong to
	// no cluster: those may go.
	if recorded := s.Cluster.Status.ClusterID; authorized.Formed && authorized.ClusterID.String() != recorded {
		return fmt.Errorf("the volume of %s belongs to cluster %s", name, authorized.ClusterID)
	}
	return nil
}

// deleteEmptyClaim deletes a claim and its pod without a member list. Claim and agent must both say again
// that no member was ever there. A claim is annotated before its volume joins, so a late deletion fails.
func (a *Actor) deleteEmptyClaim(ctx context.Context, s *Scope, step action.DeleteEmptyClaim) error {
	claim, err := a.liveClaim(ctx, s, step.Name)
	if err != nil || claim == nil {
		return err
	}
	for _, mark := range []string{v1alpha1.AnnotationFormed, v1alpha1.AnnotationMember, v1alpha1.AnnotationJoining, v1alpha1.AnnotationForeign} {
		if claim.Annotations[mark] != "" {
			return fmt.Errorf("claim %s has the annotation %s", claim.Name, mark)
		}
	}
	pod, err := a.livePod(ctx, s, step.Name)
	if err != nil {
		return err
	}
	report, err := a.reportAgain(ctx, s, step.Name)
	if err != nil {
		return err
	}
	if !waitsOnEmptyVolume(report, step.Name, step.VolumeID) {
		return fmt.Errorf("%s does not wait on the empty volume that was seen", step.Name)
	}
	return a.deleteClaimAndPod(ctx, claim, pod)
}
