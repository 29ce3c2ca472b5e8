package keys

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/usertext"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// mergeIntoSecret adds what older backups need from a saved copy. The keys for new backups stay the same.
func mergeIntoSecret(ctx context.Context, sess *session.Session, name, file string) error {
	saved, err := readCopy(sess, file)
	if err != nil {
		return exit.UsageErrorf("--merge %s: %w", file, err)
	}
	secret, err := getSecret(ctx, sess, name)
	if err != nil {
		return err
	}

	secret.Data = usertext.DecodeSecret(secret.Data) // Keys are appended in UTF-8.
	identities, signers, err := keySet(secret.Data).merge(saved)
	switch {
	case err != nil:
		return fmt.Errorf("the Secret %s is unchanged: %w", name, err)
	case identities+signers == 0:
		fmt.Fprintf(sess.Out, "Secret %s in the namespace %s is unchanged, because %s has no other keys for it.\n", name, sess.Namespace, file)
		return nil
	}

	if err := sess.Update(ctx, secret); err != nil { // A concurrent rotation causes a conflict, and so loses no key.
		return err
	}
	sess.PrintLinef(sess.Out, "Secret %s in the namespace %s has more keys for older backups: %d to decrypt them, and %d to trust their signatures. "+
		"New backups get the same keys as before.", name, sess.Namespace, identities, signers)
	adviseCopy(sess, name)
	return nil
}

// readCopy returns the valid keys in the manifest of a Secret. Its errors do not quote the file, which has private keys.
func readCopy(sess *session.Session, file string) (keySet, error) {
	text, err := usertext.ReadFileOrStdin(file, sess.In)
	if err != nil {
		return nil, err
	}

	var manifest corev1.Secret
	if yaml.Unmarshal(text, &manifest) != nil || manifest.Kind != "Secret" {
		return nil, errors.New("it is not the manifest of one Secret, as --export writes it")
	}
	saved := keySet{}
	for key, value := range manifest.Data {
		saved[key] = usertext.Decode(value)
	}
	for key, value := range manifest.StringData {
		saved[key] = []byte(value)
	}

	if !saved.isForEncryption() && !saved.isForSigning() {
		return nil, errors.New("its Secret has no keys for backups")
	}
	return saved, nil
}

func (k keySet) isForEncryption() bool {
	return len(k[backupformat.KeyIdentities]) > 0 || len(k[backupformat.KeyRecipients]) > 0
}

func (k keySet) isForSigning() bool {
	return len(k[backupformat.KeyPrivateKey]) > 0 || len(k[backupformat.KeyPublicKeys]) > 0
}

// merge adds the keys of saved that k lacks, and counts them. A Secret that is only for encryption or only for signing stays so.
func (k keySet) merge(saved keySet) (identities, signers int, err error) {
	if k.isForEncryption() {
		if identities, err = k.mergeIdentities(saved); err != nil {
			return 0, 0, err
		}
	}
	if k.isForSigning() {
		signers, err = k.mergeSigners(saved)
	}
	return identities, signers, err
}

func (k keySet) mergeIdentities(saved keySet) (added int, _ error) {
	text := saved[backupformat.KeyIdentities]
	if len(text) == 0 {
		return 0, nil
	}
	if _, err := stream.ParseIdentities(text); err != nil {
		return 0, fmt.Errorf("in the copy, %w", err)
	}

	for line := range strings.Lines(string(text)) {
		identity := strings.TrimSpace(line)
		if identity != "" && !strings.HasPrefix(identity, "#") && !hasLine(k[backupformat.KeyIdentities], identity) {
			k[backupformat.KeyIdentities] = appendLines(k[backupformat.KeyIdentities], identity)
			added++
		}
	}
	return added, nil
}

func hasLine(text []byte, want string) bool {
	for line := range bytes.Lines(text) {
		if string(bytes.TrimSpace(line)) == want {
			return true
		}
	}
	return false
}

func (k keySet) mergeSigners(saved keySet) (added int, _ error) {
	trusted, err := k.trustedSigners()
	if err != nil {
		return 0, err
	}
	former, err := saved.trustedSigners()
	if err != nil {
		return 0, fmt.Errorf("in the copy, %w", err)
	}

	for _, key := range former {
		if !slices.ContainsFunc(trusted, func(other ed25519.PublicKey) bool { return key.Equal(other) }) {
			k[backupformat.KeyPublicKeys] = appendLines(k[backupformat.KeyPublicKeys], string(backupformat.FormatPublicKey(key)))
			trusted = append(trusted, key)
			added++
		}
	}
	return added, nil
}

// trustedSigners returns the public halves of the present signing key and of the former ones.
func (k keySet) trustedSigners() (keys []ed25519.PublicKey, err error) {
	if text := k[backupformat.KeyPublicKeys]; len(text) > 0 {
		if keys, err = backupformat.ParsePublicKeys(text); err != nil {
			return nil, err
		}
	}
	if text := k[backupformat.KeyPrivateKey]; len(text) > 0 {
		present, err := backupformat.ParsePrivateKey(text)
		if err != nil {
			return nil, err
		}
		keys = append(keys, present.Public().(ed25519.PublicKey))
	}
	return keys, nil
}
