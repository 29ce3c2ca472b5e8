package importer

import (
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdsettings"
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/plugin/exit"
)

// maxQuotaBytes is the maximum of spec.etcd.quotaBackend.
const maxQuotaBytes = 128 << 30

// buildCluster returns the EtcdCluster for --into, which resembles the StatefulSet.
func (m *move) buildCluster(ctx context.Context) (*v1alpha1.EtcdCluster, error) {
	w, o := m.workload, m.options
	version, _ := etcd.ParseVersion(m.old.version)
	lines := version.ReaderLines() // The first is the source's own line, if that is supported.
	if len(lines) == 0 {
		return nil, exit.Errorf(exit.Stalled, "%s runs etcd %s, but Quorate supports only %s. Upgrade it first, one minor version at a time, or upgrade Quorate",
			m.old.name, m.old.version, strings.Join(etcd.SupportedLines(), ", "))
	}
	storage := v1alpha1.Storage{Size: resource.MustParse("8Gi")}
	if i := slices.IndexFunc(w.pod.Spec.Volumes, func(v corev1.Volume) bool { return v.PersistentVolumeClaim != nil }); i >= 0 {
		pvc := &corev1.PersistentVolumeClaim{}
		if err := w.sess.Get(ctx, client.ObjectKey{Namespace: w.pod.Namespace, Name: w.pod.Spec.Volumes[i].PersistentVolumeClaim.ClaimName}, pvc); err != nil {
			return nil, err
		}
		storage.Size, storage.StorageClassName = pvc.Spec.Resources.Requests[corev1.ResourceStorage], pvc.Spec.StorageClassName
	}
	// The backend quota is slightly less than half of the volume, and the database should fill at most half of the quota.
	if minSize := roundUpToGiB(4*m.old.dbSizeBytes + 1<<29); storage.Size.Cmp(minSize) < 0 {
		storage.Size = minSize
	}
	c := &v1alpha1.EtcdCluster{
		ObjectMeta: metav1.ObjectMeta{Namespace: w.set.Namespace, Name: o.into},
		Spec: v1alpha1.EtcdClusterSpec{
			Replicas: min(9, ptr.Deref(w.set.Spec.Replicas, 1)|1), // Round up to an odd size: an even size adds no fault tolerance.
			Version:  lines[0], Storage: storage, PodTemplate: podSettings(w.set.Spec.Template.Spec, w.pod.Spec), CommonMetadata: o.metadata,
		},
	}
	podsettings.AddMetadata(c, o.metadata)
	if o.userID != 0 {
		c.Spec.PodTemplate.SecurityContext = &corev1.PodSecurityContext{RunAsUser: &o.userID}
	}
	if 2*m.old.dbSizeBytes > etcdsettings.AdvisedQuotaBytes { // The default quota does not grow that far.
		c.Spec.Etcd.QuotaBackend = new(roundUpToGiB(min(2*m.old.dbSizeBytes, maxQuotaBytes)))
	}
	return c, nil
}

// roundUpToGiB rounds a number of bytes up to a multiple of 1 GiB, and to at least 1 GiB.
func roundUpToGiB(n int64) resource.Quantity {
	const gibibyte = 1 << 30
	return *resource.NewQuantity(max(1, (n+gibibyte-1)/gibibyte)*gibibyte, resource.BinarySI)
}
