package resource

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/lib/pki"
)

// BackupSource is how a Job reads the etcd of a backup.
type BackupSource struct {
	// Version is the etcd release that verifies the backup by restoring it.
	Version string

	args      []string
	podLabels map[string]string
	// credentials is mounted at mountEtcd.
	credentials corev1.Volume
}

// SourceOf returns the source of a backup. c is its EtcdCluster, or nil for an external etcd.
func SourceOf(b *v1alpha1.EtcdBackup, c *v1alpha1.EtcdCluster) BackupSource {
	if b.Spec.External != nil {
		return externalSource(b)
	}
	return clusterSource(c)
}

// clusterSource has the operator's etcd client certificate, but not its certificate for the agents.
func clusterSource(c *v1alpha1.EtcdCluster) BackupSource {
	var endpoints []string
	for _, m := range c.Status.Members {
		endpoints = append(endpoints, names.ClientURL(c, etcd.PodName(m.Name)))
	}
	s := BackupSource{
		Version: verifyingVersion(c), podLabels: map[string]string{v1alpha1.LabelConnectsTo: c.Name},
		args: []string{"--cluster-uid=" + string(c.UID), "--endpoints=" + strings.Join(endpoints, ",")},
	}
	if id := c.Status.ClusterID; id != "" { // A retry must not save the data of a cluster that was restored in the meantime.
		s.args = append(s.args, "--cluster-id="+id)
	}
	s.args = append(s.args, timelineArgs(c)...)
	s.args = append(s.args, "--etcd-tls="+mountEtcd)
	s.credentials = backuppod.SecretVolume(volumeEtcd, pki.OperatorTLS.SecretName(c.Name), "client.crt", "client.key", "client-ca.crt")
	return s
}

// timelineArgs returns the flag with the record of the cluster's timeline, if that is known.
func timelineArgs(c *v1alpha1.EtcdCluster) []string {
	if record, ok := CurrentTimeline(c); ok {
		return []string{"--timeline=" + string(mustMarshal(record))}
	}
	return nil
}

func externalSource(b *v1alpha1.EtcdBackup) BackupSource {
	e := b.Spec.External
	s := BackupSource{
		args:        []string{"--external=" + mountEtcd, "--endpoints=" + strings.Join(e.Endpoints, ",")},
		credentials: backuppod.SecretVolume(volumeEtcd, e.SecretName),
	}
	if b.Spec.Verification == v1alpha1.VerificationRestore {
		s.Version, s.args = readerRelease(e.VerifyWith+".0"), append(s.args, "--verify-with="+e.VerifyWith)
	}
	return s
}

// mountCredentials mounts the credentials in a container, and returns the volume for the pod.
func (s BackupSource) mountCredentials(c *corev1.Container) []corev1.Volume {
	return mountReadOnly(c, mountEtcd, s.credentials)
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
	pod := backuppod.Settings(v1alpha1.PodTemplate{}, store, s.Spec.Template.Job)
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
