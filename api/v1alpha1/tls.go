package v1alpha1

// TLS configures how clients and members authenticate.
//
// +kubebuilder:validation:XValidation:rule=`!has(self.issuerRef) || !has(self.secretRefs)`,message="spec.tls.issuerRef and spec.tls.secretRefs are mutually exclusive; remove one of them"
// +kubebuilder:validation:XValidation:rule=`!has(self.secretRefs) || (!has(self.validity) && !has(self.renewBefore))`,message="spec.tls.validity and spec.tls.renewBefore have no effect with spec.tls.secretRefs, because you renew those certificates yourself; remove them"
// +kubebuilder:validation:XValidation:rule=`!has(self.renewBefore) || !isDuration(self.renewBefore) || (has(self.validity) ? !isDuration(self.validity) || seconds(self.renewBefore) < seconds(self.validity) : seconds(self.renewBefore) < seconds('2160h'))`,fieldPath=".renewBefore",message="spec.tls.renewBefore must be less than spec.tls.validity (2160h when that is not set); lower it"
// +kubebuilder:validation:XValidation:rule=`!has(self.serverNames) || !has(self.secretRefs)`,message="spec.tls.serverNames has no effect with spec.tls.secretRefs, where you issue the certificates; remove it"
// +kubebuilder:validation:XValidation:rule=`!has(self.cipherSuites) || !has(self.minVersion) || self.minVersion != 'TLS1.3'`,fieldPath=".cipherSuites",message="spec.tls.cipherSuites has no effect with minVersion TLS1.3, whose cipher suites are fixed; remove it"
// +kubebuilder:validation:XValidation:rule=`!has(self.cipherSuites) || has(self.secretRefs) || self.cipherSuites.exists(s, s.startsWith('TLS_ECDHE_ECDSA_'))`,fieldPath=".cipherSuites",message="spec.tls.cipherSuites must have an ECDSA suite, because the members' certificates have ECDSA keys; add TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"
type TLS struct {
	// A cert-manager issuer that signs the members' server certificate, instead of Quorate's
	// own CA. Clients and peers still need certificates from this cluster's own CAs.
	// Default: none. When it changes, clients have `caGracePeriod` to load the new CA.
	// +optional
	IssuerRef *IssuerReference `json:"issuerRef,omitempty"`

	// Your own certificates for clients and peers, in Secrets in the same namespace, instead
	// of Quorate's. Default: none. Cannot be added, changed or removed after the cluster is
	// created. You can renew the certificates in the Secrets at any time, with the same CA.
	// +optional
	SecretRefs *SecretReferences `json:"secretRefs,omitempty"`

	// Additional DNS names and IP addresses that clients use to reach the members, such as
	// those of a load balancer: etcd.example.com, *.etcd.example.com or 203.0.113.7. They are
	// added to the server certificate without a restart. At most 16. Default: none.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=253
	// +kubebuilder:validation:XValidation:rule=`self.all(n, isIP(n) || n.matches('^([*][.])?([a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?[.])+[a-z]([-a-z0-9]{0,61}[a-z0-9])?$'))`,message="spec.tls.serverNames must be DNS names with a dot, in lower case, such as etcd.example.com, or IP addresses"
	// +kubebuilder:validation:XValidation:rule=`!self.exists(n, n.endsWith('.svc') || n.contains('.svc.') || n.endsWith('.local'))`,message="spec.tls.serverNames must not name Services: this cluster's Services are already included, and other Services are not allowed; remove names with .svc or .local"
	// +listType=set
	// +optional
	ServerNames []string `json:"serverNames,omitempty"`

	// How long member and client certificates are valid, including those requested from
	// `issuerRef`, such as 365d or 8760h; between 1h and 87600h.
	// Default: 2160h (90 days).
	// +kubebuilder:validation:XValidation:rule=`isDuration(self) && seconds(self) >= seconds('1h') && seconds(self) <= seconds('87600h')`,message="spec.tls.validity must be between 1h and 87600h, in days, hours, minutes and seconds such as 8760h"
	// +optional
	Validity *Duration `json:"validity,omitempty"`

	// How long before expiry a certificate is renewed, such as 720h; at least 10m and less
	// than `validity`. Default: a third of `validity`. Renewal restarts nothing.
	// +kubebuilder:validation:XValidation:rule=`isDuration(self) && seconds(self) >= seconds('10m') && seconds(self) <= seconds('87600h')`,message="spec.tls.renewBefore must be between 10m and 87600h, in days, hours, minutes and seconds such as 720h"
	// +optional
	RenewBefore *Duration `json:"renewBefore,omitempty"`

	// How long clients have to load new CAs when Quorate's CAs are rotated or `issuerRef`
	// changes, such as 72h; between 1s and 8760h. The same period then passes again before the
	// old CAs are removed. Default: 24h.
	// +kubebuilder:validation:XValidation:rule=`isDuration(self) && seconds(self) >= seconds('1s') && seconds(self) <= seconds('8760h')`,message="spec.tls.caGracePeriod must be between 1s and 8760h, in days, hours, minutes and seconds such as 72h"
	// +optional
	CAGracePeriod *Duration `json:"caGracePeriod,omitempty"`

	// Lowest TLS version on the client and peer ports: TLS1.2 or TLS1.3. Default: TLS1.2.
	// Changing it restarts the members one at a time.
	// +optional
	MinVersion TLSVersion `json:"minVersion,omitempty"`

	// Cipher suites for TLS 1.2 on the client and peer ports. Default: the six AEAD suites
	// (GCM and CHACHA20). gRPC and HTTP/2 need one of those. TLS 1.3 is always offered, and its
	// suites are fixed. Changing the list restarts the members one at a time.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=10
	// +listType=set
	// +optional
	CipherSuites []CipherSuite `json:"cipherSuites,omitempty"`

	// Required, or Optional: a client may then log in with a password alone. While etcd's
	// authentication is off, members still refuse clients without a certificate. A certificate
	// that a client presents is always verified. Default: Required. Changing it restarts the
	// members one at a time.
	// +optional
	ClientCertificates ClientCertificatePolicy `json:"clientCertificates,omitempty"`

	// Whether port 2379 also serves clients without TLS. WithPassword: only clients that log in,
	// and none while etcd's authentication is off. Anonymous: the same, but while authentication
	// is off, anyone has full access. Passwords and data cross the network unencrypted. Peers
	// always use TLS. Default: Never. Changing it restarts the members one at a time.
	// +optional
	Plaintext PlaintextPolicy `json:"plaintext,omitempty"`
}

// PlaintextPolicy specifies which clients may connect without TLS.
// +kubebuilder:validation:Enum=Never;WithPassword;Anonymous
type PlaintextPolicy string

const (
	// PlaintextNever serves only TLS.
	PlaintextNever PlaintextPolicy = "Never"
	// PlaintextWithPassword also serves clients without TLS that log in, while authentication is on.
	PlaintextWithPassword PlaintextPolicy = "WithPassword"
	// PlaintextAnonymous is WithPassword, and also gives every client full access while authentication is off.
	PlaintextAnonymous PlaintextPolicy = "Anonymous"
)

// TLSVersion is a version of the TLS protocol, named as in etcd's flags.
// +kubebuilder:validation:Enum="TLS1.2";"TLS1.3"
type TLSVersion string

const (
	// TLSVersion12 is TLS 1.2.
	TLSVersion12 TLSVersion = "TLS1.2"
	// TLSVersion13 is TLS 1.3.
	TLSVersion13 TLSVersion = "TLS1.3"
)

// CipherSuite is the IANA name of a cipher suite for TLS 1.2.
// +kubebuilder:validation:MaxLength=64
// +kubebuilder:validation:Enum=TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256;TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384;TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256;TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA;TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA;TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256;TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384;TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256;TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA;TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA
type CipherSuite string

// ClientCertificatePolicy specifies whether clients must present a certificate.
// +kubebuilder:validation:Enum=Required;Optional
type ClientCertificatePolicy string

const (
	// ClientCertificatesRequired refuses the TLS handshake of a client without a certificate.
	ClientCertificatesRequired ClientCertificatePolicy = "Required"
	// ClientCertificatesOptional also serves clients that log in with a password alone.
	ClientCertificatesOptional ClientCertificatePolicy = "Optional"
)

// IssuerReference names a cert-manager issuer.
type IssuerReference struct {
	// Name of the issuer.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +required
	Name string `json:"name"`

	// Issuer, in the same namespace, ClusterIssuer, or the kind of an external issuer, such as
	// AWSPCAClusterIssuer, which also needs `group`. Default: Issuer.
	// +kubebuilder:validation:Pattern=`^[A-Za-z]([-A-Za-z0-9]*[A-Za-z0-9])?$`
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:default=Issuer
	// +optional
	Kind string `json:"kind,omitempty"`

	// API group of the issuer, such as awspca.cert-manager.io. Default: cert-manager.io.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:default="cert-manager.io"
	// +optional
	Group string `json:"group,omitempty"`
}

// SecretReferences names Secrets in the same namespace, each with the keys ca.crt, tls.crt
// and tls.key. Each ca.crt holds the CAs that signed tls.crt. The ca.crt of `client` also
// holds the CAs of all other allowed clients.
type SecretReferences struct {
	// Secret with the peer certificate, which members present to each other. It must be valid
	// for *.NAME-peers.NAMESPACE.svc, and for both server and client authentication.
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	// +kubebuilder:validation:MaxLength=253
	// +required
	Peer string `json:"peer"`

	// Secret with the server certificate, which members present to clients. It must be valid
	// for *.NAME-peers.NAMESPACE.svc and NAME-client.NAMESPACE.svc.
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	// +kubebuilder:validation:MaxLength=253
	// +required
	Server string `json:"server"`

	// Secret with the client certificate that Quorate uses. If etcd authentication is enabled,
	// its common name must be root.
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	// +kubebuilder:validation:MaxLength=253
	// +required
	Client string `json:"client"`
}
