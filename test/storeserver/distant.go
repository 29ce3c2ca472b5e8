package storeserver

import (
	"errors"
	"net"
	"os"
	"path/filepath"

	"github.com/quorate/quorate/test/storeserver/bucket"
	"github.com/quorate/quorate/test/storeserver/network"
)

// DistantURL is the URL of a store in the bucket of ServeDistant.
const DistantURL = "s3://bucket"

// ServeDistant serves dir as a bucket on loopback, with network.Latency. It writes the files of the store's Secret to secretDir.
func ServeDistant(dir, secretDir string) (*network.Server, error) {
	files, err := bucket.Open(dir)
	cert, certErr := NewCertificate("127.0.0.1")
	if err := errors.Join(err, certErr); err != nil {
		return nil, err
	}

	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	server, err := network.Serve(listener, cert.Cert, cert.Key, files)
	if err != nil {
		return nil, err
	}
	server.SetFaults(network.Faults{Latency: network.Latency})

	for name, value := range DistantSecret(server.URL, cert) {
		err = errors.Join(err, os.WriteFile(filepath.Join(secretDir, name), value, 0o600))
	}
	return server, err
}

// DistantSecret returns the keys of the Secret for a bucket.Bucket.
func DistantSecret(endpoint string, cert *Certificate) map[string][]byte {
	return map[string][]byte{"endpoint": []byte(endpoint), "ca.crt": cert.CA, "access-key-id": []byte("UNCHECKED"), "secret-access-key": []byte("unchecked")}
}
