package action

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// MarkVolumes annotates PVCs with the ID of the cluster whose data they store.
type MarkVolumes struct {
	ClusterID etcd.ClusterID
	PVCs      []string
}

func (a MarkVolumes) describe() Description {
	return Description{Name: "MarkVolumes", Target: a.ClusterID.String() + " on " + list.Join(a.PVCs), AllowCached: true}
}

// UpdateMarks updates the annotations of PVCs that only a later EtcdCluster reads: the chosen patch, and the bootstrap's named state.
type UpdateMarks struct{ PVCs []string }

func (a UpdateMarks) describe() Description {
	return Description{Name: "UpdateMarks", Target: list.Join(a.PVCs), Deferrable: true, Background: true}
}

// ExpandVolumes raises the storage request of PVCs.
type ExpandVolumes struct {
	PVCs      []string
	SizeBytes int64
}

func (a ExpandVolumes) describe() Description {
	return Description{
		Name:        "ExpandVolumes",
		Target:      fmt.Sprintf("to %s: %s", state.FormatQuantity(a.SizeBytes), list.Join(a.PVCs)),
		AllowCached: true,
		Deferrable:  true,
	}
}

// DeleteStaleClaim deletes the PVC and the pod of a replica that is not in the member list, so that etcd never starts
// on its old data.
type DeleteStaleClaim struct{ Name etcd.MemberName }

func (a DeleteStaleClaim) describe() Description {
	return Description{Name: "DeleteStaleClaim", Target: string(a.Name), Members: []etcd.MemberName{a.Name}, Deferrable: true}
}

// DeleteEmptyClaim deletes a PVC whose volume never stored a member, and its pod. It needs no quorum.
type DeleteEmptyClaim struct {
	Name     etcd.MemberName
	VolumeID string
}

func (a DeleteEmptyClaim) describe() Description {
	return Description{Name: "DeleteEmptyClaim", Target: string(a.Name), Members: []etcd.MemberName{a.Name}, Deferrable: true}
}

// DeleteUnboundClaim deletes a PVC that never had a volume, and its pod, so that the StatefulSet creates both again.
type DeleteUnboundClaim struct{ Name etcd.MemberName }

func (a DeleteUnboundClaim) describe() Description {
	return Description{Name: "DeleteUnboundClaim", Target: string(a.Name), Members: []etcd.MemberName{a.Name}}
}

// Retain removes the owner reference from PVCs and CA Secrets, so that they outlive the EtcdCluster.
type Retain state.Retention

func (a Retain) describe() Description {
	return Description{Name: "Retain", Target: state.Retention(a).Names(), AllowCached: true}
}

// UpdateMetadata writes spec.commonMetadata to existing PVCs and Secrets.
type UpdateMetadata struct {
	PVCs, Secrets []string
}

func (a UpdateMetadata) describe() Description {
	return Description{Name: "UpdateMetadata", Target: list.Join(slices.Concat(a.PVCs, a.Secrets)), Deferrable: true}
}

// OwnOldVolumes adds an owner reference to PVCs from before a restore, so that they are deleted with the EtcdCluster.
type OwnOldVolumes struct {
	PVCs []string
}

func (a OwnOldVolumes) describe() Description {
	return Description{Name: "OwnOldVolumes", Target: list.Join(a.PVCs)}
}
