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

// claims says what is known of each member's claim.
func (o *Observer) claims(ctx context.Context, c *v1alpha1.EtcdCluster, s *Result) error {
	growable := map[string]bool{}
	for i := range s.Observation.Members {
		m := &s.Observation.Members[i]
		live := s.Claims[m.Name]
		if live == nil {
			continue
		}
		claim := claim(c, live, m)
		if claim.Size < s.Desired.StorageSize {
			if _, known := growable[claim.Class]; !known {
				can, err := o.growable(ctx, claim.Class)
				if err != nil {
					return err
				}
				growable[claim.Class] = can
			}
			claim.Growable = growable[claim.Class]
		}
		m.Claim = claim
	}
	return nil
}

func claim(c *v1alpha1.EtcdCluster, live *corev1.PersistentVolumeClaim, m *state.Member) *state.Claim {
	size := live.Spec.Resources.Requests[corev1.ResourceStorage]
	claim := &state.Claim{
		Name:     live.Name,
		Formed:   clusterID(live.Annotations[v1alpha1.AnnotationFormed]),
		Member:   memberID(live.Annotations[v1alpha1.AnnotationMember]),
		Joining:  live.Annotations[v1alpha1.AnnotationJoining] != "",
		Created:  live.CreationTimestamp.Unix(),
		Deleting: live.DeletionTimestamp != nil,
		Class:    ptr.Deref(live.Spec.StorageClassName, ""),
		Size:     size.Value(),
		Growing:  growing(live),
	}
	labelled := resource.HasLabels(live, resource.CachedBy(c.Name))
	claim.Foreign = live.Annotations[v1alpha1.AnnotationForeign] != ""
	claim.UniqueWrites = live.Annotations[v1alpha1.AnnotationUniqueWrites] != ""
	claim.Inherited = claim.Formed == 0 && !claim.Joining && labelled && live.Spec.VolumeName != "" && live.CreationTimestamp.Before(&c.CreationTimestamp)
	claim.ByHand = claim.Formed == 0 && claim.Member == 0 && !labelled
	claim.Superseded, _ = strconv.Atoi(live.Annotations[v1alpha1.AnnotationSuperseded])
	claim.Marked = claim.Formed != 0 && resource.ClaimOwned(c, live) && labelled
	// Which member it is, only the agent knows: without its word nothing could
	// be written, and waiting for it would never end.
	if m.Agent != nil && m.Agent.Volume.Authorization != nil {
		a := m.Agent.Volume.Authorization
		claim.Marked = claim.Marked && a.ClusterID == claim.Formed && a.MemberID == claim.Member
	}
	return claim
}

// growable reports whether a StorageClass lets its volumes grow. One that may
// not be read is tried: the API server has the last word.
func (o *Observer) growable(ctx context.Context, name string) (bool, error) {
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

// growing says what of a growth is not done yet, such as "1Gi of 2Gi, and its
// provisioner is at work".
func growing(claim *corev1.PersistentVolumeClaim) string {
	have, want := claim.Status.Capacity[corev1.ResourceStorage], claim.Spec.Resources.Requests[corev1.ResourceStorage]
	var step string
	for _, c := range claim.Status.Conditions {
		if c.Status != corev1.ConditionTrue {
			continue
		}
		switch c.Type {
		case corev1.PersistentVolumeClaimControllerResizeError, corev1.PersistentVolumeClaimNodeResizeError:
			return fmt.Sprintf("%s of %s, but it cannot expand: %s", &have, &want, strings.TrimSuffix(c.Message, "."))
		case corev1.PersistentVolumeClaimFileSystemResizePending:
			step = "its node has yet to expand the file system"
		case corev1.PersistentVolumeClaimResizing:
			step = cmp.Or(step, "its provisioner is at work")
		}
	}
	switch {
	case step != "":
	case claim.Status.Phase == corev1.ClaimBound && have.Cmp(want) < 0:
		step = "its provisioner has yet to begin"
	default:
		return ""
	}
	return fmt.Sprintf("%s of %s, and %s", &have, &want, step)
}
