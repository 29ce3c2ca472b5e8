package pki

import (
	"slices"
	"time"
)

// Kind names one Secret of a cluster's PKI.
type Kind string

// The Secrets of a cluster. Each value is the suffix of the Secret's name.
const (
	PeerCA      Kind = "peer-ca"
	ClientCA    Kind = "client-ca"
	ControlCA   Kind = "control-ca"
	MemberTLS   Kind = "member-tls"   // mounted in every member
	OperatorTLS Kind = "operator-tls" // the operator's client certificates
	ClientTLS   Kind = "client-tls"   // the client certificate for users
	WALTLS      Kind = "wal-tls"      // for readers of the write-ahead log; optional, and so not in Plan.Kinds
)

// SecretName returns the name of the cluster's Secret of this kind.
func (k Kind) SecretName(cluster string) string { return cluster + "-" + string(k) }

// IsCA reports whether the Secret holds a CA.
func (k Kind) IsCA() bool { return k == PeerCA || k == ClientCA || k == ControlCA }

// IsKubernetesTLS reports whether the Secret has the type kubernetes.io/tls, with the keys tls.crt and tls.key. All
// other Secrets are Opaque.
func (k Kind) IsKubernetesTLS() bool { return k.IsCA() || k == ClientTLS || k == WALTLS }

// Content is the data of one Secret, as in Secret.data.
type Content map[string][]byte

// Keys of the Secrets of type kubernetes.io/tls.
const (
	KeyCert       = "tls.crt"
	KeyPrivateKey = "tls.key"
	KeyBundle     = "ca.crt" // all trusted CAs in PEM; in a CA Secret it includes tls.crt
)

// KeyArchiveCert and KeyArchiveKey are in the OperatorTLS Secret while Plan.IssueArchiveCert is set.
const KeyArchiveCert, KeyArchiveKey = "archive.crt", "archive.key"

const (
	// CAValidity is the lifetime of a CA.
	CAValidity = 10 * 365 * 24 * time.Hour
	// DefaultValidity is the lifetime of a leaf if Plan.Validity is not set.
	DefaultValidity = 90 * 24 * time.Hour
	// Backdate is subtracted from a new certificate's NotBefore, so that a node whose clock is behind accepts it.
	Backdate = 5 * time.Minute
)

// These are common names of client certificates. With authentication enabled, etcd uses the common name as the user name.
const (
	rootCommonName     = "root"
	operatorCommonName = "quorate-operator"   // a test checks that this equals memberapi.OperatorCommonName
	restoreCommonName  = "quorate-restore"    // a test checks that this equals memberapi.RestoreCommonName
	archiveCommonName  = "quorate-archive"    // a test checks that this equals memberapi.ArchiveCommonName
	walCommonName      = "quorate-wal-reader" // a test checks that this equals memberapi.WALReaderCommonName
)

// Plan is the PKI that a cluster should have.
type Plan struct {
	Cluster, Namespace string
	// PeersService and ClientService are the names of the cluster's Services.
	PeersService, ClientService string
	// Domains are the cluster domains to append to the DNS names, such as cluster.local. The names without a domain
	// are always included.
	Domains []string
	// ServerNames are additional DNS names and IP addresses for the server certificate.
	ServerNames []string
	// Sources names the external Secrets that certificates are copied from. It is nil if Quorate issues all of them.
	// If it includes PeerSource, Quorate creates no peer CA, no client CA and no client certificate for users.
	Sources Sources
	// GracePeriod is the time that clients get to load the CA of a new issuer.
	GracePeriod time.Duration
	// Members is the number of members that an external certificate must be valid for.
	Members int
	// CAsLoaded is true if running processes have loaded the current CAs. A source then cannot switch to another CA.
	CAsLoaded bool
	// IssueRestoreCert adds a dedicated certificate with which a Job sends the members their initial snapshot.
	IssueRestoreCert bool
	// IssueArchiveCert adds a dedicated certificate with which the archiver reads new records from the members.
	IssueArchiveCert bool
	// Validity is the lifetime of a leaf. Zero means DefaultValidity.
	Validity time.Duration
	// RenewBefore is how long before its expiry a leaf is renewed. If it is zero, or not less than the lifetime, a
	// third of the lifetime is used.
	RenewBefore time.Duration

	serverCert serverCertState
}

// Kinds returns the Secrets that the cluster needs, CAs first.
func (p Plan) Kinds() []Kind {
	if p.Sources[PeerSource] != "" {
		return []Kind{ControlCA, MemberTLS, OperatorTLS}
	}
	return []Kind{PeerCA, ClientCA, ControlCA, MemberTLS, OperatorTLS, ClientTLS}
}

// CAs returns the CA Secrets that the cluster should have.
func (p Plan) CAs() []Kind {
	return slices.DeleteFunc(p.Kinds(), func(k Kind) bool { return !k.IsCA() })
}

func (p Plan) validity() time.Duration {
	if p.Validity <= 0 {
		return DefaultValidity
	}
	return p.Validity
}
