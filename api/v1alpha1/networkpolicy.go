package v1alpha1

// NetworkPolicy configures the NetworkPolicies of a cluster.
type NetworkPolicy struct {
	// Who can connect to the client and metrics ports. Open: anyone, even in a namespace that
	// denies by default. Restricted: only Quorate's own pods; allow your clients and Prometheus
	// with your own NetworkPolicy. Default: Open.
	// +optional
	Ingress IngressMode `json:"ingress,omitempty"`

	// Set this to Restricted in a namespace that denies egress by default. The members and the
	// cluster's Jobs can then connect to the members and to DNS. Any other destination, such as a
	// backup store or a mesh, then needs a NetworkPolicy of your own. Default: Unmanaged, which
	// selects no pod for Egress.
	// +optional
	Egress EgressMode `json:"egress,omitempty"`
}

// IngressMode specifies who can connect to the client and metrics ports.
// +kubebuilder:validation:Enum=Open;Restricted
type IngressMode string

const (
	// IngressOpen allows connections from any source.
	IngressOpen IngressMode = "Open"
	// IngressRestricted lets only Quorate's own pods connect.
	IngressRestricted IngressMode = "Restricted"
)

// EgressMode specifies where the members and the cluster's Jobs can connect to.
// +kubebuilder:validation:Enum=Unmanaged;Restricted
type EgressMode string

const (
	// EgressUnmanaged leaves egress to other NetworkPolicies.
	EgressUnmanaged EgressMode = "Unmanaged"
	// EgressRestricted allows connections to the members and to DNS.
	EgressRestricted EgressMode = "Restricted"
)
