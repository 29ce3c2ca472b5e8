package v1alpha1

// NetworkPolicyMode says whom the cluster's NetworkPolicy lets connect to the client port and the metrics port.
// +kubebuilder:validation:Enum=Open;Restricted
type NetworkPolicyMode string

const (
	// NetworkPolicyOpen lets everybody connect.
	NetworkPolicyOpen NetworkPolicyMode = "Open"
	// NetworkPolicyRestricted lets only Quorate's own pods connect.
	NetworkPolicyRestricted NetworkPolicyMode = "Restricted"
)
