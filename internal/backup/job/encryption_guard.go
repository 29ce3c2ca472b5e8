package job

import (
	"context"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

// refusalLifetime keeps an archiver, which retries every few seconds, from reading all manifests each time.
const refusalLifetime = time.Minute

// EncryptionGuard keeps a Job from beginning to write unencrypted data to a bucket whose EtcdBackupStore has not chosen that.
// Such a Job may only continue: the newest backup must be unencrypted already. The evidence is in the bucket, because no status
// survives a disaster. It is safe for concurrent use.
type EncryptionGuard struct {
	// dirs is in the order of precedence: the first directory that has a backup decides. None belongs to another tenant.
	dirs []string

	mu sync.Mutex
	// isAllowed never becomes false again, so that no deletion of backups stops a running archiver.
	isAllowed bool
	refusal   error
	refusedAt time.Time
}

// NewEncryptionGuard returns the guard for a request. It judges by the backups of the request's cluster, or else by those of the
// cluster's predecessor, or else by those of its namespace.
func NewEncryptionGuard(r backupformat.Request) *EncryptionGuard {
	g := &EncryptionGuard{isAllowed: !r.Store.NeedsEncryptionChoice}
	if r.Cluster.Name != "" {
		g.dirs = append(g.dirs, r.Cluster.Namespace+"/"+r.Cluster.Name+"/")
	}
	if r.Predecessor != "" {
		g.dirs = append(g.dirs, r.Predecessor+"/")
	}
	g.dirs = append(g.dirs, r.Cluster.Namespace+"/")
	return g
}

// Wrap returns a Store whose writes fail with the reason EncryptionNotChosen unless the guard allows them.
func (g *EncryptionGuard) Wrap(st Store) Store { return guardedStore{st, g} }

type guardedStore struct {
	Store
	guard *EncryptionGuard
}

// Put implements Store.
func (s guardedStore) Put(ctx context.Context, key string, ifAbsent bool, write func(io.Writer) error) error {
	if err := s.guard.allowWrite(ctx, s.Store); err != nil {
		return err
	}
	return s.Store.Put(ctx, key, ifAbsent, write)
}

// PutBytes implements Store.
func (s guardedStore) PutBytes(ctx context.Context, key string, ifAbsent bool, text []byte) error {
	if err := s.guard.allowWrite(ctx, s.Store); err != nil {
		return err
	}
	return s.Store.PutBytes(ctx, key, ifAbsent, text)
}

func (g *EncryptionGuard) allowWrite(ctx context.Context, st Store) error {
	g.mu.Lock()
	defer g.mu.Unlock()

	if g.isAllowed {
		return nil
	}
	if time.Since(g.refusedAt) < refusalLifetime {
		return g.refusal
	}

	err := requireUnencryptedBackup(ctx, st, g.dirs)
	if ReasonOf(err) == backupformat.EncryptionNotChosen {
		g.refusal, g.refusedAt = err, time.Now()
	}
	g.isAllowed = err == nil
	return err
}

func requireUnencryptedBackup(ctx context.Context, st Store, dirs []string) error {
	const cause = "the store has neither spec.encryption nor spec.unencrypted"

	for _, dir := range dirs {
		inv := &Inventory{dir: dir}
		if err := inv.readBackups(ctx, st, nil); err != nil {
			return err
		}

		if newest, found := inv.findNewestData(); found && newest.Encrypted {
			return backupformat.EncryptionNotChosen.Errorf("%s, although its newest backup %s is encrypted, so nothing is written", cause, newest.Name)
		} else if found {
			return nil
		}
	}
	return backupformat.EncryptionNotChosen.Errorf("%s, and Quorate does not begin to write unencrypted data to %s unasked", cause, st.URL(""))
}

// findNewestData returns the data object of the newest backup. Its key tells whether it is encrypted, so a backup counts even if
// its manifest is in cold storage. The time in a manifest takes precedence, because a copy of the bucket has other modification times.
func (inv *Inventory) findNewestData() (newest backupformat.Object, found bool) {
	var newestTime time.Time
	for _, c := range inv.backups {
		if strings.Count(string(c.Name), "/") != 2 { // It belongs to a store with a longer prefix.
			continue
		}

		at := c.CreatedAt
		if c.problem != nil {
			at = c.storedAt
		}
		for _, key := range c.Name.DataKeys() {
			if _, exists := inv.data[key]; exists && (!found || at.After(newestTime)) {
				newest, newestTime, found = backupformat.ParseObject(key), at, true
			}
		}
	}
	return newest, found
}
