package resource_test

import (
	"reflect"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestDrillDuringUpgrade verifies that a drill has the version of the members, with settings that this version accepts.
func TestDrillDuringUpgrade(t *testing.T) {
	source := defaultInputs().Cluster
	source.Status.Version, source.Spec.Etcd.ExtraConfig = "3.5.35", map[string]string{"corrupt-check-time": "4h"}
	s := &v1alpha1.EtcdBackupSchedule{Spec: v1alpha1.EtcdBackupScheduleSpec{Drill: &v1alpha1.BackupDrill{}}}
	got := resource.DrillCluster(s, source, "drill", "backup", "system/a").Spec
	if got.Version != "3.5.35" || got.Etcd.ExtraConfig["experimental-corrupt-check-time"] != "4h" {
		t.Errorf("etcd %s with %v", got.Version, got.Etcd.ExtraConfig)
	}
}

// TestDrillUsesBootstrapJob verifies that a drill which rehearses the cluster's recovery also tries the settings of its Job.
func TestDrillUsesBootstrapJob(t *testing.T) {
	source, job := defaultInputs().Cluster, &v1alpha1.JobTemplate{PriorityClassName: "restores"}
	source.Spec.StoreName, source.Spec.Bootstrap = "main", &v1alpha1.Bootstrap{Restore: &v1alpha1.BackupSelector{}, Job: job}
	s := &v1alpha1.EtcdBackupSchedule{Spec: v1alpha1.EtcdBackupScheduleSpec{Drill: &v1alpha1.BackupDrill{}}}
	if got := resource.DrillCluster(s, source, "drill", "backup", "system/a").Spec.Bootstrap.Job; !reflect.DeepEqual(got, job) {
		t.Errorf("the drill has spec.bootstrap.job %+v, want %+v", got, job)
	}
}

// TestDrillServesNoPlaintext verifies that a drill does not expose its copy of the data, whatever its source allows.
func TestDrillServesNoPlaintext(t *testing.T) {
	s := &v1alpha1.EtcdBackupSchedule{Spec: v1alpha1.EtcdBackupScheduleSpec{Drill: &v1alpha1.BackupDrill{}}}
	for _, policy := range []v1alpha1.PlaintextPolicy{v1alpha1.PlaintextWithPassword, v1alpha1.PlaintextAnonymous} {
		source := defaultInputs().Cluster
		source.Spec.TLS.Plaintext = policy
		if got := resource.DrillCluster(s, source, "drill", "backup", "system/a").Spec.TLS.Plaintext; got != "" {
			t.Errorf("the drill of a cluster with %s has spec.tls.plaintext %s", policy, got)
		}
	}
}

// TestDrillMayRunBesideMembers verifies that only anti-affinity to the members becomes a preference. With a member on
// every node, the drill could not be scheduled otherwise.
func TestDrillMayRunBesideMembers(t *testing.T) {
	source := defaultInputs().Cluster
	newTerm := func(key, value string) corev1.PodAffinityTerm {
		return corev1.PodAffinityTerm{TopologyKey: corev1.LabelHostname, LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{key: value}}}
	}
	userLabelTerm, clusterLabelTerm, unrelatedTerm := newTerm("app", "db"), newTerm(v1alpha1.LabelCluster, source.Name), newTerm("app", "untrusted")
	source.Spec.PodTemplate.Metadata.Labels = map[string]string{"app": "db"}
	source.Spec.PodTemplate.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{userLabelTerm, unrelatedTerm, clusterLabelTerm},
	}}
	before := source.DeepCopy()
	s := &v1alpha1.EtcdBackupSchedule{Spec: v1alpha1.EtcdBackupScheduleSpec{Drill: &v1alpha1.BackupDrill{}}}

	got := resource.DrillCluster(s, source, "drill", "backup", "system/a").Spec.PodTemplate.Affinity.PodAntiAffinity

	want := &corev1.PodAntiAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{unrelatedTerm},
		PreferredDuringSchedulingIgnoredDuringExecution: []corev1.WeightedPodAffinityTerm{
			{Weight: 100, PodAffinityTerm: userLabelTerm}, {Weight: 100, PodAffinityTerm: clusterLabelTerm},
		},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("the drill avoids\n%v\nwant\n%v", got, want)
	}
	if !reflect.DeepEqual(source, before) {
		t.Error("the cluster that is backed up was changed")
	}
}
