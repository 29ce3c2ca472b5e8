package usertext

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"regexp"
	"strings"
)

// Block is a block of PEM.
type Block struct {
	*pem.Block
	// Line is the number of its BEGIN line, from 1.
	Line int
}

// boundaryPattern matches a line that is meant to begin or end a block, even if it is damaged.
var boundaryPattern = regexp.MustCompile(`--(BEGIN|END) |(BEGIN|END) CERTIFICATE`)

// ParsePEM returns all blocks of a text, or an error with the line of the first one that cannot be read. Go's own parser skips such a
// block, so a bundle would lose a certificate without a word. Text between blocks is allowed, and so is a block that # comments out.
func ParsePEM(text []byte) ([]Block, error) {
	lines := bytes.SplitAfter(text, []byte("\n"))

	var boundaries []int
	for i, line := range lines {
		if bytes.ContainsRune(line, 0) { // PowerShell's >> appends UTF-16 to a file in any encoding.
			return nil, fmt.Errorf("line %d is not text in UTF-8. Save all of it as UTF-8", i+1)
		}
		if !bytes.HasPrefix(line, []byte("#")) && boundaryPattern.Match(line) {
			boundaries = append(boundaries, i)
		}
	}

	var blocks []Block
	for ; len(boundaries) > 0; boundaries = boundaries[2:] {
		begin := boundaries[0]
		if !bytes.HasPrefix(lines[begin], []byte("-----BEGIN ")) {
			return nil, fmt.Errorf("line %d must start with -----BEGIN, without a space or an invisible character before it", begin+1)
		}
		if len(boundaries) == 1 {
			return nil, fmt.Errorf("the PEM block at line %d has no END line of its own", begin+1)
		}

		end := boundaries[1]
		block, _ := pem.Decode(bytes.Join(lines[begin:end+1], nil))
		if block == nil {
			return nil, fmt.Errorf("the PEM block from line %d to line %d is damaged, or lacks an END line of its own", begin+1, end+1)
		}
		blocks = append(blocks, Block{block, begin + 1})
	}
	return blocks, nil
}

// CheckPEM returns an error if a text has a block that cannot be read, or a private key with a passphrase.
func CheckPEM(text []byte) error {
	blocks, err := ParsePEM(text)
	for _, block := range blocks {
		// The first is PKCS #8, and the second the traditional format of OpenSSL.
		if block.Type == "ENCRYPTED PRIVATE KEY" || strings.Contains(block.Headers["Proc-Type"], "ENCRYPTED") {
			return errors.New("the private key has a passphrase. Remove it with openssl pkey")
		}
	}
	return err
}

// AddCertificates adds all certificates of a bundle to a pool. It returns an error if there is none, or if one cannot be read.
// Other blocks, such as a private key, are ignored.
func AddCertificates(pool *x509.CertPool, bundle []byte) error {
	blocks, err := ParsePEM(bundle)
	if err != nil {
		return err
	}

	isEmpty := true
	for _, block := range blocks {
		if !strings.HasSuffix(block.Type, "CERTIFICATE") {
			continue
		}
		cert, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return fmt.Errorf("the certificate at line %d is invalid (%w)", block.Line, err)
		}
		pool.AddCert(cert)
		isEmpty = false
	}

	if isEmpty {
		return errors.New("it has no certificate in PEM")
	}
	return nil
}

// ParseKeyPair is like tls.X509KeyPair, with the checks of CheckPEM. Its errors begin with the name of the text that is wrong.
func ParseKeyPair(certName string, cert []byte, keyName string, key []byte) (tls.Certificate, error) {
	if _, err := ParsePEM(cert); err != nil {
		return tls.Certificate{}, fmt.Errorf("%s: %w", certName, err)
	}
	if err := CheckPEM(key); err != nil {
		return tls.Certificate{}, fmt.Errorf("%s: %w", keyName, err)
	}

	pair, err := tls.X509KeyPair(cert, key)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("%s and %s: %w", certName, keyName, err)
	}
	return pair, nil
}

// ReadKeyPair is ParseKeyPair for two files.
func ReadKeyPair(certFile, keyFile string) (tls.Certificate, error) {
	cert, certErr := ReadFile(certFile)
	key, keyErr := ReadFile(keyFile)
	if err := cmp.Or(certErr, keyErr); err != nil {
		return tls.Certificate{}, err
	}
	return ParseKeyPair(certFile, cert, keyFile, key)
}
