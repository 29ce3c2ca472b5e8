package resource

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/lib/podsettings"
)

// AnnotationDrillBackup on the cluster of a drill names the EtcdBackup that was the newest when the drill began.
const AnnotationDrillBackup = v1alpha1.GroupName + "/drill-backup"

// AnnotationDrillBootstrap on the cluster of a drill is DrillBootstrapHash at that time, unless that was empty.
const AnnotationDrillBootstrap = v1alpha1.GroupName + "/drill-bootstrap"

// AnnotationDrillRequest on the cluster of a drill is the request that the drill answers, if any.
const AnnotationDrillRequest = v1alpha1.GroupName + "/drill-request"

// DrillScheduleName returns the name of the schedule whose drill created the cluster, or "" for any other cluster. Any
// user can set the label, so the controller reference must match it.
func DrillScheduleName(c *v1alpha1.EtcdCluster) string {
	owner := metav1.GetControllerOf(c)
	name := c.Labels[v1alpha1.LabelDrill]
	if owner == nil || owner.APIVersion != v1alpha1.GroupVersion.String() || owner.Kind != v1alpha1.KindEtcdBackupSchedule || owner.Name != name {
		return ""
	}
	return name
}

// IsDrillClusterOf reports whether a drill of this schedule, identified by UID, created the cluster. The operator may
// delete only such clusters.
func IsDrillClusterOf(s *v1alpha1.EtcdBackupSchedule, c *v1alpha1.EtcdCluster) bool {
	return DrillScheduleName(c) == s.Name && metav1.IsControlledBy(c, s)
}

// DrillCluster builds the temporary cluster of a drill. It copies the settings of the source cluster that affect
// whether a restore succeeds: etcd version, quota and scheduling. The cluster and its volumes are garbage-collected
// with the schedule.
func DrillCluster(s *v1alpha1.EtcdBackupSchedule, source *v1alpha1.EtcdCluster, name, backup, operator string) *v1alpha1.EtcdCluster {
	c := &v1alpha1.EtcdCluster{}
	c.Namespace, c.Name = s.Namespace, name
	c.Labels = map[string]string{v1alpha1.LabelDrill: s.Name}
	c.Annotations = map[string]string{v1alpha1.AnnotationOperator: operator, AnnotationDrillBackup: backup}
	// The drill must not delay the deletion of the schedule.
	owner := metav1.NewControllerRef(s, v1alpha1.GroupVersion.WithKind(v1alpha1.KindEtcdBackupSchedule))
	owner.BlockOwnerDeletion = new(false)
	c.OwnerReferences = []metav1.OwnerReference{*owner}

	sourceSpec := WithVersion(source, verifyingVersion(source)).DeepCopy().Spec
	podsettings.AddMetadata(c, sourceSpec.CommonMetadata)
	c.Spec.CommonMetadata, c.Spec.Jobs = sourceSpec.CommonMetadata, sourceSpec.Jobs
	c.Spec.Replicas = max(s.Spec.Drill.Replicas, 1)
	c.Spec.Version = sourceSpec.Version
	c.Spec.Etcd, c.Spec.PodTemplate = sourceSpec.Etcd, sourceSpec.PodTemplate
	c.Spec.TLS.MinVersion = sourceSpec.TLS.MinVersion // Plaintext stays Never, because no application needs this copy of the data.
	if sourceSpec.TLS.SecretRefs == nil {             // Otherwise the suites may not match the keys that Quorate creates for the drill.
		c.Spec.TLS.CipherSuites = sourceSpec.TLS.CipherSuites
	}
	c.Spec.NetworkPolicy = sourceSpec.NetworkPolicy
	c.Spec.Maintenance.Compaction.Policy = v1alpha1.CompactNever
	c.Spec.Etcd.AutoCompaction = nil         // A compacted revision cannot be compared.
	c.Spec.PodTemplate.Metadata.Labels = nil // A user's Service may select these labels.
	if a := c.Spec.PodTemplate.Affinity; a != nil && a.PodAntiAffinity != nil {
		relaxAntiAffinity(a.PodAntiAffinity, source)
	}
	c.Spec.Storage = v1alpha1.Storage{
		Size: sourceSpec.Storage.Size, StorageClassName: sourceSpec.Storage.StorageClassName, WhenDeleted: v1alpha1.RetentionDelete,
	}
	override := s.Spec.Drill.Storage
	if override.Size != nil {
		c.Spec.Storage.Size = override.Size.DeepCopy()
		if quota := c.Spec.Etcd.QuotaBackend; quota != nil && quota.Value()+quotaReserveBytes > override.Size.Value() {
			c.Spec.Etcd.QuotaBackend = nil // The API server would reject a quota that does not fit the volume.
			if fitting := override.Size.Value() - quotaReserveBytes; fitting > maxDefaultQuotaBytes {
				c.Spec.Etcd.QuotaBackend = resource.NewQuantity(fitting, resource.BinarySI)
			}
		}
	}
	if override.StorageClassName != nil {
		c.Spec.Storage.StorageClassName = new(*override.StorageClassName)
	}
	c.Spec.Bootstrap = drillBootstrap(s, source, backup)
	if hash := DrillBootstrapHash(s, source); hash != "" {
		c.Annotations[AnnotationDrillBootstrap] = hash
	}
	return c
}

// drillBootstrap returns the bootstrap of the source cluster, so that the drill rehearses the real recovery. If it cannot, it names the
// EtcdBackup, whose checksum protects it even if it is older than the store's keys.
func drillBootstrap(s *v1alpha1.EtcdBackupSchedule, source *v1alpha1.EtcdCluster, backup string) *v1alpha1.Bootstrap {
	if !rehearsesRecovery(s, source) {
		return &v1alpha1.Bootstrap{Restore: &v1alpha1.BackupSelector{BackupName: backup, AllowUnprotected: true}, Copy: true}
	}
	restore := source.Spec.Bootstrap.Restore.DeepCopy()
	restore.StoreName, restore.ClusterName = storeref.OfRecovery(source), cmp.Or(restore.ClusterName, source.Name)
	return &v1alpha1.Bootstrap{Restore: restore, Job: source.Spec.Bootstrap.Job.DeepCopy(), Copy: true}
}

// rehearsesRecovery reports whether the bootstrap of a cluster, which may be nil, asks for its own newest backup in the schedule's store.
// After a failover it still names other data. The check of the recovery reports that, and a drill would have nothing to compare with.
func rehearsesRecovery(s *v1alpha1.EtcdBackupSchedule, c *v1alpha1.EtcdCluster) bool {
	if !ChecksRecovery(s, c) {
		return false
	}
	selection := backuppod.SelectForBootstrap(c)
	return !selection.HasMoment() && selection.Namespace == c.Namespace && selection.Cluster == c.Name
}

// DrillBootstrapHash identifies the settings that a drill takes from spec.bootstrap of a cluster, which may be nil. It is empty if it takes none.
func DrillBootstrapHash(s *v1alpha1.EtcdBackupSchedule, c *v1alpha1.EtcdCluster) string {
	if !rehearsesRecovery(s, c) {
		return ""
	}
	return Scope(drillBootstrap(s, c, ""))
}

// ChecksRecovery reports whether the cluster would select a backup in the schedule's store after a disaster. c may be nil.
func ChecksRecovery(s *v1alpha1.EtcdBackupSchedule, c *v1alpha1.EtcdCluster) bool {
	name := storeref.OfRecovery(c)
	return name != "" && name == storeref.Name(s.Spec.StoreName, c) && !backuppod.SelectForBootstrap(c).IsNamed()
}

// relaxAntiAffinity turns required anti-affinity terms that match the source cluster's members into preferred terms.
// Otherwise the drill's pods could not be scheduled if every node runs a member.
func relaxAntiAffinity(a *corev1.PodAntiAffinity, source *v1alpha1.EtcdCluster) {
	memberLabels := memberPodLabels(source)
	var required []corev1.PodAffinityTerm
	for _, term := range a.RequiredDuringSchedulingIgnoredDuringExecution {
		if selector, err := metav1.LabelSelectorAsSelector(term.LabelSelector); err != nil || !selector.Matches(memberLabels) {
			required = append(required, term)
			continue
		}
		a.PreferredDuringSchedulingIgnoredDuringExecution = append(a.PreferredDuringSchedulingIgnoredDuringExecution,
			corev1.WeightedPodAffinityTerm{Weight: 100, PodAffinityTerm: term})
	}
	a.RequiredDuringSchedulingIgnoredDuringExecution = required
}
