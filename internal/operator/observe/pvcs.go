package observe

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// observePVCs stores the state of each member's PVC in res.Observation.Members.
func (o *Observer) observePVCs(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result) error {
	for i := range res.Observation.Members {
		m := &res.Observation.Members[i]
		pvc := res.PVCs[m.Name]
		if pvc == nil {
			continue
		}
		summary := summarizePVC(c, pvc, m)
		if sts := res.ownedStatefulSet(c); sts != nil {
			summary.PredatesStatefulSet = pvc.CreationTimestamp.Before(&sts.CreationTimestamp)
		}
		if resource.RequestedSpecClass(c, pvc) {
			summary.StorageClass = res.Desired.StorageClass
		}
		m.PVC = summary
	}
	if err := o.observeVolumeIdentities(ctx, c, res); err != nil {
		return err
	}
	return o.observeExpandability(ctx, res)
}

// observeExpandability costs a request for each StorageClass, so it asks only while a volume must grow, or an advice may say so.
func (o *Observer) observeExpandability(ctx context.Context, res *Result) (err error) {
	mayAdviseExpansion := state.NewCluster(res.Desired, res.Observation).MayAdviseExpansion()
	expandableByClass := map[string]bool{}
	for _, m := range res.Observation.Members {
		if m.PVC == nil || m.PVC.SizeBytes >= res.Desired.StorageSize && !mayAdviseExpansion {
			continue
		}
		class := ptr.Deref(res.PVCs[m.Name].Spec.StorageClassName, "")
		if _, known := expandableByClass[class]; !known {
			if expandableByClass[class], err = o.isClassExpandable(ctx, class); err != nil {
				return err
			}
		}
		m.PVC.Expandable = expandableByClass[class]
	}
	return nil
}

func summarizePVC(c *v1alpha1.EtcdCluster, pvc *corev1.PersistentVolumeClaim, m *state.Member) *state.PVC {
	size := pvc.Spec.Resources.Requests[corev1.ResourceStorage]
	summary := &state.PVC{
		Name:              pvc.Name,
		ClusterID:         parseClusterID(pvc.Annotations[v1alpha1.AnnotationFormed]),
		MemberID:          parseMemberID(pvc.Annotations[v1alpha1.AnnotationMember]),
		AssignedToLearner: pvc.Annotations[v1alpha1.AnnotationJoining] != "",
		Version:           pvc.Annotations[v1alpha1.AnnotationVersion],
		BootstrapState:    pvc.Annotations[v1alpha1.AnnotationBootstrapState],
		Created:           pvc.CreationTimestamp.Unix(),
		Deleting:          pvc.DeletionTimestamp != nil,
		StorageClass:      ptr.Deref(pvc.Spec.StorageClassName, ""),
		SizeBytes:         size.Value(),
		PendingExpansion:  describeExpansion(pvc),
	}
	labelled := resource.HasLabels(pvc, resource.CacheLabels(c.Name))
	summary.ForeignVolume = pvc.Annotations[v1alpha1.AnnotationForeign] != ""
	summary.UniqueWrites = pvc.Annotations[v1alpha1.AnnotationUniqueWrites] != ""
	summary.Inherited = summary.ClusterID == 0 && !summary.AssignedToLearner && labelled &&
		pvc.Spec.VolumeName != "" && pvc.CreationTimestamp.Before(&c.CreationTimestamp)
	summary.NeverBound = resource.WasNeverBound(c, pvc)
	summary.UserCreated = summary.ClusterID == 0 && summary.MemberID == 0 && !labelled
	summary.SupersededByEpoch, _ = strconv.Atoi(pvc.Annotations[v1alpha1.AnnotationSuperseded])
	summary.Marked = summary.ClusterID != 0 && resource.HasDesiredPVCOwner(c, pvc) && labelled
	// Only the agent knows which member is on the volume. Without its report the annotations cannot be written, so
	// requiring them would block forever.
	if m.Agent != nil && m.Agent.Volume.Authorization != nil {
		authorization := m.Agent.Volume.Authorization
		summary.Marked = summary.Marked && authorization.ClusterID == summary.ClusterID && authorization.MemberID == summary.MemberID
	}
	return summary
}

// isClassExpandable reports whether a StorageClass allows volume expansion. If the operator may not read the class, it
// returns true and leaves the decision to the API server.
func (o *Observer) isClassExpandable(ctx context.Context, name string) (bool, error) {
	if name == "" {
		return false, nil
	}
	class := &storagev1.StorageClass{}
	found, err := o.getLive(ctx, name, class)
	if apierrors.IsForbidden(err) {
		return true, nil
	}
	return found && ptr.Deref(class.AllowVolumeExpansion, false), err
}

// describeExpansion describes an unfinished volume expansion, for example "1Gi of 2Gi, and its provisioner is at
// work". It returns "" if there is none.
func describeExpansion(pvc *corev1.PersistentVolumeClaim) string {
	capacity, request := pvc.Status.Capacity[corev1.ResourceStorage], pvc.Spec.Resources.Requests[corev1.ResourceStorage]
	var progress string
	for _, c := range pvc.Status.Conditions {
		if c.Status != corev1.ConditionTrue {
			continue
		}
		switch c.Type {
		case corev1.PersistentVolumeClaimControllerResizeError, corev1.PersistentVolumeClaimNodeResizeError:
			return fmt.Sprintf("%s of %s, but it cannot expand: %s", &capacity, &request, strings.TrimSuffix(c.Message, "."))
		case corev1.PersistentVolumeClaimFileSystemResizePending:
			progress = "its node has yet to expand the file system"
		case corev1.PersistentVolumeClaimResizing:
			progress = cmp.Or(progress, "its provisioner is at work")
		}
	}
	switch {
	case progress != "":
	case pvc.Status.Phase == corev1.ClaimBound && capacity.Cmp(request) < 0:
		progress = "its provisioner has yet to begin"
	default:
		return ""
	}
	return fmt.Sprintf("%s of %s, and %s", &capacity, &request, progress)
}
