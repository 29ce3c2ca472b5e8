package state

import (
	"fmt"
	"slices"
)

// KindCertificate is the kind of cert-manager's Certificate resource.
const KindCertificate = "Certificate"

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
	return o.Kind == "PodDisruptionBudget" && (o.State.Differs() || o.State == ObjectUnneeded)
}

// LacksClientService reports whether the client Service is missing, is being deleted, or has another owner.
func (o *Observation) LacksClientService() bool {
	return slices.ContainsFunc(o.Objects, func(object Object) bool {
		return object.ClientsOnly && (object.State == ObjectMissing || object.State == ObjectTerminating || object.State == ObjectNameTaken)
	})
}
