package resource

import (
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/lib/timeline"
)

// VerifyingVersion returns the etcd release that verifies a backup by restoring it. c is its EtcdCluster, or nil for an external etcd.
func VerifyingVersion(b *v1alpha1.EtcdBackup, c *v1alpha1.EtcdCluster) string {
	switch {
	case b.Spec.External == nil:
		return verifyingVersion(c)
	case b.Spec.Verification == v1alpha1.VerificationRestore:
		return readerRelease(b.Spec.External.VerifyWith + ".0")
	}
	return ""
}

// setSource makes a request read the etcd of a backup. c is its EtcdCluster, or nil for an external etcd.
func setSource(r *backupformat.Request, b *v1alpha1.EtcdBackup, c *v1alpha1.EtcdCluster) {
	r.Cluster = backupformat.Cluster{Namespace: b.Namespace, Name: b.Spec.SourceName()}
	if e := b.Spec.External; e != nil {
		if r.Source = (backupformat.Source{Endpoints: e.Endpoints, SecretName: e.SecretName}); b.Spec.Verification == v1alpha1.VerificationRestore {
			r.Source.VerifyWith = e.VerifyWith
		}
		return
	}
	// With the ID, a retry does not save the data of a cluster that was restored in the meantime.
	r.Cluster.UID, r.Cluster.ID, r.Timeline = string(c.UID), c.Status.ClusterID, timelineOrZero(c)
	r.Predecessor = backuppod.PredecessorOf(c)
	for _, m := range c.Status.Members {
		r.Source.Endpoints = append(r.Source.Endpoints, names.ClientURL(c, etcd.PodName(m.Name)))
	}
}

// timelineOrZero returns the record of the cluster's timeline, if that is known. c may be nil.
func timelineOrZero(c *v1alpha1.EtcdCluster) timeline.Record {
	if c != nil {
		if record, ok := CurrentTimeline(c); ok {
			return record
		}
	}
	return timeline.Record{}
}

// RetainsData reports whether retention deletes only the EtcdBackup. A failed backup of an external etcd may be complete
// in the store, and be the one from which this control plane was restored. The store check removes incomplete data.
func RetainsData(b *v1alpha1.EtcdBackup) bool {
	failed := meta.IsStatusConditionTrue(b.Status.Conditions, v1alpha1.ConditionFailed)
	return b.Spec.WhenExpired != v1alpha1.ExpiryDelete || failed && b.Spec.External != nil
}

// DrillSource returns the cluster whose settings a drill of the backup copies. That is c, unless the schedule backs up
// an external etcd. The members then get the pod settings of the schedule's Jobs, which grant no identity.
func DrillSource(s *v1alpha1.EtcdBackupSchedule, c *v1alpha1.EtcdCluster, store v1alpha1.EtcdBackupStoreSpec, b *v1alpha1.EtcdBackup) *v1alpha1.EtcdCluster {
	if s.Spec.External == nil {
		return c
	}
	pod := backuppod.Settings{Job: s.Spec.Template.Job}.Pod(store)
	return &v1alpha1.EtcdCluster{Spec: v1alpha1.EtcdClusterSpec{
		Version: readerRelease(b.Status.EtcdVersion), Storage: v1alpha1.Storage{Size: resource.MustParse("8Gi")}, PodTemplate: pod,
	}}
}

// readerRelease returns the oldest release with a member image that reads the data of version, or version if there is none.
func readerRelease(version string) string {
	v, _ := etcd.ParseVersion(version)
	for _, line := range v.ReaderLines() {
		if release, ok := etcd.DefaultRelease(line); ok {
			return release.String()
		}
	}
	return version
}
