package act

import (
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// markVolumes writes on claims which cluster and which member live on them,
// and makes them go with the EtcdCluster where the user asked for that.
func (a *Actor) markVolumes(ctx context.Context, s *Scope, step action.MarkVolumes) error {
	if s.Cluster.Status.ClusterID != step.ClusterID.String() {
		return fmt.Errorf("the cluster is not recorded as %s", step.ClusterID)
	}
	var errs []error
	for name, seen := range s.Claims {
		if slices.Contains(step.Claims, seen.Name) {
			errs = append(errs, a.markVolume(ctx, s, name, step.ClusterID))
		}
	}
	return errors.Join(errs...)
}

// markVolume marks the very claim that was seen: one of its name that was made
// meanwhile has another volume below it.
func (a *Actor) markVolume(ctx context.Context, s *Scope, name etcd.MemberName, id etcd.ClusterID) error {
	claim, err := a.liveClaim(ctx, s, name)
	if err != nil {
		return err
	}
	if claim == nil || claim.DeletionTimestamp != nil {
		return fmt.Errorf("the claim of %s is gone", name)
	}
	if was := claim.Annotations[v1alpha1.AnnotationFormed]; was != "" && was != id.String() && a.authorizationOf(ctx, s, name, id) == nil {
		return fmt.Errorf("claim %s is marked for cluster %s, and no agent says otherwise. If its volume is this cluster's, correct the annotation %s", claim.Name, was, v1alpha1.AnnotationFormed)
	}
	member, err := a.memberOn(ctx, s, name, claim, id)
	if err != nil {
		return err
	}
	base := claim.DeepCopy()
	metav1.SetMetaDataAnnotation(&claim.ObjectMeta, v1alpha1.AnnotationFormed, id.String())
	if member != "" {
		metav1.SetMetaDataAnnotation(&claim.ObjectMeta, v1alpha1.AnnotationMember, member)
	}
	resource.MarkRestored(claim.Annotations, s.restored())
	for key, value := range resource.CachedBy(s.Cluster.Name) { // one that was made by hand has none
		metav1.SetMetaDataLabel(&claim.ObjectMeta, key, value)
	}
	others := slices.DeleteFunc(claim.OwnerReferences, func(r metav1.OwnerReference) bool { return r.Kind == v1alpha1.KindEtcdCluster })
	claim.OwnerReferences = append(others, resource.RetainedOwners(s.Cluster)...)
	if err := a.patch(ctx, base, claim); err != nil {
		return fmt.Errorf("mark claim %s: %w", claim.Name, err)
	}
	return nil
}

// authorizationOf is what the agent of a volume knows of its member, if that is one of this cluster; nil if nothing.
func (a *Actor) authorizationOf(ctx context.Context, s *Scope, name etcd.MemberName, id etcd.ClusterID) *memberapi.Authorization {
	report, err := a.report(ctx, s, name)
	if err != nil || report.Member != name || report.Volume.Authorization == nil || report.Volume.Authorization.ClusterID != id {
		return nil
	}
	return report.Volume.Authorization
}

// memberOn returns the member that lives on a claim: by its agent, or by the
// mark that is there when the agent does not answer. A mark keeps its claim
// from being deleted while the member list shows that member, so it gives way
// only once the list shows the agent's member instead.
func (a *Actor) memberOn(ctx context.Context, s *Scope, name etcd.MemberName, claim *corev1.PersistentVolumeClaim, id etcd.ClusterID) (string, error) {
	mark := claim.Annotations[v1alpha1.AnnotationMember]
	authorized := a.authorizationOf(ctx, s, name, id)
	if authorized == nil {
		return mark, nil // what its agent cannot say now is asked again
	}
	lives := authorized.MemberID
	if mark == "" || mark == lives.String() {
		return lives.String(), nil
	}
	members, err := a.memberList(ctx, s)
	if err != nil {
		return "", err
	}
	_, shown := members.ByID(lives)
	for _, m := range members {
		shown = shown && m.ID.String() != mark
	}
	if !shown {
		return "", fmt.Errorf("claim %s is marked for member %s and its volume holds %s: was the volume below it exchanged? Restore it, or declare %s lost with the annotation %s=%s on the EtcdCluster",
			claim.Name, mark, lives, mark, v1alpha1.AnnotationReplace, mark)
	}
	return lives.String(), nil
}
