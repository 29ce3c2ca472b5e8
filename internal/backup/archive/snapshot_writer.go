package archive

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"

	bolt "go.etcd.io/bbolt"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/records"
)

const transactionBytes = 4 << 20

// snapshotWriter writes a database with reproducible bytes. For that, the page size is fixed, and each transaction changes
// one bucket: bbolt writes several in the order of a map.
type snapshotWriter struct {
	db      *bolt.DB
	file    *os.File
	pending records.Rows
}

func newSnapshotWriter(path string) (*snapshotWriter, error) {
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return nil, wrapDiskError(err)
	}
	db, err := bolt.Open(path, 0o600, &bolt.Options{NoSync: true, NoGrowSync: true, PageSize: 4096})
	if err != nil {
		return nil, wrapDiskError(errors.Join(err, file.Close()))
	}
	return &snapshotWriter{db: db, file: file}, nil
}

// put adds a row. The caller must flush before it writes to another bucket.
func (w *snapshotWriter) put(bucket string, key, value []byte) error {
	if w.pending.Add(key, value); len(w.pending) < transactionBytes {
		return nil
	}
	return w.flush(bucket)
}

// flush creates the bucket if necessary, and commits the pending rows to it.
func (w *snapshotWriter) flush(name string) error {
	defer func() { w.pending = w.pending[:0] }()
	return wrapDiskError(w.db.Update(func(tx *bolt.Tx) error {
		bucket, err := tx.CreateBucketIfNotExists([]byte(name))
		if err != nil {
			return err
		}
		bucket.FillPercent = 0.9 // as etcd does for keys
		for key, value := range w.pending.All() {
			if err := bucket.Put(key, value); err != nil {
				return err
			}
		}
		return nil
	}))
}

// finish turns the database into a snapshot, by appending its SHA-256.
func (w *snapshotWriter) finish() (backupformat.Content, error) {
	var size int64
	err := w.db.View(func(tx *bolt.Tx) error {
		size = tx.Size()
		return nil
	})
	hash := sha256.New()
	if err = errors.Join(err, w.db.Close(), w.file.Truncate(size)); err == nil {
		_, err = io.Copy(hash, w.file)
	}
	if err == nil {
		_, err = io.MultiWriter(w.file, hash).Write(hash.Sum(nil))
	}
	return backupformat.Content{Size: size + sha256.Size, SHA256: fmt.Sprintf("%x", hash.Sum(nil))}, wrapDiskError(err)
}

func (w *snapshotWriter) close() { _, _ = w.db.Close(), w.file.Close() }
