package job

import (
	"bytes"
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/handoff"
	"github.com/quorate/quorate/internal/backup/store"
)

// ReadManifest reads and validates the manifest of a backup. The error has reason NoBackup if the manifest does not
// exist, UnknownFormat if it has another format version, BrokenManifest if it is invalid, and BadRequest if the name is
// invalid. Other errors come from the store.
func ReadManifest(ctx context.Context, st Store, name backupformat.Name) (backupformat.Manifest, error) {
	if err := name.Validate(); err != nil {
		return backupformat.Manifest{}, backupformat.BadRequest.Errorf("read the manifest: %w", err)
	}
	key := name.ManifestKey()
	text, err := st.GetBytes(ctx, key, backupformat.MaxManifestSize)
	if store.ReasonOf(err) == backupformat.NotFound {
		return backupformat.Manifest{}, backupformat.NoBackup.Errorf("there is no backup %s", st.URL(string(name)))
	}
	if err != nil {
		return backupformat.Manifest{}, err
	}
	m, err := backupformat.Decode(text)
	if formatErr, ok := errors.AsType[backupformat.UnknownFormatError](err); ok {
		return backupformat.Manifest{}, backupformat.UnknownFormat.Errorf("backup %s, written by %s, was left unchanged: %w",
			st.URL(string(name)), cmp.Or(formatErr.Release, "an unknown release"), formatErr)
	}
	if err != nil {
		return backupformat.Manifest{}, backupformat.BrokenManifest.Errorf("%s is invalid (%w)", st.URL(key), err)
	}
	if m.Name != name {
		return backupformat.Manifest{}, backupformat.BrokenManifest.Errorf(
			"%s is the manifest of %s: it was copied, and its data may not have been", st.URL(key), m.Name)
	}
	return m, nil
}

// Commit writes the manifest for the data that Save has read back, and then checks that neither object was replaced.
// It is idempotent. The manifest records verification as the level to which the backup was verified.
func Commit(ctx context.Context, st Store, saved SaveResult, verification backupformat.Verification) (SaveResult, error) {
	m := saved.Manifest
	m.Verification = verification
	m.DurationMillis = max(m.DurationMillis, time.Since(m.CreatedAt).Milliseconds())
	if existing, err := ReadManifest(ctx, st, m.Name); err == nil {
		if err := checkOwnSignature(st, existing, saved.Signer); err != nil {
			return SaveResult{}, err
		}
		return reuseCommitted(st, existing, m, saved.Tag)
	} else if ReasonOf(err) != backupformat.NoBackup {
		return SaveResult{}, err
	}
	if saved.Signer != nil {
		m.Sign(saved.Signer)
	}
	text, err := backupformat.Encode(m)
	if err != nil {
		return SaveResult{}, backupformat.BadRequest.Errorf("commit %s: %w", m.Name, err)
	}
	if err := checkDataUnchanged(ctx, st, saved); err != nil {
		return SaveResult{}, err
	}
	key := m.Name.ManifestKey()
	if err := st.PutBytes(ctx, key, true, text); err != nil && store.ReasonOf(err) != backupformat.ObjectExists {
		return SaveResult{}, addContext(err, "commit %s", m.Name)
	}
	// ObjectExists can be the response to a retry of this Job's own write, so compare the content.
	written, err := st.GetBytes(ctx, key, backupformat.MaxManifestSize)
	if err != nil {
		return SaveResult{}, addContext(err, "read the manifest of %s back", m.Name)
	}
	if !bytes.Equal(written, text) {
		return SaveResult{}, backupformat.NameTaken.Errorf("another Job has written %s meanwhile", st.URL(key))
	}
	if err := checkDataUnchanged(ctx, st, saved); err != nil {
		// Remove the manifest, because without its data it would describe a backup that cannot be restored.
		return SaveResult{}, errors.Join(err, st.Delete(ctx, key))
	}
	saved.Manifest = m
	return saved, nil
}

// checkOwnSignature rejects an existing manifest that is not signed with this Job's key, because any client with write
// access to the store could have created it.
func checkOwnSignature(st Store, existing backupformat.Manifest, signer ed25519.PrivateKey) error {
	if signer == nil || existing.SignedBy(signer.Public().(ed25519.PublicKey)) {
		return nil
	}
	return backupformat.NotTrusted.Errorf("%s has a manifest that was not signed with this Job's key, "+
		"so another Job or program has written it", st.URL(string(existing.Name)))
}

// reuseCommitted returns the existing manifest if it describes the same backup as m, and a NameTaken error otherwise.
func reuseCommitted(st Store, existing, m backupformat.Manifest, tag string) (SaveResult, error) {
	if existing.Stored != m.Stored || existing.Cluster != m.Cluster {
		return SaveResult{}, backupformat.NameTaken.Errorf("%s is another backup, of %s",
			st.URL(string(m.Name)), existing.CreatedAt.Format(time.RFC3339))
	}
	return SaveResult{Manifest: existing, Tag: tag, Existing: true}, nil
}

// checkDataUnchanged returns an error if the data object was replaced after it was read back.
func checkDataUnchanged(ctx context.Context, st Store, saved SaveResult) error {
	data, err := st.Stat(ctx, saved.Manifest.DataKey())
	if err != nil {
		return addContext(err, "commit %s", saved.Manifest.Name)
	}
	if data.Tag != saved.Tag || data.Size != saved.Manifest.Stored.Size {
		return backupformat.ObjectExists.Errorf("%s was replaced after it was read back", st.URL(saved.Manifest.DataKey()))
	}
	return nil
}

// CommitWhenApproved writes the draft manifest to draftPath, waits until another container has verified the snapshot
// against it, and commits the backup. It does not read the draft again, so that container cannot change the manifest.
func CommitWhenApproved(ctx context.Context, st Store, saved SaveResult, draftPath string) (SaveResult, error) {
	text, err := backupformat.Encode(saved.Manifest)
	if err != nil {
		return SaveResult{}, backupformat.Failed.Errorf("write the draft manifest: %w", err)
	}
	if err := writeFileAtomic(draftPath, bytes.NewReader(text)); err != nil {
		return SaveResult{}, err
	}
	if err := handoff.WaitForApproval(ctx, draftPath); err != nil {
		return SaveResult{}, wrapIfTimedOut(ctx, backupformat.Interrupted.Errorf("wait for the verification of the snapshot: %w", err))
	}
	return Commit(ctx, st, saved, backupformat.VerificationRestore)
}
