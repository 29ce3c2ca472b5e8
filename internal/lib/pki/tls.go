package pki

import (
	"crypto/tls"
	"fmt"
)

// AEADCipherSuites returns the suites that Quorate's ports offer for TLS 1.2 by default. Go's default also has CBC suites.
func AEADCipherSuites() []uint16 {
	return []uint16{
		tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, tls.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
		tls.TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, tls.TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,
		tls.TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256, tls.TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256,
	}
}

// EtcdTLS returns the operator's TLS configuration for etcd's client port, from the content of the cluster's
// operator-tls Secret.
func EtcdTLS(operator Content) (*tls.Config, error) {
	return newClientConfig(operator, "client-ca.crt", "client.crt", "client.key", tls.VersionTLS12)
}

// ControlTLS returns the operator's TLS configuration for the agents' control port, from the content of the cluster's
// operator-tls Secret.
func ControlTLS(operator Content) (*tls.Config, error) {
	return newClientConfig(operator, "control-ca.crt", "control.crt", "control.key", tls.VersionTLS13)
}

// UserTLS returns a user's TLS configuration for etcd's client port, from the content of the cluster's client-tls Secret.
func UserTLS(client Content) (*tls.Config, error) {
	return newClientConfig(client, KeyBundle, KeyCert, KeyPrivateKey, tls.VersionTLS12)
}

// newClientConfig returns a configuration that trusts only the bundle, not the system's CAs.
func newClientConfig(c Content, bundleKey, certKey, privateKeyKey string, minVersion uint16) (*tls.Config, error) {
	if err := c.requireKeys(bundleKey, certKey, privateKeyKey); err != nil {
		return nil, fmt.Errorf("read client certificate: %w", err)
	}
	cert, err := tls.X509KeyPair(c[certKey], c[privateKeyKey])
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", certKey, err)
	}
	trusted, err := c.parseCertificates(bundleKey)
	if err != nil {
		return nil, fmt.Errorf("read CA bundle: %w", err)
	}
	return &tls.Config{MinVersion: minVersion, RootCAs: newCertPool(trusted), Certificates: []tls.Certificate{cert}}, nil
}
