package source

import (
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdsettings"
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/plugin/exit"
)

// ClusterOptions are the flags that go with --into.
type ClusterOptions struct {
	Name     string
	Metadata v1alpha1.Metadata
	// UserID is zero for the default.
	UserID int64
}

// BuildCluster returns an EtcdCluster that resembles the StatefulSet. It needs a connection.
func (s *StatefulSet) BuildCluster(ctx context.Context, o ClusterOptions) (*v1alpha1.EtcdCluster, error) {
	version, _ := etcd.ParseVersion(s.etcd.Version)
	lines := version.ReaderLines() // The first is the source's own line, if that is supported.
	if len(lines) == 0 {
		return nil, exit.Errorf(exit.Stalled, "%s runs etcd %s, but Quorate supports only %s. Upgrade it first, one minor version at a time, or upgrade Quorate",
			s.etcd.Name, s.etcd.Version, strings.Join(etcd.SupportedLines(), ", "))
	}

	storage := v1alpha1.Storage{Size: resource.MustParse("8Gi")}
	if i := slices.IndexFunc(s.pod.Spec.Volumes, func(v corev1.Volume) bool { return v.PersistentVolumeClaim != nil }); i >= 0 {
		pvc := &corev1.PersistentVolumeClaim{}
		if err := s.sess.Get(ctx, client.ObjectKey{Namespace: s.pod.Namespace, Name: s.pod.Spec.Volumes[i].PersistentVolumeClaim.ClaimName}, pvc); err != nil {
			return nil, err
		}
		storage.Size, storage.StorageClassName = pvc.Spec.Resources.Requests[corev1.ResourceStorage], pvc.Spec.StorageClassName
	}
	// The backend quota is slightly less than half of the volume, and the database should fill at most half of the quota.
	if minSize := roundUpToGiB(4*s.etcd.SizeBytes + 1<<29); storage.Size.Cmp(minSize) < 0 {
		storage.Size = minSize
	}

	c := &v1alpha1.EtcdCluster{
		Namespace: s.object.Namespace, Name: o.Name,
		Spec: v1alpha1.EtcdClusterSpec{
			Replicas: min(9, replicasOf(s.object)|1), // Round up to an odd size: an even size adds no fault tolerance.
			Version:  lines[0], Storage: storage, PodTemplate: podSettings(s.object.Spec.Template.Spec, s.pod.Spec), CommonMetadata: o.Metadata,
		},
	}
	podsettings.AddMetadata(c, o.Metadata)
	if o.UserID != 0 {
		c.Spec.PodTemplate.SecurityContext = &corev1.PodSecurityContext{RunAsUser: &o.UserID}
	}
	if 2*s.etcd.SizeBytes > etcdsettings.AdvisedQuotaBytes { // The default quota does not grow that far.
		c.Spec.Etcd.QuotaBackend = new(roundUpToGiB(min(2*s.etcd.SizeBytes, maxQuotaBytes)))
	}
	return c, nil
}
