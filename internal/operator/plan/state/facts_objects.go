package state

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/operator/plan/list"
)

// Kinds of objects that the rules treat specially.
const (
	KindCertificate = "Certificate" // of cert-manager
	KindStatefulSet = "StatefulSet"
	KindBudget      = "PodDisruptionBudget"
	KindService     = "Service"
)

// Override returns the reason why a recent write to an object had no effect. It is zero if there was no such write.
func (o *Observation) Override(object Object) Failure {
	if len(o.RejectedActions) == 0 {
		return Failure{}
	}
	return o.RejectedActions[object.Kind+"/"+object.Name]
}

// IsOverridden reports whether an object of one of these kinds has an Override.
func (o *Observation) IsOverridden(kinds ...string) bool {
	return slices.ContainsFunc(o.Objects, func(object Object) bool { return o.Override(object).Failed() && slices.Contains(kinds, object.Kind) })
}

// IsOptional reports whether all operations can continue while the object is not repaired. A missing NetworkPolicy
// blocks no traffic, but a changed one may partition the members.
func (o Object) IsOptional() bool {
	return o.ClientsOnly || o.Kind == KindCertificate || o.Kind == "NetworkPolicy" && o.State == ObjectMissing
}

// DescribeDrift returns a message clause for an object that has drifted, is outdated or is missing.
func (o Object) DescribeDrift() string {
	switch o.State {
	case ObjectDrifted:
		return fmt.Sprintf("%s/%s differs: %s", o.Kind, o.Name, o.Detail)
	case ObjectOutdated:
		return fmt.Sprintf("%s/%s is outdated", o.Kind, o.Name)
	default:
		return fmt.Sprintf("%s/%s is missing", o.Kind, o.Name)
	}
}

// IsOutdatedPDB reports whether the object is a PodDisruptionBudget that may protect too many pods, for example
// because it was raised for a removal.
func (o Object) IsOutdatedPDB() bool {
	return o.Kind == KindBudget && (o.State.Differs() || o.State == ObjectUnneeded)
}

// LacksClientService reports whether the client Service is missing, is being deleted, or has another owner.
func (o *Observation) LacksClientService() bool {
	return slices.ContainsFunc(o.Objects, func(object Object) bool {
		return object.ClientsOnly && (object.State == ObjectMissing || object.State == ObjectTerminating || object.State == ObjectNameTaken)
	})
}

// HasOverriddenVersion reports whether admission gave an up-to-date pod the image of another etcd version.
func (m Member) HasOverriddenVersion(desired string) bool {
	return m.RewrittenImage != "" && m.RestartChanges == "" && m.Agent != nil && m.Agent.Binary != desired
}

// ObjectNames returns "Kind/name" for each object.
func ObjectNames(objects []Object) []string {
	return list.Map(objects, func(o Object) string { return o.Kind + "/" + o.Name })
}

// ObjectsToApply returns the objects that are missing, drifted or outdated, unless an apply would have no effect.
func (c *Cluster) ObjectsToApply() []Object {
	return list.Filter(c.Objects, func(o Object) bool {
		return (o.State == ObjectMissing || o.State.Differs()) && !c.Override(o).Failed()
	})
}

// HoldsPlannedChanges reports whether an object is overridden that makes restarts and scaling safe.
func (c *Cluster) HoldsPlannedChanges() bool {
	return c.IsOverridden(KindStatefulSet, KindBudget, KindService)
}

// AttainableSize returns spec.replicas, or the current size while a scale-out is on hold. An even number of voters is
// rounded up, because a member is then missing.
func (c *Cluster) AttainableSize() int {
	if !c.HoldsPlannedChanges() {
		return c.Replicas
	}
	return min(c.Replicas, max(c.StatefulSetReplicas, len(c.Voters())|1))
}

// HasWrongStorageClass reports whether a PVC's StorageClass differs from the spec, and a new PVC would get the right one.
func (c *Cluster) HasWrongStorageClass(m Member) bool {
	return c.PVCTemplateDiff == "" && m.PVC != nil && !m.PVC.Deleting && !c.AcceptsStorageClass(m.PVC.StorageClass)
}

// SmallestPVCSize returns the smallest storage request of a member's PVC in bytes, or zero if there is no PVC.
func (c *Cluster) SmallestPVCSize() (size int64) {
	for _, m := range c.Members {
		if m.PVC != nil && !m.PVC.Deleting && (size == 0 || m.PVC.SizeBytes < size) {
			size = m.PVC.SizeBytes
		}
	}
	return size
}
