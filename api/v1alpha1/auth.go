package v1alpha1

// Auth configures etcd's own authentication, which limits each client to the permissions of its user.
//
// +kubebuilder:validation:XValidation:rule=`!has(self.sharedClient) || (has(self.mode) && self.mode != 'Unmanaged')`,message="spec.auth.sharedClient has no effect while spec.auth.mode is Unmanaged, which is the default; set mode to Enabled, or remove sharedClient"
type Auth struct {
	// Enabled turns authentication on, which EtcdUsers need. gRPC clients with the Secret NAME-client-tls
	// keep working. JSON clients, such as Patroni and APISIX, fail until you restart them with the
	// password of an EtcdUser. Disabled turns it off when no EtcdUser is left. Unmanaged leaves
	// authentication and users as they are, but still revokes deleted EtcdUsers if the cluster has
	// had another mode. Changing it restarts nothing. Default: Unmanaged.
	// +optional
	Mode AuthMode `json:"mode,omitempty"`

	// Whether the certificate in the Secret NAME-client-tls keeps full access while authentication
	// is on. Set it to Denied when every application has an EtcdUser. Default: Allowed, but Denied if
	// etcd already had authentication and users of its own, as after an import.
	// +optional
	SharedClient SharedClientPolicy `json:"sharedClient,omitempty"`

	// What EtcdUsers may add to their Secrets. Default: labels and annotations without a prefix.
	// +optional
	UserSecrets UserSecretPolicy `json:"userSecrets,omitzero"`
}

// UserSecretPolicy limits what EtcdUsers may add to their Secrets.
type UserSecretPolicy struct {
	// The keys with a prefix, such as example.com/copy-to, that `spec.secretMetadata` of an EtcdUser
	// may set. Such a key can make another controller copy or overwrite the Secret. A key that you
	// remove here is removed from the Secrets. At most 32, without wildcards. Default: none.
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=317
	// +kubebuilder:validation:items:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?/[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$`
	// +listType=set
	// +optional
	AllowedMetadataKeys []string `json:"allowedMetadataKeys,omitempty"`
}

// IsManaged reports whether Quorate manages authentication and users. The receiver may be nil.
func (a *Auth) IsManaged() bool { return a != nil && (a.Mode == AuthEnabled || a.Mode == AuthDisabled) }

// IsEnabled reports whether the spec asks for authentication. The receiver may be nil.
func (a *Auth) IsEnabled() bool { return a != nil && a.Mode == AuthEnabled }

// HasSharedClient is false if the spec denies access to the Secret NAME-client-tls. The receiver may be nil.
func (a *Auth) HasSharedClient() bool {
	return !a.IsManaged() || a.SharedClient != SharedClientDenied
}

// AuthMode specifies whether Quorate turns etcd's authentication on or off.
// +kubebuilder:validation:Enum=Enabled;Disabled;Unmanaged
type AuthMode string

const (
	// AuthEnabled turns authentication on, and manages the EtcdUsers.
	AuthEnabled AuthMode = "Enabled"
	// AuthDisabled turns authentication off when no EtcdUser is left.
	AuthDisabled AuthMode = "Disabled"
	// AuthUnmanaged leaves authentication and users as they are, but still revokes deleted EtcdUsers.
	AuthUnmanaged AuthMode = "Unmanaged"
)

// SharedClientPolicy specifies the access of the Secret NAME-client-tls while authentication is on.
// +kubebuilder:validation:Enum=Allowed;Denied
type SharedClientPolicy string

const (
	// SharedClientAllowed gives its user the role root, unless it has other roles.
	SharedClientAllowed SharedClientPolicy = "Allowed"
	// SharedClientDenied gives it no access to keys.
	SharedClientDenied SharedClientPolicy = "Denied"
)

// AuthStatus is the state of etcd's authentication when Quorate last found it to match the spec and the EtcdUsers.
type AuthStatus struct {
	// Whether authentication is on.
	// +optional
	Enabled bool `json:"enabled"`

	// etcd's auth revision, which increases with each change of a user or role.
	// +optional
	Revision int64 `json:"revision,omitempty"`

	// Denied if the Secret NAME-client-tls gives no access to keys, because of `spec.auth.sharedClient`
	// or its default. Otherwise empty.
	// +optional
	SharedClient SharedClientPolicy `json:"sharedClient,omitempty"`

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
