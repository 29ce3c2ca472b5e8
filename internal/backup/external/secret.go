// Package external reads the Secret of an etcd that Quorate does not run. The operator checks it before it creates a
// Job, and the Job checks it again before it connects.
package external

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/usertext"
)

// Keys lists the keys of the Secret that the Job reads.
var Keys = []string{"endpoints", "ca.crt", "tls.crt", "tls.key", "username", "password", "serverName"}

// Secret is the data of the Secret.
type Secret map[string][]byte

// Check returns an error if the Secret is incomplete, or does not allow one of the endpoints. It parses no
// certificate, and quotes no value: the author of a backup may lack permission to read the Secret.
func (s Secret) Check(endpoints []string) error {
	for _, key := range []string{"endpoints", "stores", "username", "password", "serverName"} {
		if err := usertext.Check(s.value(key)); err != nil {
			return fmt.Errorf("%s: %w", key, err)
		}
	}

	allowed := s.Endpoints()
	for _, endpoint := range endpoints {
		if !slices.Contains(allowed, endpoint) {
			return fmt.Errorf("its key endpoints does not list %s", endpoint)
		}
	}
	for _, pair := range [][2]string{{"tls.crt", "tls.key"}, {"username", "password"}} {
		if s.has(pair[0]) != s.has(pair[1]) {
			return fmt.Errorf("it has only one of the keys %s and %s", pair[0], pair[1])
		}
	}
	return nil
}

// CheckStore returns an error unless the Secret allows backups into the named EtcdBackupStore.
func (s Secret) CheckStore(name string) error {
	if !slices.Contains(s.Stores(), name) {
		return fmt.Errorf("its key stores does not list EtcdBackupStore %q", name)
	}
	return nil
}

// Endpoints returns the URLs for which the Secret may be used.
func (s Secret) Endpoints() []string { return s.list("endpoints") }

// Stores returns the names of the EtcdBackupStores that may receive the data.
func (s Secret) Stores() []string { return s.list("stores") }

func (s Secret) list(key string) []string {
	return strings.Fields(strings.ReplaceAll(string(s.value(key)), ",", " "))
}

func (s Secret) has(key string) bool { return len(s[key]) > 0 }

// value returns the text of a key without final line ends. A shell's $(...) around a terminal's output leaves a lone CR, which is invalid in PEM.
func (s Secret) value(key string) []byte { return usertext.TrimLineEnds(usertext.Decode(s[key])) }

// Target returns the settings for a connection to the endpoints, if the Secret allows them.
func (s Secret) Target(endpoints []string) (etcdclient.Target, error) {
	if err := s.Check(endpoints); err != nil {
		return etcdclient.Target{}, err
	}
	config := &tls.Config{MinVersion: tls.VersionTLS12, ServerName: string(s.value("serverName"))} // etcd's client ignores it for an http:// endpoint.
	if s.has("ca.crt") {
		config.RootCAs = x509.NewCertPool()
		if err := usertext.AddCertificates(config.RootCAs, s.value("ca.crt")); err != nil {
			return etcdclient.Target{}, fmt.Errorf("ca.crt: %w", err)
		}
	}
	if s.has("tls.crt") {
		pair, err := usertext.ParseKeyPair("tls.crt", s.value("tls.crt"), "tls.key", s.value("tls.key"))
		if err != nil {
			return etcdclient.Target{}, err
		}
		// By default, Go withholds a certificate of another CA, and etcd's error would say that there is none.
		config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &pair, nil }
	}
	return etcdclient.Target{
		Endpoints: endpoints, TLS: config, ServerName: config.ServerName, Username: string(s.value("username")), Password: string(s.value("password")),
	}, nil
}
