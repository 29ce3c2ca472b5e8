package v1alpha1

// NetworkPolicyMode specifies who can connect to the client and metrics ports under the
// cluster's NetworkPolicy.
// +kubebuilder:validation:Enum=Open;Restricted
type NetworkPolicyMode string

const (
	// NetworkPolicyOpen allows connections from any source.
	NetworkPolicyOpen NetworkPolicyMode = "Open"
	// NetworkPolicyRestricted lets only Quorate's own pods connect.
	NetworkPolicyRestricted NetworkPolicyMode = "Restricted"
)
