package pki

import (
	"crypto/tls"

	"github.com/quorate/quorate/internal/lib/usertext"
)

// ReadMounted reads a certificate and its key from a mounted Secret. It retries once, because the two files do not
// match if the kubelet updates the Secret between the two reads.
func ReadMounted(certFile, keyFile string) (*tls.Certificate, error) {
	pair, err := usertext.ReadKeyPair(certFile, keyFile)
	if err != nil {
		pair, err = usertext.ReadKeyPair(certFile, keyFile)
	}
	if err != nil {
		return nil, err
	}
	return &pair, nil
}
