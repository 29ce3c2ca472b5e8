package job

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"io"
	"slices"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// Reader reads the backups and the archive in one store.
type Reader struct {
	Store Store
	// Trust is the store's protection.
	Trust      Trust
	Identities stream.Identities
	// OfflineIdentities is true if the identities are supplied only for a real recovery, so that a check must do without them.
	OfflineIdentities bool
	// ScratchDir needs room for a backup, the decoded segments and the result of a merge. The default is os.TempDir.
	ScratchDir string
	// Inventories, unless it is nil, lets several operations share one reading of a directory.
	Inventories *Inventories

	// keepPath, unless it is empty, receives the result of a merge, or a small backup.
	keepPath string
	// running, unless it is zero, is the timeline of the cluster whose recovery is only checked. No advice gives it up.
	running etcd.ClusterID
}

// Trust holds the requirements that protect a restore from an attacker with write access to the store. Zero fields are
// not checked.
type Trust struct {
	// Encrypted rejects unencrypted backups. It does not authenticate a backup, because the public keys are enough to
	// encrypt one.
	Encrypted bool
	// SignedBy lists public keys, one of which must verify the manifest's signature.
	SignedBy []ed25519.PublicKey
}

// checkTrusted returns a NotTrusted error if m does not meet the requirements.
func (t Trust) checkTrusted(st Store, m backupformat.Manifest) error {
	switch {
	case t.Encrypted && m.Encryption == nil:
		return backupformat.Advise(backupformat.NotTrusted.Errorf("%s is not encrypted, and its EtcdBackupStore requires that. "+
			"It is older than the encryption, or somebody has put it there", st.URL(string(m.Name))), advice.AllowUnprotected)
	case len(t.SignedBy) > 0 && !slices.ContainsFunc(t.SignedBy, m.SignedBy):
		return backupformat.Advise(backupformat.NotTrusted.Errorf("%s %s", st.URL(string(m.Name)), unsignedCause), advice.TrustRotatedKey, advice.AllowUnprotected)
	}
	return nil
}

// unsignedCause follows the name of a backup or a segment.
const unsignedCause = "is not signed with a key that its EtcdBackupStore trusts. " +
	"The store has other keys than those of that time, it is older than the signing, or somebody has put it there"

// deletedHint ends the error message for a backup that no longer exists.
const deletedHint = "retention, or somebody else, has deleted it"

// FetchResult describes the backup that Open, Read or Send has read.
type FetchResult struct {
	// Manifest is nil if the file was selected by key.
	Manifest *backupformat.Manifest
	// Key is the key of the object that was read.
	Key string
	// Plain is the size and checksum of the snapshot. For a file without a manifest, it is set only after the file has
	// been read to the end.
	Plain backupformat.Content
	// Point is set if the archive was used. Manifest and Key then describe the base, but Manifest has the timeline of Point,
	// which may be a later one.
	Point *backupformat.Point
	// Kept is true if ReadAndKeep has kept a file.
	Kept bool
	// VerifiedSegments is the result of Selection.VerifyArchive.
	VerifiedSegments int
}

// Read reads a backup to the end and discards the data. It succeeds only if every byte was verified.
func (r Reader) Read(ctx context.Context, s backupformat.Selection) (FetchResult, error) {
	r = r.withInventories(s.Exclude)
	return r.withSelected(ctx, s, func(s selected) (FetchResult, error) { return r.readToEnd(ctx, s) })
}

func (r Reader) readToEnd(ctx context.Context, s selected) (FetchResult, error) {
	src, fetched, err := r.open(ctx, s)
	if err != nil {
		return FetchResult{}, err
	}
	defer func() { _ = src.Close() }()
	if fetched.Kept { // The merge has just computed its checksum.
		return fetched, nil
	}

	if fetched.Kept = r.keepPath != "" && fetched.Manifest != nil && fetched.Plain.Size <= maxKeptBackupBytes; fetched.Kept {
		err = writeFileAtomic(r.keepPath, src)
	} else {
		err = drain(src)
	}
	if err != nil {
		return FetchResult{}, addContext(err, "read %s", fetched.Key)
	}
	fetched.Plain = src.Sums().Plain
	if s.SHA256 != "" && fetched.Plain.SHA256 != s.SHA256 { // Without a manifest, the checksum is known only at the end.
		return FetchResult{}, backupformat.NotTrusted.Errorf("%s has changed since it was verified: its SHA-256 is %s, and was %s",
			r.Store.URL(fetched.Key), fetched.Plain.SHA256, s.SHA256)
	}
	return fetched, nil
}

// SnapshotReader streams a plain snapshot from the store. The data is verified only once Read returns io.EOF.
type SnapshotReader struct {
	*stream.Reader
	src io.Closer
	// backup is empty for a plain file, and for the result of a merge.
	backup backupformat.Name
}

// Read implements io.Reader.
func (p *SnapshotReader) Read(b []byte) (int, error) {
	n, err := p.Reader.Read(b)
	return n, blameBackup(err, p.backup)
}

// Close closes the decoder and the underlying object.
func (p *SnapshotReader) Close() error {
	p.Reader.Close()
	return p.src.Close()
}

// Open returns a reader for the selected plain snapshot, which the caller must close. If that needs the archive, Open merges it first.
func (r Reader) Open(ctx context.Context, s backupformat.Selection) (src *SnapshotReader, _ FetchResult, _ error) {
	r = r.withInventories(s.Exclude)
	fetched, err := r.withSelected(ctx, s, func(s selected) (fetched FetchResult, err error) {
		src, fetched, err = r.open(ctx, s)
		return fetched, err
	})
	return src, fetched, err
}

func (r Reader) open(ctx context.Context, s selected) (_ *SnapshotReader, _ FetchResult, err error) {
	m := s.base.Manifest
	fetched := FetchResult{Manifest: &m, Key: m.DataKey(), Plain: m.Plain}
	switch {
	case s.File != "":
		return openFile(ctx, r.Store, s.File)
	case s.VerifyArchive && s.base.fork == nil:
		if fetched.VerifiedSegments, err = r.verifyArchive(ctx, s.base, s.Exclude); err != nil {
			return nil, FetchResult{}, err
		}
	case s.plan.point() != nil:
		return r.openMerged(ctx, s)
	}
	src, err := openBackup(ctx, r.Store, m, r.Identities)
	return src, fetched, err
}

// openBackup returns a reader for the plain snapshot of a trusted manifest.
func openBackup(ctx context.Context, st Store, m backupformat.Manifest, identities stream.Identities) (_ *SnapshotReader, err error) {
	defer func() { err = blameBackup(err, m.Name) }()

	src, object, err := st.Get(ctx, m.DataKey())
	if store.ReasonOf(err) == backupformat.NotFound {
		return nil, backupformat.NoBackup.Errorf("backup %s has a manifest and no data: %s", st.URL(string(m.Name)), deletedHint)
	}
	if err != nil {
		return nil, err
	}
	if err := checkStoredSize(st, m, object); err != nil {
		_ = src.Close()
		return nil, fmt.Errorf("open %s: %w", m.Name, err)
	}
	return newSnapshotReader(trackObject(ctx, src, object.Size), m, identities)
}

// openFile returns a reader for the plain snapshot in a file without a manifest.
func openFile(ctx context.Context, st Store, key string) (*SnapshotReader, FetchResult, error) {
	src, object, err := st.GetFile(ctx, key)
	if err != nil {
		return nil, FetchResult{}, err
	}
	reader, err := stream.NewFileReader(stream.File{Content: src, Size: object.Size, IsDatabase: stream.IsDatabase(key)})
	if err != nil {
		_ = src.Close()
		return nil, FetchResult{}, fmt.Errorf("open %s: %w", key, err)
	}
	return &SnapshotReader{Reader: reader, src: src}, FetchResult{Key: key}, nil
}

// findManifest returns the manifest of the named backup, which meets the trust requirements. sha256 is the checksum that was
// recorded for its database, or empty.
func (r Reader) findManifest(ctx context.Context, name backupformat.Name, sha256 string) (backupformat.Manifest, error) {
	m, err := ReadManifest(ctx, r.Store, name)
	switch {
	case sha256 != "" && ReasonOf(err) == backupformat.NoBackup: // The backup existed when its checksum was recorded.
		return m, blameBackup(backupformat.NoBackup.Errorf("there is no backup %s: %s", r.Store.URL(string(name)), deletedHint), name)
	case err != nil:
		return m, blameBackup(err, name)
	case sha256 != "" && m.Plain.SHA256 != sha256:
		return m, backupformat.NotTrusted.Errorf("%s is not the backup that was made: its database has SHA-256 %s, and %s was recorded",
			r.Store.URL(string(name)), m.Plain.SHA256, sha256)
	}
	return m, r.Trust.checkTrusted(r.Store, m)
}
