package etcdcluster

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// FindMember returns the status of the named member, or nil.
func FindMember(c *v1alpha1.EtcdCluster, name string) *v1alpha1.MemberStatus {
	i := slices.IndexFunc(c.Status.Members, func(m v1alpha1.MemberStatus) bool { return m.Name == name })
	if i < 0 {
		return nil
	}
	return &c.Status.Members[i]
}

// MemberNames returns the names in status.members, in the same order.
func MemberNames(c *v1alpha1.EtcdCluster) []string {
	names := make([]string, len(c.Status.Members))
	for i, m := range c.Status.Members {
		names[i] = m.Name
	}
	return names
}

// IsPodReady reports whether the pod's Ready condition is True.
func IsPodReady(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}
