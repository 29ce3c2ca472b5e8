package pki

import "crypto/tls"

// ReadMounted reads a certificate and its key from a mounted Secret. They are two files: if
// the kubelet renews them between the two reads, they do not match, and are read once more.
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
