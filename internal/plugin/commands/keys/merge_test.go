package keys

import (
	"bytes"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/test/savedtext"
)

func readKeys(t *testing.T, sess *session.Session, name string) keySet {
	t.Helper()
	secret, err := getSecret(t.Context(), sess, name)
	plugintest.Must(t, err)
	return secret.Data
}

// TestMergeKeepsAllGenerations merges a copy with two generations of keys, in each encoding, into a Secret with a third.
func TestMergeKeepsAllGenerations(t *testing.T) {
	savedtext.Run(t, func(t *testing.T, save savedtext.Form) {
		sess, file := plugintest.NewSession(t, nil), filepath.Join(t.TempDir(), "keys.yaml")
		plugintest.Must(t, errors.Join(createSecret(t.Context(), sess, "lost"), createSecret(t.Context(), sess, "keys")))
		first, present := readKeys(t, sess, "lost"), readKeys(t, sess, "keys")
		plugintest.Must(t, errors.Join(rotateSecret(t.Context(), sess, "lost"), exportSecret(t.Context(), sess, "lost", file)))
		exported, err := os.ReadFile(file)
		plugintest.Must(t, errors.Join(err, os.WriteFile(file, save(exported), 0o600)))

		plugintest.Must(t, mergeIntoSecret(t.Context(), sess, "keys", file))
		merged := readKeys(t, sess, "keys")
		for _, generation := range []keySet{first, readKeys(t, sess, "lost"), present} {
			requireReadable(t, merged, generation)
		}
		for _, key := range []string{backupformat.KeyRecipients, backupformat.KeyPrivateKey} {
			if !bytes.Equal(merged[key], present[key]) {
				t.Errorf("new backups get another %s", key)
			}
		}

		plugintest.Must(t, mergeIntoSecret(t.Context(), sess, "keys", file))
		if !maps.EqualFunc(readKeys(t, sess, "keys"), merged, bytes.Equal) {
			t.Error("a second merge has changed the Secret")
		}
		plugintest.RequireOutput(t, sess, "2 to decrypt them, and 2 to trust", "is unchanged")
	})
}

// requireReadable verifies that keys decrypt and trust a backup that was made with the keys of a generation.
func requireReadable(t *testing.T, keys, generation keySet) {
	t.Helper()
	identities, err := stream.ParseIdentities(keys[backupformat.KeyIdentities])
	plugintest.Must(t, err)
	trusted, err := keys.trustedSigners()
	plugintest.Must(t, err)
	signer, err := backupformat.ParsePrivateKey(generation[backupformat.KeyPrivateKey])
	plugintest.Must(t, err)

	var m backupformat.Manifest
	m.Sign(signer)
	if !identities.Match(strings.Fields(string(generation[backupformat.KeyRecipients]))) || !slices.ContainsFunc(trusted, m.SignedBy) {
		t.Errorf("the backups for %s cannot be restored", generation[backupformat.KeyRecipients])
	}
}

// TestMergeKeepsPurpose verifies that a Secret for signing gets no key that decrypts.
func TestMergeKeepsPurpose(t *testing.T) {
	signing, saved := keySet{}, keySet{}
	plugintest.Must(t, errors.Join(signing.addSigningKey(), saved.addSigningKey(), saved.addAgeKey()))
	if identities, signers, err := signing.merge(saved); err != nil || identities != 0 || signers != 1 || signing.isForEncryption() {
		t.Errorf("merged %d identities and %d signers: %v", identities, signers, err)
	}
}

func TestMergeRefuses(t *testing.T) {
	for _, c := range []struct {
		content, want string
		code          int
	}{
		{"AGE-SECRET-KEY-1X", "not the manifest of one Secret", exit.Usage},
		{"kind: Secret\nstringData: {password: x}", "has no keys for backups", exit.Usage},
		{"kind: Secret\nstringData: {identities: x}", "in the copy, line 1 of the identities", exit.Failed},
		{"kind: Secret\nstringData: {private-key: x}", "in the copy, the private key is not PEM", exit.Failed},
	} {
		sess, file := plugintest.NewSession(t, nil), filepath.Join(t.TempDir(), "keys.yaml")
		plugintest.Must(t, errors.Join(createSecret(t.Context(), sess, "keys"), os.WriteFile(file, []byte(c.content), 0o600)))
		before := readKeys(t, sess, "keys")

		plugintest.RequireExitCode(t, mergeIntoSecret(t.Context(), sess, "keys", file), c.code, c.want)
		if !maps.EqualFunc(readKeys(t, sess, "keys"), before, bytes.Equal) {
			t.Errorf("%q has changed the Secret", c.content)
		}
	}
}
