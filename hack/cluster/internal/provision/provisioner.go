package provision

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/sig-storage-lib-external-provisioner/v13/controller"

	"github.com/quorate/quorate/hack/cluster/internal/storage"
)

// Name is the provisioner's name in a StorageClass.
const Name = "cluster.quorate.dev/local"

// provisioner creates volumes below root, which has one directory per node.
type provisioner struct {
	root    string
	backend Backend
}

// Backend creates and deletes the storage behind volumes. Both functions must be idempotent.
type Backend struct {
	create func(v storage.Volume, ctx context.Context, bytes int64) error
	delete func(v storage.Volume, ctx context.Context) error
	// resizable is true if volumes can grow.
	resizable bool
}

var (
	// LoopDevices gives each volume a filesystem of the requested size. It needs root.
	LoopDevices = Backend{create: storage.Volume.Create, delete: storage.Volume.Delete, resizable: true}
	// Directories gives each volume a plain directory, whose size is not enforced.
	Directories = Backend{
		create: func(v storage.Volume, _ context.Context, _ int64) error { return os.MkdirAll(v.Mountpoint(), 0o700) },
		delete: func(v storage.Volume, _ context.Context) error { return os.RemoveAll(v.Mountpoint()) },
	}
)

var errNoNode = errors.New("no node was selected: the StorageClass must have volumeBindingMode WaitForFirstConsumer")

// Provision creates a volume on the selected node. It is fast and idempotent.
func (p provisioner) Provision(ctx context.Context, o controller.ProvisionOptions) (*corev1.PersistentVolume, controller.ProvisioningState, error) {
	if o.SelectedNodeName == "" {
		return nil, controller.ProvisioningFinished, errNoNode
	}
	if err := validatePVC(o.PVC); err != nil {
		return nil, controller.ProvisioningFinished, err
	}
	dir := filepath.Join(p.root, o.SelectedNodeName)
	if _, err := os.Stat(dir); err != nil {
		err = fmt.Errorf("node %s is not one of this cluster's: %w", o.SelectedNodeName, err)
		return nil, controller.ProvisioningReschedule, err
	}
	request := o.PVC.Spec.Resources.Requests[corev1.ResourceStorage]
	v := storage.Volume{Dir: dir, Name: o.PVName}
	if err := p.backend.create(v, ctx, request.Value()); err != nil {
		return nil, controller.ProvisioningInBackground, err
	}
	return newPersistentVolume(o, v), controller.ProvisioningFinished, nil
}

// Delete removes the volume. It succeeds if the volume has already been removed together with its node.
func (p provisioner) Delete(ctx context.Context, pv *corev1.PersistentVolume) error {
	if pv.Spec.Local == nil {
		return &controller.IgnoredError{Reason: "it is not a local volume"}
	}
	dir, name := filepath.Split(pv.Spec.Local.Path)
	if filepath.Dir(filepath.Clean(dir)) != p.root {
		return &controller.IgnoredError{Reason: "its path is outside " + p.root}
	}
	return p.backend.delete(storage.Volume{Dir: filepath.Clean(dir), Name: name}, ctx)
}

func validatePVC(pvc *corev1.PersistentVolumeClaim) error {
	if m := pvc.Spec.VolumeMode; m != nil && *m == corev1.PersistentVolumeBlock {
		return errors.New("block volumes are not supported; use volumeMode Filesystem")
	}
	for _, m := range pvc.Spec.AccessModes {
		if m != corev1.ReadWriteOnce && m != corev1.ReadWriteOncePod {
			return fmt.Errorf("access mode %s is not supported: a volume lives on one node", m)
		}
	}
	return nil
}

// newPersistentVolume returns a PV of type local, because the kubelet does not apply fsGroup to hostPath volumes.
func newPersistentVolume(o controller.ProvisionOptions, v storage.Volume) *corev1.PersistentVolume {
	hostname := corev1.NodeSelectorRequirement{
		Key: corev1.LabelHostname, Operator: corev1.NodeSelectorOpIn, Values: []string{o.SelectedNodeName},
	}
	pv := &corev1.PersistentVolume{Name: o.PVName}
	pv.Spec = corev1.PersistentVolumeSpec{
		AccessModes:  o.PVC.Spec.AccessModes,
		MountOptions: o.StorageClass.MountOptions,
		VolumeMode:   o.PVC.Spec.VolumeMode,
		Capacity: corev1.ResourceList{
			corev1.ResourceStorage: o.PVC.Spec.Resources.Requests[corev1.ResourceStorage],
		},
		PersistentVolumeSource: corev1.PersistentVolumeSource{
			Local: &corev1.LocalVolumeSource{Path: v.Mountpoint()},
		},
		NodeAffinity: &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{
			NodeSelectorTerms: []corev1.NodeSelectorTerm{{MatchExpressions: []corev1.NodeSelectorRequirement{hostname}}},
		}},
	}
	if o.StorageClass.ReclaimPolicy != nil {
		pv.Spec.PersistentVolumeReclaimPolicy = *o.StorageClass.ReclaimPolicy
	}
	return pv
}
