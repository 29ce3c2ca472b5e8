package job

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/backup/stream"
)

// Which says which backup is meant: by Name; by Key, a file in the store that
// etcdctl snapshot save wrote, or the database in a copy of a member's volume; or, where
// both are empty, the newest.
type Which struct {
	Name string
	Key  string
	// Of narrows the newest down to those of one cluster, of any origin: after the loss of
	// a Kubernetes cluster all UIDs are new. At narrows it to those begun no later.
	Of backupformat.Cluster
	At time.Time
	Trust
}

// Trust says what a backup must be, whoever could write to the store. What is empty asks for nothing.
type Trust struct {
	// SHA256 is that of the database, as the EtcdBackup has recorded it.
	SHA256 string
	// Encrypted: whoever has the public keys alone could encrypt one too, but none that
	// is plain is taken.
	Encrypted bool
	// SignedBy is whose signature it must bear.
	SignedBy ed25519.PublicKey
}

// refuse says why a backup is not trusted.
func (t Trust) refuse(st Store, m backupformat.Manifest) error {
	switch {
	case t.SHA256 != "" && m.Plain.SHA256 != t.SHA256:
		return backupformat.NotTrusted.Errorf("%s is not the backup that was made: its database has SHA-256 %s, and %s was recorded: somebody has replaced it. Restore another backup, and find out who can write to the store", st.Where(m.Name), m.Plain.SHA256, t.SHA256)
	case t.Encrypted && m.Encryption == nil:
		return backupformat.NotTrusted.Errorf("%s is not encrypted, and an encrypted backup was asked for: somebody may have put it there. Restore another backup, or ask for one without encryption if you know that it is yours", st.Where(m.Name))
	case t.SignedBy != nil && !m.SignedBy(t.SignedBy):
		return backupformat.NotTrusted.Errorf("%s is not signed with the key that was given: somebody may have put it there. Restore another backup, or delete the object and apply it again with the right publicKey if you know that it is yours", st.Where(m.Name))
	}
	return nil
}

// deleted is said of a backup that was there.
const deleted = "retention, or somebody else, has deleted it. Restore another backup"

// Fetched is what Open or Fetch has found.
type Fetched struct {
	// Manifest is nil for a file that has none.
	Manifest *backupformat.Manifest
	// Key is the object that was read.
	Key string
	// Plain is known of a file without manifest only at its end.
	Plain backupformat.Content
}

// Fetch writes the plain snapshot of a backup into a file, which is there only
// when every byte was verified.
func Fetch(ctx context.Context, st Store, which Which, ids stream.Identities, to string) (Fetched, error) {
	return consume(ctx, st, which, ids, "fetch", func(from io.Reader) error { return keep(to, from) })
}

// Read reads a backup through and keeps nothing: it succeeds only when every byte was
// verified.
func Read(ctx context.Context, st Store, which Which, ids stream.Identities) (Fetched, error) {
	return consume(ctx, st, which, ids, "read", drain)
}

// consume has use read the plain snapshot of a backup to its end. verb is for messages.
func consume(ctx context.Context, st Store, which Which, ids stream.Identities, verb string, use func(io.Reader) error) (Fetched, error) {
	from, fetched, err := Open(ctx, st, which, ids)
	if err != nil {
		return Fetched{}, err
	}
	defer func() { _ = from.Close() }()
	unchanged := atEnd(func() error { // a file has no manifest that says so beforehand
		if sum := from.Sums().Plain.SHA256; which.SHA256 != "" && sum != which.SHA256 {
			return backupformat.NotTrusted.Errorf("%s has changed since it was verified: its SHA-256 is %s, and was %s. Restore from a copy that nothing overwrites", st.Where(fetched.Key), sum, which.SHA256)
		}
		return io.EOF
	})
	if err := use(io.MultiReader(from, unchanged)); err != nil {
		return Fetched{}, fmt.Errorf("%s %s: %w", verb, fetched.Key, err)
	}
	fetched.Plain = from.Sums().Plain
	return fetched, nil
}

// atEnd has no bytes, and says how a stream ends.
type atEnd func() error

// Read implements io.Reader.
func (f atEnd) Read([]byte) (int, error) { return 0, f() }

// Plain is a plain snapshot on its way from the store. Only io.EOF proves it.
type Plain struct {
	*stream.Reader
	from io.Closer
}

// Close frees what both ends hold.
func (p *Plain) Close() error {
	p.Reader.Close()
	return p.from.Close()
}

// Open begins to read the plain snapshot of a backup.
func Open(ctx context.Context, st Store, which Which, ids stream.Identities) (*Plain, Fetched, error) {
	if which.Key != "" {
		from, _, err := st.Get(ctx, which.Key)
		if err != nil {
			return nil, Fetched{}, err
		}
		var file io.Reader = from
		if stream.IsDatabase(which.Key) {
			file = stream.Database(from)
		}
		return &Plain{stream.NewPlainReader(file), from}, Fetched{Key: which.Key}, nil
	}
	m, err := which.manifest(ctx, st)
	if err != nil {
		return nil, Fetched{}, err
	}
	from, data, err := st.Get(ctx, m.Data())
	if store.ReasonOf(err) == backupformat.NotFound {
		return nil, Fetched{}, backupformat.NoBackup.Errorf("backup %s has a manifest and no data: %s", st.Where(m.Name), deleted)
	}
	if err != nil {
		return nil, Fetched{}, err
	}
	fetched := Fetched{Manifest: &m, Key: m.Data(), Plain: m.Plain}
	err = sized(st, m, data)
	if err == nil {
		var reader *stream.Reader
		if reader, err = stream.NewReader(from, m, ids); err == nil {
			return &Plain{reader, from}, fetched, nil
		}
	}
	_ = from.Close()
	return nil, Fetched{}, fmt.Errorf("open %s: %w", m.Name, err)
}

func (w Which) manifest(ctx context.Context, st Store) (backupformat.Manifest, error) {
	if w.Name != "" {
		m, err := Manifest(ctx, st, w.Name)
		if err == nil {
			err = w.refuse(st, m)
		} else if w.SHA256 != "" && ReasonOf(err) == backupformat.NoBackup { // it was there when that was recorded
			err = backupformat.NoBackup.Errorf("there is no backup %s: %s", st.Where(w.Name), deleted)
		}
		return m, err
	}
	listing, err := List(ctx, st, "", time.Time{})
	if err != nil {
		return backupformat.Manifest{}, err
	}
	var distrusted error
	listing.Backups = slices.DeleteFunc(listing.Backups, func(m backupformat.Manifest) bool {
		why := w.refuse(st, m)
		distrusted = cmp.Or(distrusted, why)
		return why != nil
	})
	switch latest := listing.Latest(w.Of, w.At); len(latest) {
	case 0:
		if distrusted != nil {
			return backupformat.Manifest{}, distrusted
		}
		return backupformat.Manifest{}, backupformat.NoBackup.Errorf("none of the %d backups in %s is of the cluster and the time asked for", len(listing.Backups), st.Where(""))
	case 1:
		return latest[0], nil
	default:
		var each []string
		for _, m := range latest {
			each = append(each, fmt.Sprintf("clusterUID %s (%s/%s, newest %s of %s, revision %d)", m.Cluster.UID, m.Cluster.Namespace, m.Cluster.Name, m.Name, m.CreatedAt.Format(time.RFC3339), m.Revision))
		}
		return backupformat.Manifest{}, backupformat.SeveralClusters.Errorf("%s has backups of %d clusters that match, so choose one: delete the object and apply it again with one of these beside store: %s", st.Where(""), len(latest), strings.Join(each, "; "))
	}
}
