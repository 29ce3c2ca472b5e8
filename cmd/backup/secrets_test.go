package main

import (
	"crypto/x509"
	"encoding/pem"
	"errors"
	"testing"

	"filippo.io/age"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/test/savedtext"
)

func TestSavedText(t *testing.T) {
	identity, identityErr := age.GenerateX25519Identity()
	der, err := x509.MarshalPKCS8PrivateKey(backupformat.JobKey("current"))
	if err := errors.Join(identityErr, err); err != nil {
		t.Fatal(err)
	}
	texts := map[string][]byte{
		backupformat.KeyIdentities: []byte(identity.String() + "\n"),
		backupformat.KeyRecipients: []byte(identity.Recipient().String() + "\n"),
		backupformat.KeyPrivateKey: pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}),
		backupformat.KeyPublicKeys: backupformat.EncodePublicKey(backupformat.JobKey("former")),
	}

	savedtext.Run(t, func(t *testing.T, save savedtext.Form) {
		o, dir := &operation{}, save.Dir(t, texts)
		o.Paths.Age, o.Paths.Signing = dir, dir
		if recipients, identities, err := o.loadAgeKeys(true); err != nil || !identities.Match(recipients.PublicKeys()) {
			t.Errorf("the age keys do not match: %v", err)
		}
		if keys, err := o.loadTrustedKeys(); err != nil || len(keys) != 2 {
			t.Errorf("%d keys are trusted: %v", len(keys), err)
		}
	})
}
