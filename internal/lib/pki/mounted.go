package pki

import "crypto/tls"

// ReadMounted reads a certificate and its key from a mounted Secret. It retries once, because the two files do not
// match if the kubelet updates the Secret between the two reads.
func ReadMounted(certFile, keyFile string) (*tls.Certificate, error) {
	pair, err := tls.LoadX509KeyPair(certFile, keyFile)
	if err != nil {
		pair, err = tls.LoadX509KeyPair(certFile, keyFile)
	}
	if err != nil {
		return nil, err
	}
	return &pair, nil
}
