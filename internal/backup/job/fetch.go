package job

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/backup/stream"
)

// Selector selects the backup to read. Name selects a backup by name. Key selects a file without a manifest: the
// output of etcdctl snapshot save, or the database in a copy of a member's volume. If both are empty, the newest
// backup is selected, and its archive is merged into it.
type Selector struct {
	Name string
	Key  string
	// Cluster has the namespace and name whose newest backup is selected.
	Cluster backupformat.Cluster
	// NotAfter, unless it is zero, excludes later backups and writes. Revision, unless it is 0, selects exactly that revision.
	NotAfter time.Time
	Revision int64
	// LastSegment, with Name, NotAfter and Revision, is the backupformat.Point of an earlier Job.
	LastSegment string
	// Exclude lists timeline IDs, and names of backups and segments without their directory.
	Exclude []string
	// NewCluster has the namespace and name of the cluster that is bootstrapped. It is zero for an in-place restore.
	NewCluster backupformat.Cluster
	Trust
	MergeOptions

	// plan is set together with Name when the newest backup was selected.
	plan mergePlan
}

// Trust holds the requirements that protect a restore from an attacker with write access to the store. Zero fields are
// not checked.
type Trust struct {
	// SHA256 is the checksum of the database, as recorded in the EtcdBackup.
	SHA256 string
	// Encrypted rejects unencrypted backups. It does not authenticate a backup, because the public keys are enough to
	// encrypt one.
	Encrypted bool
	// SignedBy lists public keys, one of which must verify the manifest's signature.
	SignedBy []ed25519.PublicKey
}

// checkTrusted returns a NotTrusted error if m does not meet the requirements.
func (t Trust) checkTrusted(st Store, m backupformat.Manifest) error {
	switch {
	case t.SHA256 != "" && m.Plain.SHA256 != t.SHA256:
		return backupformat.NotTrusted.Errorf("%s is not the backup that was made: its database has SHA-256 %s, and %s was recorded: "+
			"somebody has replaced it. Restore another backup, and find out who can write to the store", st.URL(m.Name), m.Plain.SHA256, t.SHA256)
	case t.Encrypted && m.Encryption == nil:
		return backupformat.NotTrusted.Errorf("%s is not encrypted, and its EtcdBackupStore requires that: it is older than the encryption, "+
			"or somebody has put it there. %s", st.URL(m.Name), consentAdvice)
	case len(t.SignedBy) > 0 && !slices.ContainsFunc(t.SignedBy, m.SignedBy):
		return backupformat.NotTrusted.Errorf("%s is not signed with a key that its EtcdBackupStore trusts. If the keys were rotated, "+
			"apply the latest copy of their Secret, or update spec.trustedPublicKeys. Otherwise it is older than the signing, or somebody has put it there. %s",
			st.URL(m.Name), consentAdvice)
	}
	return nil
}

const consentAdvice = "If you know that it is yours, restore it by name with allowUnprotected: true"

// deletedHint ends the error message for a backup that no longer exists.
const deletedHint = "retention, or somebody else, has deleted it. Restore another backup"

// FetchResult describes the backup that Open, Read, Fetch or Send has read.
type FetchResult struct {
	// Manifest is nil if the file was selected by key.
	Manifest *backupformat.Manifest
	// Key is the key of the object that was read.
	Key string
	// Plain is the size and checksum of the snapshot. For a file without a manifest, it is set only after the file has
	// been read to the end.
	Plain backupformat.Content
	// Point and MergeDuration are set if the archive was used. Manifest and Key then describe only the base.
	Point         *backupformat.Point
	MergeDuration time.Duration
	// VerifiedSegments is the result of MergeOptions.VerifyArchive.
	VerifiedSegments int
}

// Fetch writes the plain snapshot of a backup to path. The file appears only after every byte has been verified.
func Fetch(ctx context.Context, st Store, selector Selector, identities stream.Identities, path string) (FetchResult, error) {
	return withSelected(ctx, st, selector, identities, func(s Selector) (FetchResult, error) {
		return consumeSnapshot(ctx, st, s, identities, "fetch", func(src io.Reader) error { return writeFileAtomic(path, src) })
	})
}

// Read reads a backup to the end and discards the data. It succeeds only if every byte was verified.
func Read(ctx context.Context, st Store, selector Selector, identities stream.Identities) (FetchResult, error) {
	return withSelected(ctx, st, selector, identities, func(s Selector) (FetchResult, error) {
		return consumeSnapshot(ctx, st, s, identities, "read", drain)
	})
}

// consumeSnapshot passes the plain snapshot of a backup to read, which must read it to the end. verb is used in error
// messages.
func consumeSnapshot(ctx context.Context, st Store, selector Selector, ids stream.Identities, verb string, read func(io.Reader) error) (FetchResult, error) {
	src, fetched, err := Open(ctx, st, selector, ids)
	if err != nil {
		return FetchResult{}, err
	}
	defer func() { _ = src.Close() }()
	checksumCheck := eofHook(func() error { // without a manifest, the checksum is known only at the end
		if sum := src.Sums().Plain.SHA256; selector.SHA256 != "" && sum != selector.SHA256 {
			return backupformat.NotTrusted.Errorf("%s has changed since it was verified: its SHA-256 is %s, and was %s. "+
				"Restore from a copy that nothing overwrites", st.URL(fetched.Key), sum, selector.SHA256)
		}
		return io.EOF
	})
	if err := read(io.MultiReader(src, checksumCheck)); err != nil {
		return FetchResult{}, fmt.Errorf("%s %s: %w", verb, fetched.Key, err)
	}
	fetched.Plain = src.Sums().Plain
	return fetched, nil
}

// eofHook is an empty reader that returns the function's error. It lets a final check decide how a stream ends.
type eofHook func() error

// Read implements io.Reader.
func (f eofHook) Read([]byte) (int, error) { return 0, f() }

// SnapshotReader streams a plain snapshot from the store. The data is verified only once Read returns io.EOF.
type SnapshotReader struct {
	*stream.Reader
	src io.Closer
}

// Close closes the decoder and the underlying object.
func (p *SnapshotReader) Close() error {
	p.Reader.Close()
	return p.src.Close()
}

// Open returns a reader for the selected plain snapshot, which the caller must close. If that needs the archive, Open merges it first.
func Open(ctx context.Context, st Store, selector Selector, identities stream.Identities) (src *SnapshotReader, _ FetchResult, _ error) {
	fetched, err := withSelected(ctx, st, selector, identities, func(s Selector) (fetched FetchResult, err error) {
		src, fetched, err = openNamed(ctx, st, s, identities)
		return fetched, err
	})
	return src, fetched, err
}

func openNamed(ctx context.Context, st Store, selector Selector, identities stream.Identities) (*SnapshotReader, FetchResult, error) {
	if selector.Key != "" {
		if selector.Encrypted || len(selector.SignedBy) > 0 {
			return nil, FetchResult{}, backupformat.NotTrusted.Errorf(
				"%s is a plain file, and its EtcdBackupStore requires encryption or a signature. %s", st.URL(selector.Key), consentAdvice)
		}
		return openFile(ctx, st, selector.Key)
	}
	if !selector.VerifyArchive && (selector.Revision != 0 || selector.plan.point() != nil) {
		return selector.openMerged(ctx, st, identities)
	}
	m, err := selector.findManifest(ctx, st)
	fetched := FetchResult{Manifest: &m, Key: m.DataKey(), Plain: m.Plain}
	if err == nil && selector.VerifyArchive {
		fetched.VerifiedSegments, err = selector.verifyArchive(ctx, st, identities, m)
	}
	if err != nil {
		return nil, FetchResult{}, err
	}
	src, err := openBackup(ctx, st, m, identities)
	return src, fetched, err
}

// openBackup returns a reader for the plain snapshot of a trusted manifest.
func openBackup(ctx context.Context, st Store, m backupformat.Manifest, identities stream.Identities) (*SnapshotReader, error) {
	src, object, err := st.Get(ctx, m.DataKey())
	if store.ReasonOf(err) == backupformat.NotFound {
		return nil, backupformat.NoBackup.Errorf("backup %s has a manifest and no data: %s", st.URL(m.Name), deletedHint)
	}
	if err != nil {
		return nil, err
	}
	if err := checkStoredSize(st, m, object); err != nil {
		_ = src.Close()
		return nil, fmt.Errorf("open %s: %w", m.Name, err)
	}
	return newSnapshotReader(src, m, identities)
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
	return &SnapshotReader{reader, src}, FetchResult{Key: key}, nil
}

// findManifest returns the manifest of the named backup, which meets the trust requirements.
func (s Selector) findManifest(ctx context.Context, st Store) (backupformat.Manifest, error) {
	m, err := ReadManifest(ctx, st, s.Name)
	if err == nil {
		err = s.checkTrusted(st, m)
	} else if s.SHA256 != "" && ReasonOf(err) == backupformat.NoBackup { // the backup existed when its checksum was recorded
		err = backupformat.NoBackup.Errorf("there is no backup %s: %s", st.URL(s.Name), deletedHint)
	}
	return m, err
}
