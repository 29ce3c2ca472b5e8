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
	OperatorTLS Kind = "operator-tls" // the operator's own identities
	ClientTLS   Kind = "client-tls"   // for users
)

// SecretName returns the name of the cluster's Secret of this kind.
func (k Kind) SecretName(cluster string) string { return cluster + "-" + string(k) }

// IsCA reports whether the Secret holds a CA.
func (k Kind) IsCA() bool { return k == PeerCA || k == ClientCA || k == ControlCA }

// IsKubernetesTLS reports whether the Secret has the type kubernetes.io/tls:
// the keys tls.crt and tls.key. The others are Opaque.
func (k Kind) IsKubernetesTLS() bool { return k.IsCA() || k == ClientTLS }

// Content is what one Secret holds, as in Secret.data.
type Content map[string][]byte

// Keys of the Secrets of type kubernetes.io/tls.
const (
	KeyCert   = "tls.crt"
	KeyKey    = "tls.key"
	KeyBundle = "ca.crt" // all CAs to trust, PEM; of a CA Secret it includes tls.crt
)

const (
	// CAValidity is the life of a CA.
	CAValidity = 10 * 365 * 24 * time.Hour
	// DefaultValidity is the life of a leaf when the plan says nothing.
	DefaultValidity = 90 * 24 * time.Hour
	// Backdate is how long before it is issued a certificate begins to be
	// valid, so that a node whose clock runs behind accepts it.
	Backdate = 5 * time.Minute
)

// Common names. An etcd with authentication on takes them as user names.
const (
	rootCommonName     = "root"
	operatorCommonName = "quorate-operator" // control.OperatorCommonName; a test holds them equal
	restoreCommonName  = "quorate-restore"  // control.RestoreCommonName, likewise
)

// Plan is the PKI that a cluster should have.
type Plan struct {
	Cluster, Namespace string
	// PeersService and ClientService are the names of the cluster's Services.
	PeersService, ClientService string
	// Domains are the cluster domains under which the names are to be valid,
	// such as cluster.local. The names without a domain always are.
	Domains []string
	// ServerNames are more DNS names and addresses by which clients reach members.
	ServerNames []string
	// Disabled leaves out everything but the control port's PKI, which is
	// always mutually authenticated.
	Disabled bool
	// Sources are the Secrets that certificates are read from; nil when Quorate
	// makes them itself. Where that of peers is among them there is no authority for
	// clients and peers, and no client's certificate for users, but what the
	// sources have.
	Sources Sources
	// Grace is how long clients have to take up the authority of another issuer.
	Grace time.Duration
	// Members is how many members a certificate from elsewhere must be valid for.
	Members int
	// Bound: processes run that have loaded the authorities that are in use, so
	// that a source cannot bring another one.
	Bound bool
	// Restores: a Job may hand the members a snapshot to begin with, and has a
	// certificate for that alone.
	Restores bool
	// Validity is the life of a leaf; zero means DefaultValidity.
	Validity time.Duration
	// RenewBefore is how long before its end a leaf is renewed; zero, or as
	// long as the life itself, means a third of the life.
	RenewBefore time.Duration

	shown shown
}

// Kinds returns the Secrets that the cluster should have, CAs first.
func (p Plan) Kinds() []Kind {
	if p.Disabled || p.Sources[PeerSource] != "" {
		return []Kind{ControlCA, MemberTLS, OperatorTLS}
	}
	return []Kind{PeerCA, ClientCA, ControlCA, MemberTLS, OperatorTLS, ClientTLS}
}

// CAs returns those of them that hold a CA.
func (p Plan) CAs() []Kind {
	return slices.DeleteFunc(p.Kinds(), func(k Kind) bool { return !k.IsCA() })
}

func (p Plan) validity() time.Duration {
	if p.Validity <= 0 {
		return DefaultValidity
	}
	return p.Validity
}
