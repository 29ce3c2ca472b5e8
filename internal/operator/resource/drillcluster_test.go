package resource_test

import (
	"reflect"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/resource"
)

// With as many members as nodes, a drill that must avoid the members has no node. What else it must avoid, it still avoids.
func TestDrillMayRunBesideMembers(t *testing.T) {
	like := inputs().Cluster
	avoid := func(key, value string) corev1.PodAffinityTerm {
		return corev1.PodAffinityTerm{TopologyKey: corev1.LabelHostname, LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{key: value}}}
	}
	byUsersLabel, byOwnLabel, others := avoid("app", "db"), avoid(v1alpha1.LabelCluster, like.Name), avoid("app", "untrusted")
	like.Spec.PodTemplate.Metadata.Labels = map[string]string{"app": "db"}
	like.Spec.PodTemplate.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{byUsersLabel, others, byOwnLabel},
	}}
	before := like.DeepCopy()
	s := &v1alpha1.EtcdBackupSchedule{Spec: v1alpha1.EtcdBackupScheduleSpec{Drill: &v1alpha1.BackupDrill{}}}

	got := resource.DrillCluster(s, like, "drill", "backup", "system/a").Spec.PodTemplate.Affinity.PodAntiAffinity

	want := &corev1.PodAntiAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{others},
		PreferredDuringSchedulingIgnoredDuringExecution: []corev1.WeightedPodAffinityTerm{
			{Weight: 100, PodAffinityTerm: byUsersLabel}, {Weight: 100, PodAffinityTerm: byOwnLabel},
		},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("the drill avoids\n%v\nwant\n%v", got, want)
	}
	if !reflect.DeepEqual(like, before) {
		t.Error("the cluster that is backed up was changed")
	}
}
