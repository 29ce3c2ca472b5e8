package v1alpha1

// Auth configures etcd's own authentication, which limits each client to the permissions of its user.
//
// +kubebuilder:validation:XValidation:rule=`!has(self.sharedClient) || has(self.enabled)`,message="spec.auth.sharedClient has no effect without spec.auth.enabled; set enabled to true, or remove sharedClient"
type Auth struct {
	// True turns authentication on, which EtcdUsers need. gRPC clients with the Secret NAME-client-tls
	// keep working. JSON clients, such as Patroni and APISIX, fail until you restart them with the
	// password of an EtcdUser. False turns it off when no EtcdUser is left. Changing it restarts
	// nothing. Default: Quorate leaves authentication and all users as they are.
	// +optional
	Enabled *bool `json:"enabled,omitempty"`

	// Whether the certificate in the Secret NAME-client-tls keeps full access while authentication
	// is on. Set it to false when every application has an EtcdUser. Default: true.
	// +optional
	SharedClient *bool `json:"sharedClient,omitempty"`

	// The kind of token that a client gets for its password. A Simple token becomes invalid when
	// its member restarts. A JWT, signed with a key that Quorate creates, becomes invalid when any
	// user or role changes. Changing it restarts the members. Default: Simple.
	// +optional
	Token AuthToken `json:"token,omitempty"`
}

// IsManaged reports whether Quorate manages authentication and users. The receiver may be nil.
func (a *Auth) IsManaged() bool { return a != nil && a.Enabled != nil }

// IsEnabled reports whether the spec asks for authentication. The receiver may be nil.
func (a *Auth) IsEnabled() bool { return a.IsManaged() && *a.Enabled }

// HasSharedClient is false if the spec denies access to the Secret NAME-client-tls. The receiver may be nil.
func (a *Auth) HasSharedClient() bool {
	return !a.IsManaged() || a.SharedClient == nil || *a.SharedClient
}

// AuthToken is the kind of token that etcd issues for a password.
// +kubebuilder:validation:Enum=Simple;JWT
type AuthToken string

const (
	// AuthTokenSimple is a random token in the memory of the members.
	AuthTokenSimple AuthToken = "Simple"
	// AuthTokenJWT is a signed JSON Web Token.
	AuthTokenJWT AuthToken = "JWT"
)

// AuthStatus is the state of etcd's authentication when Quorate last found it to match the spec and the EtcdUsers.
type AuthStatus struct {
	// Whether authentication is on.
	// +optional
	Enabled bool `json:"enabled"`

	// The cluster's ID at that time. A new or restored cluster serves clients only when this equals
	// `status.clusterID`.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	ClusterID string `json:"clusterID,omitempty"`

	// etcd's auth revision, which increases with each change of a user or role.
	// +optional
	Revision int64 `json:"revision,omitempty"`

	// A hash of the CAs with which the Secrets of the EtcdUsers are up to date. Each stage of a
	// CA rotation waits for it.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	CAHash string `json:"caHash,omitempty"`

	// The first ten users that have the role root, other than root, NAME-client and those of
	// EtcdUsers. Long names are shortened. Empty while authentication is off.
	// +kubebuilder:validation:MaxItems=10
	// +kubebuilder:validation:items:MaxLength=64
	// +listType=atomic
	// +optional
	UnmanagedRootUsers []string `json:"unmanagedRootUsers,omitempty"`

	// The number of unmanaged users with the role root, including those that are not listed.
	// +optional
	UnmanagedRootUserCount int32 `json:"unmanagedRootUserCount,omitempty"`
}
