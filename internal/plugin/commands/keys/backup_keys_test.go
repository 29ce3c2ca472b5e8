package keys

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"filippo.io/age"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/test/savedtext"
)

// TestCreateAndRotate verifies that no step loses a key that an earlier backup needs.
func TestCreateAndRotate(t *testing.T) {
	sess := plugintest.NewSession(t, nil)
	plugintest.RequireExitCode(t, rotateSecret(t.Context(), sess, "keys"), exit.Failed, "there is no Secret keys")
	plugintest.Must(t, createSecret(t.Context(), sess, "keys"))
	var recipients []string
	var manifests []backupformat.Manifest
	for range 3 {
		secret, err := getSecret(t.Context(), sess, "keys")
		plugintest.Must(t, err)
		identities, err := stream.ParseIdentities(secret.Data[backupformat.KeyIdentities])
		plugintest.Must(t, err)
		signer, err := backupformat.ParsePrivateKey(secret.Data[backupformat.KeyPrivateKey])
		plugintest.Must(t, err)
		former, _ := backupformat.ParsePublicKeys(secret.Data[backupformat.KeyPublicKeys])
		current := strings.Fields(string(secret.Data[backupformat.KeyRecipients]))
		if len(current) != 1 || slices.Contains(recipients, current[0]) || !identities.Match(current) {
			t.Fatalf("the recipients are %v after %v", current, recipients)
		}
		for i, m := range manifests {
			if !slices.ContainsFunc(former, m.SignedBy) || m.SignedBy(signer.Public().(ed25519.PublicKey)) || !identities.Match(recipients[i:i+1]) {
				t.Errorf("the keys of generation %d are lost, or still in use", i)
			}
		}
		var m backupformat.Manifest
		m.Sign(signer)
		recipients, manifests = append(recipients, current[0]), append(manifests, m)
		plugintest.RequireExitCode(t, createSecret(t.Context(), sess, "keys"), exit.Failed, "already exists")
		plugintest.Must(t, rotateSecret(t.Context(), sess, "keys"))
	}
	plugintest.RequireOutput(t, sess, "Keep a copy outside Kubernetes", "backup-keys keys --export")
}

// TestExportKeepsFormerCopy verifies that new keys never replace the file with those of older backups.
func TestExportKeepsFormerCopy(t *testing.T) {
	sess, file := plugintest.NewSession(t, nil), filepath.Join(t.TempDir(), "keys.yaml")
	plugintest.Must(t, errors.Join(createSecret(t.Context(), sess, "old"), createSecret(t.Context(), sess, "new")))
	plugintest.Must(t, exportSecret(t.Context(), sess, "old", file))
	plugintest.RequireExitCode(t, exportSecret(t.Context(), sess, "new", file), exit.Failed, "exists and is unchanged")
	content, _ := os.ReadFile(file)
	if stat, err := os.Stat(file); err != nil || stat.Mode() != 0o600 || !bytes.Contains(content, []byte("name: old")) {
		t.Errorf("got the file %v with %d bytes: %v", stat, len(content), err)
	}
}

func TestRotateKeepsForeignRecipients(t *testing.T) {
	for _, postQuantum := range []bool{false, true} {
		identity, own, err := generateAgeKey(postQuantum)
		plugintest.Must(t, err)
		_, foreign, err := generateAgeKey(postQuantum)
		plugintest.Must(t, err)
		k := keySet{backupformat.KeyIdentities: []byte(identity), backupformat.KeyRecipients: []byte(own + "\n" + foreign)}
		_, err = k.rotate()
		plugintest.Must(t, err)
		recipients, err := age.ParseRecipients(bytes.NewReader(k[backupformat.KeyRecipients]))
		plugintest.Must(t, err)
		if _, err = age.Encrypt(io.Discard, recipients...); err != nil || len(recipients) != 2 || fmt.Sprint(recipients[0]) != foreign {
			t.Errorf("got %d recipients and the error %v", len(recipients), err)
		}
	}
}

// TestRotateRefuses verifies that an unreadable key is not overwritten, and that offline identities stay offline.
func TestRotateRefuses(t *testing.T) {
	for _, name := range []string{backupformat.KeyRecipients, backupformat.KeyPrivateKey} {
		k := keySet{name: []byte("x")}
		if _, err := k.rotate(); err == nil || len(k) != 1 || string(k[name]) != "x" {
			t.Errorf("with only %s: got %d keys and the error %v", name, len(k), err)
		}
	}
}

// TestSavedText verifies that a rotation keeps the former identity, whatever its encoding.
func TestSavedText(t *testing.T) {
	savedtext.Run(t, func(t *testing.T, save savedtext.Form) {
		sess := plugintest.NewSession(t, nil)
		plugintest.Must(t, createSecret(t.Context(), sess, "keys"))
		secret, err := getSecret(t.Context(), sess, "keys")
		plugintest.Must(t, err)
		former := strings.Fields(string(secret.Data[backupformat.KeyRecipients]))
		secret.Data = save.Secret(secret.Data)
		plugintest.Must(t, sess.Update(t.Context(), secret))

		plugintest.Must(t, rotateSecret(t.Context(), sess, "keys"))
		secret, err = getSecret(t.Context(), sess, "keys")
		plugintest.Must(t, err)
		if identities, err := stream.ParseIdentities(secret.Data[backupformat.KeyIdentities]); err != nil || !identities.Match(former) {
			t.Errorf("the former identity is lost: %v", err)
		}
	})
}
