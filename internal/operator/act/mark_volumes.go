package act

import (
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// markVolumes annotates PVCs with the IDs of the cluster and the member whose data they hold. If
// spec.storage.whenDeleted is Delete, it also sets the EtcdCluster as their owner.
func (a *Actor) markVolumes(ctx context.Context, s *Scope, step action.MarkVolumes) error {
	if s.Cluster.Status.ClusterID != step.ClusterID.String() {
		return fmt.Errorf("the cluster is not recorded as %s", step.ClusterID)
	}
	var errs []error
	for name, observed := range s.PVCs {
		if slices.Contains(step.PVCs, observed.Name) {
			errs = append(errs, a.markVolume(ctx, s, name, step.ClusterID))
		}
	}
	return errors.Join(errs...)
}

// markVolume marks only the observed PVC, because a PVC that was recreated under the same name has a different volume.
func (a *Actor) markVolume(ctx context.Context, s *Scope, name etcd.MemberName, id etcd.ClusterID) error {
	pvc, err := a.getLivePVC(ctx, s, name)
	if err != nil {
		return err
	}
	if pvc == nil || pvc.DeletionTimestamp != nil {
		return fmt.Errorf("the claim of %s is gone", name)
	}
	if markedID := pvc.Annotations[v1alpha1.AnnotationFormed]; markedID != "" && markedID != id.String() && a.fetchAuthorization(ctx, s, name, id) == nil {
		err := fmt.Errorf("claim %s is marked for cluster %s, and no agent says otherwise", pvc.Name, markedID)
		return AdvisedError{err, advice.CorrectPVCAnnotation.With("pvc", pvc.Name, "clusterID", id)}
	}
	memberID, err := a.resolveMemberID(ctx, s, name, pvc, id)
	if err != nil {
		return err
	}
	base := pvc.DeepCopy()
	metav1.SetMetaDataAnnotation(&pvc.ObjectMeta, v1alpha1.AnnotationFormed, id.String())
	if memberID != "" {
		metav1.SetMetaDataAnnotation(&pvc.ObjectMeta, v1alpha1.AnnotationMember, memberID)
	}
	s.setMarksForSuccessor(pvc)
	for key, value := range resource.CacheLabels(s.Cluster.Name) { // A manually created PVC lacks these labels.
		metav1.SetMetaDataLabel(&pvc.ObjectMeta, key, value)
	}
	otherOwners := slices.DeleteFunc(pvc.OwnerReferences, func(r metav1.OwnerReference) bool { return r.Kind == v1alpha1.KindEtcdCluster })
	pvc.OwnerReferences = append(otherOwners, resource.VolumeOwnerRefs(s.Cluster)...)
	if err := a.Patch(ctx, base, pvc); err != nil {
		return fmt.Errorf("mark claim %s: %w", pvc.Name, err)
	}
	return nil
}

// updateMarks writes only the annotations of setMarksForSuccessor.
func (a *Actor) updateMarks(ctx context.Context, s *Scope, step action.UpdateMarks) error {
	for _, observed := range s.PVCs {
		if !slices.Contains(step.PVCs, observed.Name) {
			continue
		}

		pvc := observed.DeepCopy()
		s.setMarksForSuccessor(pvc)
		if err := a.Patch(ctx, observed, pvc); err != nil {
			return fmt.Errorf("annotate claim %s: %w", pvc.Name, err)
		}
	}
	return nil
}

// setMarksForSuccessor sets the annotations that an EtcdCluster needs if it finds the PVC retained.
func (s *Scope) setMarksForSuccessor(pvc *corev1.PersistentVolumeClaim) {
	delete(pvc.Annotations, v1alpha1.AnnotationVersion)
	if version := s.Cluster.Status.Record.Version; version != "" {
		metav1.SetMetaDataAnnotation(&pvc.ObjectMeta, v1alpha1.AnnotationVersion, version)
	}

	if pvc.Annotations[v1alpha1.AnnotationBootstrapState] == "" {
		metav1.SetMetaDataAnnotation(&pvc.ObjectMeta, v1alpha1.AnnotationBootstrapState, s.bootstrapState())
	}
}

// bootstrapState returns the value of v1alpha1.AnnotationBootstrapState for a PVC that lacks it. A member that joins later takes
// that of the others, because the spec may have changed since the cluster formed.
func (s *Scope) bootstrapState() string {
	for _, pvc := range s.PVCs {
		if recorded := pvc.Annotations[v1alpha1.AnnotationBootstrapState]; recorded != "" {
			return recorded
		}
	}
	if s.Cluster.Status.Record.AwaitsDataChoice {
		return backuppod.NoNamedState
	}
	return backuppod.FormatNamedState(s.Cluster)
}

// fetchAuthorization returns the authorization that is stored on a member's volume. It returns nil if the agent is
// unreachable, or if the volume has no authorization for this cluster.
func (a *Actor) fetchAuthorization(ctx context.Context, s *Scope, name etcd.MemberName, id etcd.ClusterID) *memberapi.Authorization {
	report, err := a.fetchReport(ctx, s, name)
	if err != nil || report.Member != name || report.Volume.Authorization == nil || report.Volume.Authorization.ClusterID != id {
		return nil
	}
	return report.Volume.Authorization
}

// resolveMemberID returns the ID of the member whose data a PVC holds, as reported by the agent, or as annotated if
// the agent does not respond. The annotation protects the PVC from deletion while that member is listed. It is
// therefore replaced only if the member list has the reported member instead.
func (a *Actor) resolveMemberID(ctx context.Context, s *Scope, name etcd.MemberName, pvc *corev1.PersistentVolumeClaim, id etcd.ClusterID) (string, error) {
	annotatedID := pvc.Annotations[v1alpha1.AnnotationMember]
	authorization := a.fetchAuthorization(ctx, s, name, id)
	if authorization == nil {
		return annotatedID, nil // A later reconcile asks the agent again.
	}
	reportedID := authorization.MemberID
	if annotatedID == "" || annotatedID == reportedID.String() {
		return reportedID.String(), nil
	}
	members, err := a.fetchMemberList(ctx, s)
	if err != nil {
		return "", err
	}
	_, confirmed := members.ByID(reportedID)
	for _, m := range members {
		confirmed = confirmed && m.ID.String() != annotatedID
	}
	if !confirmed {
		err := fmt.Errorf("claim %s is marked for member %s and its volume holds %s, so the volume may have been exchanged", pvc.Name, annotatedID, reportedID)
		return "", AdvisedError{err, advice.ReplaceExchangedMember.With("pvc", pvc.Name, "id", annotatedID)}
	}
	return reportedID.String(), nil
}
