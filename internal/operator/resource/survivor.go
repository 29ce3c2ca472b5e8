package resource

import (
	"fmt"

	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/podsettings"
)

// SurvivorRestore builds the EtcdRestore that spec.quorumLoss.policy requests. Its name is derived from the timeline and
// the time at which quorum was lost.
func SurvivorRestore(c *v1alpha1.EtcdCluster) *v1alpha1.EtcdRestore {
	lostAt := ""
	if condition := apimeta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionQuorumAvailable); condition != nil {
		lostAt = condition.LastTransitionTime.UTC().String()
	}
	r := &v1alpha1.EtcdRestore{}
	r.Namespace = c.Namespace
	r.Name = fmt.Sprintf("%.34s-survivor-%.8s", c.Name, hashJSON([]string{c.Name, string(c.UID), c.Status.ClusterID, lostAt}))
	r.Labels = Selector(c.Name)
	podsettings.AddMetadata(r, c.Spec.CommonMetadata)
	r.OwnerReferences = OwnerRefs(c)
	r.Spec = v1alpha1.EtcdRestoreSpec{ClusterName: c.Name, ReplacesClusterID: c.Status.ClusterID, Source: v1alpha1.RestoreSourceSurvivor}
	return r
}
