package stream

import (
	"bufio"
	"bytes"
	"slices"
	"strings"

	"filippo.io/age"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

// Recipients is a set of age public keys. The zero value disables encryption.
type Recipients struct {
	keys        []age.Recipient
	encodedKeys []string
}

// Identities is a set of age private keys. The zero value can read only unencrypted backups.
type Identities struct{ keys []age.Identity }

// ParseRecipients parses one public key per line, and skips empty lines and lines that start with '#'. Errors have
// reason BadKey. They do not quote the invalid line, which may be a private key.
func ParseRecipients(text []byte) (Recipients, error) {
	var r Recipients
	err := forEachKeyLine(text, func(n int, line string) error {
		keys, err := age.ParseRecipients(strings.NewReader(line))
		if err != nil {
			return backupformat.BadKey.Errorf("line %d of the recipients is not an age public key, which begins with age1", n)
		}
		r.keys = append(r.keys, keys...)
		r.encodedKeys = append(r.encodedKeys, line)
		return nil
	})
	if err == nil && len(r.keys) == 0 {
		err = backupformat.BadKey.Errorf("the recipients are empty, and have no age public key")
	}
	return r, err
}

// PublicKeys returns the keys in their text form, "age1...".
func (r Recipients) PublicKeys() []string { return r.encodedKeys }

// ParseIdentities parses private keys, with the same syntax and errors as ParseRecipients.
func ParseIdentities(text []byte) (Identities, error) {
	var ids Identities
	err := forEachKeyLine(text, func(n int, line string) error {
		keys, err := age.ParseIdentities(strings.NewReader(line))
		if err != nil {
			return backupformat.BadKey.Errorf("line %d of the identities is not an age private key, which begins with AGE-SECRET-KEY-", n)
		}
		ids.keys = append(ids.keys, keys...)
		return nil
	})
	if err == nil && len(ids.keys) == 0 {
		err = backupformat.BadKey.Errorf("the identities are empty, and have no age private key")
	}
	return ids, err
}

// Empty reports whether there are no keys.
func (i Identities) Empty() bool { return len(i.keys) == 0 }

// Match reports whether one of the identities belongs to one of the recipients, which are given in their text form.
func (i Identities) Match(recipients []string) bool {
	return slices.ContainsFunc(i.keys, func(key age.Identity) bool {
		switch key := key.(type) {
		case *age.X25519Identity:
			return slices.Contains(recipients, key.Recipient().String())
		case *age.HybridIdentity:
			return slices.Contains(recipients, key.Recipient().String())
		}
		return false
	})
}

func forEachKeyLine(text []byte, fn func(n int, line string) error) error {
	lines := bufio.NewScanner(bytes.NewReader(text))
	n := 0
	for lines.Scan() {
		n++
		line := strings.TrimSpace(lines.Text())
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		if err := fn(n, line); err != nil {
			return err
		}
	}
	if lines.Err() != nil {
		return backupformat.BadKey.Errorf("line %d of the keys is too long for an age key", n+1)
	}
	return nil
}
