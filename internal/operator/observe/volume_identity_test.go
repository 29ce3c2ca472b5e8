package observe

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

type (
	volumeSource = corev1.PersistentVolumeSource
	identity     = memberapi.VolumeIdentity
)

func identityOn(node string, source volumeSource) identity {
	return identifyVolume("pv", corev1.PersistentVolumeSpec{PersistentVolumeSource: source}, node)
}

func identityOf(source volumeSource) identity { return identityOn("a", source) }

func csiVolume(driver, id string) identity {
	return identityOf(volumeSource{CSI: &corev1.CSIPersistentVolumeSource{Driver: driver, VolumeHandle: id}})
}

func ebsVolume(id string) identity {
	return identityOf(volumeSource{AWSElasticBlockStore: &corev1.AWSElasticBlockStoreVolumeSource{VolumeID: id}})
}

func gceVolume(zone, name string) identity {
	volume := newPV(labelTerm(keyIn(corev1.LabelTopologyZone, zone)))
	volume.Spec.GCEPersistentDisk = &corev1.GCEPersistentDiskVolumeSource{PDName: name}
	return identifyVolume("pv", volume.Spec, "a")
}

func localVolume(node, path string) identity {
	return identityOn(node, volumeSource{Local: &corev1.LocalVolumeSource{Path: path}})
}

func iscsiVolume(portal string, lun int32) identity {
	return identityOf(volumeSource{ISCSI: &corev1.ISCSIPersistentVolumeSource{TargetPortal: portal, IQN: "iqn.2026-01.example:etcd", Lun: lun}})
}

func flexVolume(id string) identity {
	return identityOf(volumeSource{FlexVolume: &corev1.FlexPersistentVolumeSource{Driver: "example/flex", Options: map[string]string{"id": id}}})
}

// earlierRecord is what an operator of an earlier release has recorded.
func earlierRecord(handle string) identity { return identity{Name: "pv", Handle: handle} }

// TestVolumeIdentity verifies which PersistentVolumes count as a copy of the one that a volume has recorded.
func TestVolumeIdentity(t *testing.T) {
	const gce, azureURI = "pd.csi.storage.gke.io", "/subscriptions/s/resourceGroups/MC_prod/providers/Microsoft.Compute/disks/d"
	azure := identityOf(volumeSource{AzureDisk: &corev1.AzureDiskVolumeSource{DataDiskURI: azureURI}})
	nfs := identityOf(volumeSource{NFS: &corev1.NFSVolumeSource{Server: "nas", Path: "/demo-0"}})

	for name, tc := range map[string]struct {
		recorded, current                identity
		isRenamed, isProvisioned, isCopy bool
	}{
		"a CSI volume under a new name":       {recorded: csiVolume("d", "1"), current: csiVolume("d", "1"), isRenamed: true},
		"another CSI volume under the name":   {recorded: csiVolume("d", "1"), current: csiVolume("d", "2"), isCopy: true},
		"another EBS volume under the name":   {recorded: ebsVolume("aws://z/vol-1"), current: ebsVolume("aws://z/vol-2"), isCopy: true},
		"an EBS volume under CSI":             {recorded: ebsVolume("aws://z/vol-1"), current: csiVolume("ebs.csi.aws.com", "vol-1"), isRenamed: true},
		"a GCE disk under CSI":                {recorded: gceVolume("z", "d"), current: csiVolume(gce, "projects/p/zones/z/disks/d"), isRenamed: true},
		"a GCE disk of that name elsewhere":   {recorded: gceVolume("z", "d"), current: gceVolume("y", "d"), isCopy: true},
		"an Azure disk under CSI":             {recorded: azure, current: csiVolume("disk.csi.azure.com", strings.ToLower(azureURI)), isRenamed: true},
		"a LUN through another portal":        {recorded: iscsiVolume("a", 1), current: iscsiVolume("b", 1), isRenamed: true},
		"another LUN":                         {recorded: iscsiVolume("a", 1), current: iscsiVolume("a", 2), isCopy: true},
		"a rare kind under a new name":        {recorded: flexVolume("1"), current: flexVolume("1"), isRenamed: true},
		"another volume of a rare kind":       {recorded: flexVolume("1"), current: flexVolume("2"), isCopy: true},
		"an export under a new name":          {recorded: nfs, current: nfs, isRenamed: true},
		"an export that is provisioned again": {recorded: nfs, current: nfs, isRenamed: true, isProvisioned: true, isCopy: true},
		"a directory under a new name":        {recorded: localVolume("a", "/d"), current: localVolume("a", "/d"), isRenamed: true},
		"a directory, provisioned again": {
			recorded: localVolume("a", "/d"), current: localVolume("a", "/d"), isRenamed: true, isProvisioned: true, isCopy: true,
		},
		"that directory on another node":      {recorded: localVolume("a", "/d"), current: localVolume("b", "/d"), isRenamed: true, isCopy: true},
		"a node with a new name":              {recorded: localVolume("a", "/d"), current: localVolume("b", "/d")},
		"another directory":                   {recorded: localVolume("a", "/d"), current: localVolume("a", "/e"), isCopy: true},
		"no permission to read the volume":    {recorded: csiVolume("d", "1"), current: identityOf(volumeSource{})},
		"no permission, and another name":     {recorded: csiVolume("d", "1"), current: identityOf(volumeSource{}), isRenamed: true, isCopy: true},
		"an earlier release's in-tree volume": {recorded: earlierRecord(""), current: ebsVolume("vol-1")},
		"an earlier release's directory":      {recorded: earlierRecord("/d"), current: localVolume("a", "/d"), isProvisioned: true},
		"an earlier release's, on any node":   {recorded: earlierRecord("/d"), current: localVolume("a", "/d"), isRenamed: true, isCopy: true},
		"an earlier release's export":         {recorded: earlierRecord("nas:/demo-0"), current: nfs, isProvisioned: true},
		"an earlier release's CSI volume":     {recorded: earlierRecord("csi:d/1"), current: csiVolume("d", "1"), isRenamed: true},
	} {
		provenance := &memberapi.Provenance{Identity: tc.recorded}
		volume := memberapi.Volume{Contents: memberapi.ContentsData, Authorization: &memberapi.Authorization{ClusterID: 1, Formed: true}, Provenance: provenance}
		pvc := &state.PVC{Volume: tc.current, IsProvisioned: tc.isProvisioned}
		if tc.isRenamed {
			pvc.Volume.Name = "other"
		}

		if got := (state.Member{PVC: pvc, Agent: &memberapi.Report{Volume: volume}}).IsCopy(); got != tc.isCopy {
			t.Errorf("%s: %q counts as a copy of %q: %t", name, tc.current, tc.recorded, got)
		}
	}
}

// TestDirectoryIsRecordedAsItsPath verifies that an operator of an earlier release finds the handle that it expects.
func TestDirectoryIsRecordedAsItsPath(t *testing.T) {
	if got := localVolume("a", "/d").Handle; got != "/d" {
		t.Errorf("the volume records the handle %q", got)
	}
}

// TestHibernationOfAnotherObject verifies that a declaration does not survive the restore of a namespace together with the status.
func TestHibernationOfAnotherObject(t *testing.T) {
	c := &v1alpha1.EtcdCluster{UID: "11111111-0000", Generation: 2}
	c.Status.Hibernation = &v1alpha1.HibernationStatus{ID: newHibernationID(c), Revision: 20}
	if h := readHibernation(c); h.ID != "11111111-2" {
		t.Errorf("the cluster's own hibernation is %+v", h)
	}

	c.UID = "22222222-0000"
	if h := readHibernation(c); h.ID != "" || h.Revision != 20 {
		t.Errorf("the restored hibernation is %+v", h)
	}
}
