package memberapi

// Plaintext is spec.tls.plaintext. The zero value is Never.
type Plaintext string

// The policies that serve clients without TLS.
const (
	PlaintextWithPassword Plaintext = "WithPassword"
	PlaintextAnonymous    Plaintext = "Anonymous"
)

// Limits of the lists in Clients. The agent keeps the first entries.
const (
	MaxPlaintextUsers     = 16
	MaxPlaintextAddresses = 8
	MaxClientCertificates = 32
	MaxUserBytes          = 64
	MaxAddressBytes       = 64
)

// Clients describes the clients that are connected to a member, or that connected during the last three minutes.
type Clients struct {
	// Policy is the setting with which the member runs.
	Policy Plaintext `json:"policy,omitempty"`
	// Plaintext lists the users that were served without TLS, by name.
	Plaintext []PlaintextUser `json:"plaintext,omitempty"`
	// Certificates has for each user the certificate that expires first, ordered by expiry.
	Certificates []ClientCertificate `json:"certificates,omitempty"`
}

// PlaintextUser is a user that is served without TLS.
type PlaintextUser struct {
	// User is empty while authentication is off.
	User string `json:"user,omitempty"`
	// Addresses are the clients' IP addresses, sorted as text.
	Addresses []string `json:"addresses"`
}

// ClientCertificate describes the connections of one user with one certificate. Times are Unix milliseconds.
type ClientCertificate struct {
	// User is the user that logged in, or else the certificate's common name. It may be empty.
	User      string `json:"user,omitempty"`
	NotBefore int64  `json:"notBefore"`
	NotAfter  int64  `json:"notAfter"`
	// Address is the first of the clients' IP addresses, sorted as text.
	Address string `json:"address"`
	// LastConnected is the start of the newest connection. That may be one that was refused because of the expiry.
	LastConnected int64 `json:"lastConnected"`
	// OpenSince is the start of the oldest connection that is open and not drained. It is zero if there is none.
	OpenSince int64 `json:"openSince,omitempty"`
}
