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
	expandableByClass := map[string]bool{}
	for i := range res.Observation.Members {
		m := &res.Observation.Members[i]
		pvc := res.Claims[m.Name]
		if pvc == nil {
			continue
		}
		summary := summarizePVC(c, pvc, m)
		if summary.Size < res.Desired.StorageSize {
			if _, known := expandableByClass[summary.Class]; !known {
				expandable, err := o.isClassExpandable(ctx, summary.Class)
				if err != nil {
					return err
				}
				expandableByClass[summary.Class] = expandable
			}
			summary.Growable = expandableByClass[summary.Class]
		}
		m.Claim = summary
	}
	return nil
}

func summarizePVC(c *v1alpha1.EtcdCluster, pvc *corev1.PersistentVolumeClaim, m *state.Member) *state.Claim {
	size := pvc.Spec.Resources.Requests[corev1.ResourceStorage]
	summary := &state.Claim{
		Name:     pvc.Name,
		Formed:   parseClusterID(pvc.Annotations[v1alpha1.AnnotationFormed]),
		Member:   parseMemberID(pvc.Annotations[v1alpha1.AnnotationMember]),
		Joining:  pvc.Annotations[v1alpha1.AnnotationJoining] != "",
		Created:  pvc.CreationTimestamp.Unix(),
		Deleting: pvc.DeletionTimestamp != nil,
		Class:    ptr.Deref(pvc.Spec.StorageClassName, ""),
		Size:     size.Value(),
		Growing:  describeExpansion(pvc),
	}
	labelled := resource.HasLabels(pvc, resource.CachedBy(c.Name))
	summary.Foreign = pvc.Annotations[v1alpha1.AnnotationForeign] != ""
	summary.UniqueWrites = pvc.Annotations[v1alpha1.AnnotationUniqueWrites] != ""
	summary.Inherited = summary.Formed == 0 && !summary.Joining && labelled && pvc.Spec.VolumeName != "" && pvc.CreationTimestamp.Before(&c.CreationTimestamp)
	summary.ByHand = summary.Formed == 0 && summary.Member == 0 && !labelled
	summary.Superseded, _ = strconv.Atoi(pvc.Annotations[v1alpha1.AnnotationSuperseded])
	summary.Marked = summary.Formed != 0 && resource.ClaimOwned(c, pvc) && labelled
	// Only the agent knows which member is on the volume. Without its report the annotations cannot be written, so
	// requiring them would block forever.
	if m.Agent != nil && m.Agent.Volume.Authorization != nil {
		authorization := m.Agent.Volume.Authorization
		summary.Marked = summary.Marked && authorization.ClusterID == summary.Formed && authorization.MemberID == summary.Member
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
