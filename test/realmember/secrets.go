package realmember

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	"filippo.io/age"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// validity outlasts every test and benchmark.
const validity = 24 * time.Hour

// writeEtcdSecrets writes the files for etcd's ports. One CA signs all certificates, and is never replaced: etcd reads it only at startup.
func (c *Cluster) writeEtcdSecrets() error {
	template := c.newTemplate("ca")
	template.IsCA, template.BasicConstraintsValid = true, true
	caPEM, caKeyPEM, err := issue(template, nil)
	if err != nil {
		return err
	}
	if c.ca, err = tls.X509KeyPair(caPEM, caKeyPEM); err != nil {
		return err
	}
	files := map[string][]byte{"peer-ca.crt": caPEM, "client-ca.crt": caPEM, pki.KeyTokenKey: []byte(rand.Text() + rand.Text() + rand.Text())}
	for file, name := range map[string]string{"peer": "peer", "server": "", "client": "root"} {
		if files[file+".crt"], files[file+".key"], err = issue(c.newTemplate(name), &c.ca); err != nil {
			return err
		}
	}
	return writeFiles(c.TLSDir, files)
}

// ClientTLS returns a configuration for etcd's client port, with a new certificate for the user. For "", it has no common name.
func (c *Cluster) ClientTLS(user string) (*tls.Config, error) {
	certPEM, keyPEM, err := issue(c.newTemplate(user), &c.ca)
	if err != nil {
		return nil, err
	}
	pair, err := tls.X509KeyPair(certPEM, keyPEM)
	roots := x509.NewCertPool()
	roots.AddCert(c.ca.Leaf)
	return &tls.Config{Certificates: []tls.Certificate{pair}, RootCAs: roots}, err
}

// RenewCertificates replaces the control port's files in TLSDir. Each certificate is its own CA, and the former ones are no longer trusted.
func (c *Cluster) RenewCertificates() (err error) {
	files := map[string][]byte{}
	for file, name := range map[string]string{
		"control": "member", "operator": memberapi.OperatorCommonName, "archive": memberapi.ArchiveCommonName, "stranger": "stranger",
		"restore": memberapi.RestoreCommonName,
	} {
		if files[file+".crt"], files[file+".key"], err = issue(c.newTemplate(name), nil); err != nil {
			return err
		}
		files["control-ca.crt"] = append(files["control-ca.crt"], files[file+".crt"]...)
	}
	return writeFiles(c.TLSDir, files)
}

func (c *Cluster) newTemplate(commonName string) *x509.Certificate {
	template := &x509.Certificate{Subject: pkix.Name{CommonName: commonName}, NotBefore: time.Now().Add(-pki.Backdate), NotAfter: time.Now().Add(validity)}
	for _, host := range c.Hosts {
		template.IPAddresses = append(template.IPAddresses, net.ParseIP(host))
	}
	return template
}

// issue returns a certificate with a new key. It is self-signed if ca is nil.
func issue(template *x509.Certificate, ca *tls.Certificate) (certPEM, keyPEM []byte, err error) {
	key, keyPEM := newKey()
	if ca == nil {
		ca = &tls.Certificate{Leaf: template, PrivateKey: key}
	}
	der, err := x509.CreateCertificate(rand.Reader, template, ca.Leaf, key.Public(), ca.PrivateKey)
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), keyPEM, err
}

// TLSConfig loads one certificate for the control port from TLSDir. That of the agents is called control.
func (c *Cluster) TLSConfig(name string) (*tls.Config, error) {
	pair, pairErr := tls.LoadX509KeyPair(filepath.Join(c.TLSDir, name+".crt"), filepath.Join(c.TLSDir, name+".key"))
	bundle, err := os.ReadFile(filepath.Join(c.TLSDir, "control-ca.crt"))
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(bundle)
	return &tls.Config{Certificates: []tls.Certificate{pair}, RootCAs: roots}, errors.Join(pairErr, err)
}

// WriteStoreKeys writes new keys for Paths.Age and Paths.Signing of a backupformat.Request into dir.
func WriteStoreKeys(dir string) (*age.X25519Identity, ed25519.PrivateKey, error) {
	identity, err := age.GenerateX25519Identity()
	if err != nil {
		return nil, nil, err
	}
	signer, signerPEM := newKey()
	return identity, signer, writeFiles(dir, map[string][]byte{
		backupformat.KeyRecipients: []byte(identity.Recipient().String()), backupformat.KeyIdentities: []byte(identity.String()),
		backupformat.KeyPrivateKey: signerPEM,
	})
}

// NewSaveRequest returns a request without a store that backs up this cluster under a random name.
func (c *Cluster) NewSaveRequest() backupformat.Request {
	return backupformat.Request{
		Cluster: backupformat.Cluster{Namespace: "prod", Name: "demo", ID: c.Timeline.ID.String()}, Timeline: c.Timeline,
		Source: backupformat.Source{Endpoints: c.Endpoints}, Paths: backupformat.Paths{Source: c.TLSDir},
		Selection: backupformat.Selection{Name: backupformat.Name("prod/demo/" + strings.ToLower(rand.Text()))}, Save: &backupformat.Save{},
	}
}

// NewArchiveRequest returns a request without a store that archives this cluster. An interval of 0 is the default.
func (c *Cluster) NewArchiveRequest(id string, interval time.Duration) backupformat.Request {
	return backupformat.Request{
		Cluster: backupformat.Cluster{Namespace: "prod", Name: "demo"}, Timeline: c.Timeline, Paths: backupformat.Paths{Control: c.TLSDir},
		Archive: &backupformat.Archive{ID: id, ScheduleUID: "u1", Members: c.Hosts, Interval: interval},
	}
}

// NewReadRequest returns a request without a store that reads the newest state of this cluster.
func (c *Cluster) NewReadRequest() backupformat.Request {
	return backupformat.Request{Selection: backupformat.Selection{Namespace: "prod", Cluster: "demo"}, Read: &backupformat.Read{}}
}

func newKey() (ed25519.PrivateKey, []byte) {
	_, key, _ := ed25519.GenerateKey(nil)      // The system's random source never fails.
	der, _ := x509.MarshalPKCS8PrivateKey(key) // It fails only for an unknown type.
	return key, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})
}

func writeFiles(dir string, files map[string][]byte) (err error) {
	for name, content := range files {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
	return err
}
