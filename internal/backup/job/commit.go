package job

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
)

// Manifest reads the manifest of a backup. NoBackup and BrokenManifest are its
// own reasons; others are the store's.
func Manifest(ctx context.Context, st Store, name string) (backupformat.Manifest, error) {
	if err := backupformat.CheckName(name); err != nil {
		return backupformat.Manifest{}, backupformat.BadRequest.Errorf("read the manifest: %w", err)
	}
	key := backupformat.ManifestName(name)
	text, err := st.GetBytes(ctx, key, backupformat.MaxManifestSize)
	if store.ReasonOf(err) == backupformat.NotFound {
		return backupformat.Manifest{}, backupformat.NoBackup.Errorf("there is no backup %s", st.Where(name))
	}
	if err != nil {
		return backupformat.Manifest{}, err
	}
	m, err := backupformat.Decode(text)
	if err != nil {
		return backupformat.Manifest{}, backupformat.BrokenManifest.Errorf("%s cannot be relied on: restore it from a copy, or delete the backup: %w", st.Where(key), err)
	}
	if m.Name != name {
		return backupformat.Manifest{}, backupformat.BrokenManifest.Errorf("%s is the manifest of %s: it was copied, and its data may not have been", st.Where(key), m.Name)
	}
	return m, nil
}

// Commit writes the manifest of what Save has read back, and looks that both
// objects are what they are to be. It can be repeated. verification says how
// far the backup was verified.
func Commit(ctx context.Context, st Store, saved Saved, verification backupformat.Verification) (Saved, error) {
	m := saved.Manifest
	m.Verification = verification
	m.DurationMillis = max(m.DurationMillis, time.Since(m.CreatedAt).Milliseconds())
	if there, err := Manifest(ctx, st, m.Name); err == nil {
		if err := signedBy(st, there, saved.Signer); err != nil {
			return Saved{}, err
		}
		return again(st, there, m, saved.Tag)
	} else if ReasonOf(err) != backupformat.NoBackup {
		return Saved{}, err
	}
	if saved.Signer != nil {
		m.Sign(saved.Signer)
	}
	text, err := backupformat.Encode(m)
	if err != nil {
		return Saved{}, backupformat.BadRequest.Errorf("commit %s: %w", m.Name, err)
	}
	if err := unchanged(ctx, st, saved); err != nil {
		return Saved{}, err
	}
	key := backupformat.ManifestName(m.Name)
	if err := st.PutBytes(ctx, key, true, text); err != nil && store.ReasonOf(err) != backupformat.Exists {
		return Saved{}, fmt.Errorf("commit %s: %w", m.Name, err)
	}
	// Exists may be an answer to our own write, tried twice.
	written, err := st.GetBytes(ctx, key, backupformat.MaxManifestSize)
	if err != nil {
		return Saved{}, fmt.Errorf("read the manifest of %s back: %w", m.Name, err)
	}
	if !bytes.Equal(written, text) {
		return Saved{}, backupformat.NameTaken.Errorf("another Job has written %s meanwhile", st.Where(key))
	}
	if err := unchanged(ctx, st, saved); err != nil {
		// A manifest without its data would be a backup that is none.
		return Saved{}, errors.Join(err, st.Delete(ctx, key))
	}
	saved.Manifest = m
	return saved, nil
}

// signedBy refuses a manifest that is there before its own Job has written it: whoever can write
// to the store has.
func signedBy(st Store, there backupformat.Manifest, signer ed25519.PrivateKey) error {
	if signer == nil || there.SignedBy(signer.Public().(ed25519.PublicKey)) {
		return nil
	}
	return backupformat.NotTrusted.Errorf("%s has a manifest that was not signed with this Job's key: another Job has written it, or somebody else who can write to the store. Make a new backup, and look who can", st.Where(there.Name))
}

// again is a commit that was made before: the same backup, or another's name.
func again(st Store, there, m backupformat.Manifest, tag string) (Saved, error) {
	if there.Stored != m.Stored || there.Cluster != m.Cluster {
		return Saved{}, backupformat.NameTaken.Errorf("%s is another backup, of %s: choose another name", st.Where(m.Name), there.CreatedAt.Format(time.RFC3339))
	}
	return Saved{Manifest: there, Tag: tag, Existing: true}, nil
}

// unchanged looks that the data are those that were read back.
func unchanged(ctx context.Context, st Store, saved Saved) error {
	data, err := st.Stat(ctx, saved.Manifest.Data())
	if err != nil {
		return fmt.Errorf("commit %s: %w", saved.Manifest.Name, err)
	}
	if data.Tag != saved.Tag || data.Size != saved.Manifest.Stored.Size {
		return backupformat.Exists.Errorf("%s was replaced after it was read back", st.Where(saved.Manifest.Data()))
	}
	return nil
}

// tagSuffix names the file beside a draft that has the store's tag.
const tagSuffix = ".tag"

// WriteDraft keeps what Save has done for Commit: the manifest to be in the
// file, and the store's tag beside it.
func WriteDraft(path string, saved Saved) error {
	text, err := backupformat.Encode(saved.Manifest)
	if err != nil {
		return backupformat.Failed.Errorf("write the manifest to be: %w", err)
	}
	if err := keep(path+tagSuffix, strings.NewReader(saved.Tag)); err != nil {
		return err
	}
	return keep(path, bytes.NewReader(text))
}

// ReadDraft reads what WriteDraft wrote.
func ReadDraft(path string) (Saved, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return Saved{}, backupformat.DiskFailed.Errorf("read the manifest to be: %w", err)
	}
	m, err := backupformat.Decode(text)
	if err != nil {
		return Saved{}, backupformat.BadRequest.Errorf("read the manifest to be, %s: %w", path, err)
	}
	tag, err := os.ReadFile(path + tagSuffix)
	if err != nil {
		return Saved{}, backupformat.DiskFailed.Errorf("read the store's tag for the data: %w", err)
	}
	return Saved{Manifest: m, Tag: string(tag)}, nil
}
