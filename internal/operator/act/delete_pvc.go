package act

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/admission"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// deleteStalePVC deletes the PVC and the pod of a member, after a fresh member list has confirmed that it is no
// longer in the cluster.
func (a *Actor) deleteStalePVC(ctx context.Context, s *Scope, step action.DeleteStaleClaim) error {
	members, err := a.fetchMemberList(ctx, s)
	if err != nil {
		return err
	}
	if m, ok := members.ByPeerURL(peerURL(s, step.Name)); ok {
		return fmt.Errorf("the member list still shows %s as %s", step.Name, m.ID)
	}
	pvc, err := a.getLivePVC(ctx, s, step.Name)
	if err != nil {
		return err
	}
	pod, err := a.getLivePod(ctx, s, step.Name)
	if err != nil {
		return err
	}
	if err := a.checkPVCIsStale(ctx, s, step.Name, pvc, members); err != nil {
		return err
	}
	return a.deletePVCAndPod(ctx, pvc, pod)
}

// deletePVCAndPod deletes the PVC if it is unchanged, and then deletes the pod gracefully, because Kubernetes removes
// a PVC only when no pod uses it. Either may be nil.
func (a *Actor) deletePVCAndPod(ctx context.Context, pvc *corev1.PersistentVolumeClaim, pod *corev1.Pod) error {
	if pvc != nil && pvc.DeletionTimestamp == nil {
		if err := a.deletePVC(ctx, pvc); err != nil {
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

// allowIfUnchanged is the operator's value of AnnotationAllowDeletion. It allows only a delete request with a
// resourceVersion precondition, so a PVC stays protected from users if the operator crashes or its deletion fails.
const allowIfUnchanged = "if-unchanged"

// deletePVC deletes a PVC if it is unchanged since it was read and checked. It first annotates the PVC for
// config/crd/policy/protect_volumes.yaml. The patch has an optimistic lock, and the deletion has the patched
// resourceVersion as its precondition, so any other write in between causes a conflict.
func (a *Actor) deletePVC(ctx context.Context, pvc *corev1.PersistentVolumeClaim) error {
	if permission := pvc.Annotations[v1alpha1.AnnotationAllowDeletion]; permission == "true" || permission == allowIfUnchanged {
		return a.deleteIfUnchanged(ctx, pvc)
	}

	err := a.annotatePVC(ctx, pvc, func(annotations map[string]string) { annotations[v1alpha1.AnnotationAllowDeletion] = allowIfUnchanged })
	if admission.IsDenial(err) || apierrors.IsForbidden(err) {
		// A policy or a LimitRange may refuse all updates of the very PVC that must go. A grace period has no effect on a
		// PVC, and Quorate's policy takes it in place of the annotation.
		return a.deleteIfUnchanged(ctx, pvc, client.GracePeriodSeconds(0))
	}
	if err != nil {
		return client.IgnoreNotFound(err)
	}

	return a.deleteIfUnchanged(ctx, pvc)
}

// checkPVCIsStale returns an error if the PVC's annotations or the agent show that the volume belongs to a listed
// member, to another pod or to another cluster.
func (a *Actor) checkPVCIsStale(ctx context.Context, s *Scope, name etcd.MemberName, pvc *corev1.PersistentVolumeClaim, members etcd.Members) error {
	if pvc != nil {
		if pvc.Annotations[v1alpha1.AnnotationForeign] != "" {
			return fmt.Errorf("the volume of claim %s belongs to another pod", pvc.Name)
		}
		if formed := pvc.Annotations[v1alpha1.AnnotationFormed]; formed != "" && !isOwnTimeline(s.Cluster, formed) {
			return fmt.Errorf("claim %s belongs to cluster %s", pvc.Name, formed)
		}
		if annotatedID := pvc.Annotations[v1alpha1.AnnotationMember]; annotatedID != "" {
			var id etcd.MemberID
			if err := id.UnmarshalText([]byte(annotatedID)); err != nil {
				return fmt.Errorf("claim %s: %w", pvc.Name, err)
			}
			if _, ok := members.ByID(id); ok {
				return fmt.Errorf("claim %s holds %s, which the member list still shows", pvc.Name, id)
			}
		}
	}
	report, err := a.fetchReport(ctx, s, name)
	if err != nil || report.Member != name || report.Volume.Authorization == nil {
		return nil //nolint:nilerr // an unreachable agent does not block the deletion
	}
	authorization := report.Volume.Authorization
	if _, ok := members.ByID(authorization.MemberID); ok {
		return fmt.Errorf("the volume of %s holds %s, which the member list still shows", name, authorization.MemberID)
	}
	// The volumes of a bootstrap that never completed belong to no cluster, and may be deleted.
	if authorization.Formed && !isOwnTimeline(s.Cluster, authorization.ClusterID.String()) {
		return fmt.Errorf("the volume of %s belongs to cluster %s", name, authorization.ClusterID)
	}
	return nil
}

// deleteEmptyPVC deletes a PVC and its pod without a member list. Both the live PVC and the agent must confirm that
// the volume never held a member. A PVC is annotated before its volume joins, so a delayed delete request fails.
func (a *Actor) deleteEmptyPVC(ctx context.Context, s *Scope, step action.DeleteEmptyClaim) error {
	pvc, err := a.getLivePVC(ctx, s, step.Name)
	if err != nil || pvc == nil {
		return err
	}
	for _, annotation := range []string{v1alpha1.AnnotationFormed, v1alpha1.AnnotationMember, v1alpha1.AnnotationJoining, v1alpha1.AnnotationForeign} {
		if pvc.Annotations[annotation] != "" {
			return fmt.Errorf("claim %s has the annotation %s", pvc.Name, annotation)
		}
	}
	pod, err := a.getLivePod(ctx, s, step.Name)
	if err != nil {
		return err
	}
	report, err := a.refreshReport(ctx, s, step.Name)
	if err != nil {
		return err
	}
	if !isWaitingOnEmptyVolume(report, step.Name, step.VolumeID) {
		return fmt.Errorf("%s does not wait on the empty volume that was seen", step.Name)
	}
	return a.deletePVCAndPod(ctx, pvc, pod)
}

// deleteUnboundPVC deletes a PVC that never had a volume, and its pod. Binding changes the PVC's resourceVersion, so
// a delayed delete request fails.
func (a *Actor) deleteUnboundPVC(ctx context.Context, s *Scope, step action.DeleteUnboundClaim) error {
	pvc, err := a.getLivePVC(ctx, s, step.Name)
	if err != nil || pvc == nil {
		return err
	}
	if !resource.WasNeverBound(s.Cluster, pvc) {
		return NotYetf("claim %s may have data", pvc.Name)
	}
	pod, err := a.getLivePod(ctx, s, step.Name)
	if err != nil {
		return err
	}
	return a.deletePVCAndPod(ctx, pvc, pod)
}
