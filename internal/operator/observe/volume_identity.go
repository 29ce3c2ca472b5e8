package observe

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// observeVolumeIdentities sets PVC.Volume for the members whose agents can compare it with a record. Without the permission to
// read PersistentVolumes, the identity is only the name.
func (o *Observer) observeVolumeIdentities(ctx context.Context, res *Result) error {
	for _, m := range res.Observation.Members {
		pvc := res.PVCs[m.Name]
		if pvc == nil || pvc.Spec.VolumeName == "" || !m.HasProvenance() {
			continue
		}

		volume, err := o.getCachedVolume(ctx, pvc)
		if err != nil {
			return err
		}
		m.PVC.Volume = memberapi.VolumeIdentity{Name: pvc.Spec.VolumeName, Handle: findVolumeHandle(volume.Spec.PersistentVolumeSource)}
	}
	return nil
}

// findVolumeHandle returns the location of the storage behind a PersistentVolume, or "" for a kind of volume without a known one.
func findVolumeHandle(source corev1.PersistentVolumeSource) string {
	switch {
	case source.CSI != nil:
		return memberapi.CSIHandlePrefix + source.CSI.Driver + "/" + source.CSI.VolumeHandle
	case source.Local != nil:
		return source.Local.Path
	case source.HostPath != nil:
		return source.HostPath.Path
	case source.NFS != nil:
		return source.NFS.Server + ":" + source.NFS.Path
	default:
		return ""
	}
}
