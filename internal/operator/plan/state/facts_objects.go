package state

import "fmt"

// KindCertificate is what cert-manager calls a certificate that it is to fill
// a Secret with.
const KindCertificate = "Certificate"

// IsOptional reports whether nothing that Quorate does rests on what is wrong with the object. Where a
// NetworkPolicy is missing nobody is kept away; one that was changed may keep members from each other.
func (o Object) IsOptional() bool {
	return o.ForClients || o.Kind == KindCertificate || o.Kind == "NetworkPolicy" && o.State == ObjectMissing
}

// DescribeDrift says in a clause what is wrong with a broken object.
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

// IsOutdatedPDB reports whether a budget may keep more pods than it should, as one does that was raised for a removal.
func (o Object) IsOutdatedPDB() bool {
	return o.Kind == "PodDisruptionBudget" && (o.State.Differs() || o.State == ObjectSurplus)
}
