package observe

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// observeVolumeIdentities sets PVC.Volume, and what else tells a copy. The identity is only the name unless the member's agent has a
// record to compare it with, and the operator may read PersistentVolumes.
func (o *Observer) observeVolumeIdentities(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result) error {
	for _, m := range res.Observation.Members {
		pvc := res.PVCs[m.Name]
		if pvc == nil || pvc.Spec.VolumeName == "" {
			continue
		}

		m.PVC.Volume.Name, m.PVC.IsProvisioned = pvc.Spec.VolumeName, strings.HasSuffix(pvc.Spec.VolumeName, "-"+string(pvc.UID))
		if !m.HasProvenance() {
			continue
		}

		volume, err := o.getCachedVolume(ctx, pvc)
		if err != nil {
			return err
		}
		m.PVC.Volume, m.PVC.Migrated = identifyVolume(pvc.Spec.VolumeName, volume.Spec, m.Node), findMigratedVolume(c, m)
	}
	return nil
}

// findMigratedVolume returns the volume that the status has accepted for the member, or zero.
func findMigratedVolume(c *v1alpha1.EtcdCluster, m state.Member) memberapi.VolumeIdentity {
	for _, v := range c.Status.Record.MigratedVolumes {
		if v.Member == string(m.Name) && parseMemberID(v.MemberID) == state.AuthorizedMemberID(m) {
			return memberapi.VolumeIdentity{Name: v.Volume, Handle: v.Handle, Node: v.Node}
		}
	}
	return memberapi.VolumeIdentity{}
}

// identifyVolume returns the identity of a PersistentVolume that a pod on this node uses.
func identifyVolume(name string, volume corev1.PersistentVolumeSpec, node string) memberapi.VolumeIdentity {
	identity := memberapi.VolumeIdentity{Name: name, Handle: findVolumeHandle(volume)}
	if volume.Local != nil || volume.HostPath != nil {
		identity.Node = node
	}
	return identity
}

// findVolumeHandle returns the location of the storage behind a PersistentVolume. It leaves out how the storage is reached, because
// a new PersistentVolume for it may have other servers, Secrets or options.
func findVolumeHandle(volume corev1.PersistentVolumeSpec) string {
	switch source := volume.PersistentVolumeSource; {
	case source == corev1.PersistentVolumeSource{}:
		return ""
	case source.CSI != nil:
		return csiHandle(source.CSI.Driver, source.CSI.VolumeHandle)
	case source.Local != nil:
		return source.Local.Path
	case source.HostPath != nil:
		return source.HostPath.Path
	case source.NFS != nil:
		return source.NFS.Server + ":" + source.NFS.Path
	case source.ISCSI != nil:
		return fmt.Sprintf("iscsi:%s/%d", source.ISCSI.IQN, source.ISCSI.Lun)
	case source.FC != nil && source.FC.Lun != nil:
		return fmt.Sprintf("fc:%s/%d", strings.Join(slices.Sorted(slices.Values(source.FC.TargetWWNs)), ","), *source.FC.Lun)
	case source.FC != nil:
		return "fc:" + strings.Join(slices.Sorted(slices.Values(source.FC.WWIDs)), ",")
	default:
		return findDeprecatedHandle(volume)
	}
}

// findDeprecatedHandle is findVolumeHandle for the in-tree volumes that CSI drivers have replaced. The handles are those of
// k8s.io/csi-translation-lib.
func findDeprecatedHandle(volume corev1.PersistentVolumeSpec) string {
	switch source := volume.PersistentVolumeSource; {
	case source.AWSElasticBlockStore != nil: // The ID may be a URL, such as aws://us-east-1a/vol-1.
		return csiHandle("ebs.csi.aws.com", path.Base(source.AWSElasticBlockStore.VolumeID))
	case source.GCEPersistentDisk != nil:
		return csiHandle("pd.csi.storage.gke.io", path.Join("projects", state.UnknownSegment, findGCELocation(volume), "disks", source.GCEPersistentDisk.PDName))
	case source.AzureDisk != nil:
		return csiHandle("disk.csi.azure.com", source.AzureDisk.DataDiskURI)
	case source.Cinder != nil:
		return csiHandle("cinder.csi.openstack.org", source.Cinder.VolumeID)
	case source.PortworxVolume != nil:
		return csiHandle("pxd.portworx.com", source.PortworxVolume.VolumeID)
	case source.VsphereVolume != nil:
		return csiHandle("csi.vsphere.vmware.com", source.VsphereVolume.VolumePath)
	case source.AzureFile != nil: // The Secret names the storage account.
		return "azureFile:" + source.AzureFile.SecretName + "/" + source.AzureFile.ShareName
	default: // The fields of a source cannot change.
		fields, _ := json.Marshal(source)
		return fmt.Sprintf("sha256:%x", sha256.Sum256(fields))
	}
}

func csiHandle(driver, id string) string { return state.CSIHandlePrefix + driver + "/" + id }

// findGCELocation returns "zones/ZONE" for a disk in one zone. A disk's name is unique only there.
func findGCELocation(volume corev1.PersistentVolumeSpec) string {
	var zones []string
	if affinity := volume.NodeAffinity; affinity != nil && affinity.Required != nil {
		for _, term := range affinity.Required.NodeSelectorTerms {
			for _, r := range term.MatchExpressions {
				if r.Operator == corev1.NodeSelectorOpIn && strings.HasSuffix(r.Key, "/zone") {
					zones = append(zones, r.Values...)
				}
			}
		}
	}

	if zones = slices.Compact(zones); len(zones) != 1 {
		return state.UnknownSegment + "/" + state.UnknownSegment
	}
	return "zones/" + zones[0]
}
