package keys

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"strings"

	"filippo.io/age"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
)

// keySet is the content of the Secret.
type keySet map[string][]byte

// addAgeKey adds an identity, and makes it the only one in the Secret to which new backups are encrypted. Recipients whose
// private keys are kept elsewhere stay.
func (k keySet) addAgeKey() (err error) {
	var former stream.Identities
	if text := k[backupformat.KeyIdentities]; len(text) > 0 {
		if former, err = stream.ParseIdentities(text); err != nil {
			return err
		}
	}
	var foreign []byte
	postQuantum := false
	for line := range strings.Lines(string(k[backupformat.KeyRecipients])) {
		recipient := strings.TrimSpace(line)
		postQuantum = postQuantum || strings.HasPrefix(recipient, "age1pq1")
		if !former.Match([]string{recipient}) {
			foreign = append(foreign, line...)
		}
	}
	identity, recipient, err := generateAgeKey(postQuantum)
	if err != nil {
		return err
	}
	k[backupformat.KeyIdentities], k[backupformat.KeyRecipients] = appendLines(k[backupformat.KeyIdentities], identity), appendLines(foreign, recipient)
	return nil
}

// generateAgeKey needs the type of the other recipients, because age does not mix classic and post-quantum ones.
func generateAgeKey(postQuantum bool) (identity, recipient string, _ error) {
	if postQuantum {
		key, err := age.GenerateHybridIdentity()
		if err != nil {
			return "", "", err
		}
		return key.String(), key.Recipient().String(), nil
	}
	key, err := age.GenerateX25519Identity()
	if err != nil {
		return "", "", err
	}
	return key.String(), key.Recipient().String(), nil
}

// addSigningKey replaces the signing key. The public half of the former one stays trusted.
func (k keySet) addSigningKey() error {
	if text := k[backupformat.KeyPrivateKey]; len(text) > 0 {
		former, err := backupformat.ParsePrivateKey(text)
		if err != nil {
			return err
		}
		k[backupformat.KeyPublicKeys] = appendLines(k[backupformat.KeyPublicKeys], string(backupformat.EncodePublicKey(former)))
	}
	_, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		return err
	}
	der, err := x509.MarshalPKCS8PrivateKey(key)
	k[backupformat.KeyPrivateKey] = pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})
	return err
}

// rotate replaces the keys whose private half is in the Secret, and names them. Identities may be kept outside on purpose.
func (k keySet) rotate() (rotated []string, err error) {
	if len(k[backupformat.KeyIdentities]) > 0 && len(k[backupformat.KeyRecipients]) > 0 {
		rotated, err = append(rotated, "encryption key"), k.addAgeKey()
	}
	if len(k[backupformat.KeyPrivateKey]) > 0 && err == nil {
		rotated, err = append(rotated, "signing key"), k.addSigningKey()
	}
	if len(rotated) == 0 {
		err = errors.New("it has neither identities with recipients, nor private-key")
	}
	return rotated, err
}

func appendLines(text []byte, lines string) []byte {
	return []byte(strings.TrimSpace(strings.TrimSpace(string(text))+"\n"+lines) + "\n")
}
