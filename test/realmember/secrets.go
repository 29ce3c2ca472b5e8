package realmember

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"encoding/pem"
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	"filippo.io/age"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// RenewCertificates replaces the files in TLSDir. Each certificate is its own CA, and the former ones are no longer trusted.
func (c *Cluster) RenewCertificates() error {
	template, files := &x509.Certificate{NotAfter: time.Now().Add(time.Hour)}, map[string][]byte{}
	for _, host := range c.Hosts {
		template.IPAddresses = append(template.IPAddresses, net.ParseIP(host))
	}
	for file, name := range map[string]string{
		"control": "member", "operator": memberapi.OperatorCommonName, "archive": memberapi.ArchiveCommonName, "stranger": "stranger",
	} {
		key, keyPEM := newKey()
		template.Subject = pkix.Name{CommonName: name}
		der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
		if err != nil {
			return err
		}
		files[file+".key"], files[file+".crt"] = keyPEM, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
		files["control-ca.crt"] = append(files["control-ca.crt"], files[file+".crt"]...)
	}
	return writeFiles(c.TLSDir, files)
}

// TLSConfig loads one certificate from TLSDir. That of the agents is called control.
func (c *Cluster) TLSConfig(name string) (*tls.Config, error) {
	pair, pairErr := tls.LoadX509KeyPair(filepath.Join(c.TLSDir, name+".crt"), filepath.Join(c.TLSDir, name+".key"))
	bundle, err := os.ReadFile(filepath.Join(c.TLSDir, "control-ca.crt"))
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(bundle)
	return &tls.Config{Certificates: []tls.Certificate{pair}, RootCAs: roots}, errors.Join(pairErr, err)
}

// WriteStoreKeys writes new keys for the flags --age and --signing of cmd/backup into dir.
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

// BackupArgs returns the arguments of cmd/backup that name this cluster.
func (c *Cluster) BackupArgs(command string) []string {
	record, _ := json.Marshal(c.Timeline) // It has only strings and numbers.
	args := []string{command, "--namespace=prod", "--cluster=demo"}
	switch command {
	case "save":
		return append(args, "--timeline="+string(record), "--cluster-id="+c.Timeline.ID.String(), "--endpoints="+strings.Join(c.Endpoints, ","),
			"--name=prod/demo/"+strings.ToLower(rand.Text()))
	case "archive":
		return append(args, "--timeline="+string(record), "--schedule-uid=u1", "--control-tls="+c.TLSDir, "--members="+strings.Join(c.Hosts, ","))
	}
	return args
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
