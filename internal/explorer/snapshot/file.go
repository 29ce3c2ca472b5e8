package snapshot

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	bolt "go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"
	"google.golang.org/grpc"
	"google.golang.org/grpc/test/bufconn"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
)

// File is an open snapshot.
type File struct {
	// Revision is the latest revision in the snapshot, and Keys is the number of keys at that revision.
	Revision, Keys int64
	// Size is the size of the database, in bytes.
	Size int64
	// Verified is false for a member's database file, which has no checksum.
	Verified bool
	// MemberIDs lists the members that the cluster had. It is empty if the database names none.
	MemberIDs []uint64

	db *bolt.DB
	// tx is the only transaction. If the file were truncated, bbolt would fault in a new one while it holds its locks.
	tx *bolt.Tx
	mu sync.Mutex // mu guards tx.
	index
	server   *grpc.Server
	listener *bufconn.Listener
	// unpackedPath is the temporary copy of a compressed file, or empty.
	unpackedPath string
}

const damageAdvice = "Copy or download the file again, or use another snapshot"

// Open verifies and indexes a file: the output of etcdctl snapshot save, plain or compressed, or the database of a
// stopped member. The caller must close the File.
func Open(ctx context.Context, path string) (*File, error) {
	f := &File{}
	plainPath, err := f.verify(ctx, path)
	if err == nil {
		err = f.load(ctx, plainPath)
	}
	if err != nil {
		f.Close()
		return nil, fmt.Errorf("cannot open %s: %w", path, err)
	}
	f.removeUnpacked() // Except on Windows, this succeeds, and a killed process leaves no copy.
	f.startServer()
	return f, nil
}

// Close ends all requests and closes the file.
func (f *File) Close() {
	if f.server != nil {
		f.server.Stop()
	}
	if f.tx != nil {
		_ = f.view((*bolt.Tx).Rollback)
		_ = f.db.Close()
	}
	f.removeUnpacked()
}

func (f *File) removeUnpacked() {
	if f.unpackedPath != "" && os.Remove(f.unpackedPath) == nil {
		f.unpackedPath = ""
	}
}

// verify checks the format and the checksum of a file, and returns the path of the uncompressed database.
func (f *File) verify(ctx context.Context, path string) (string, error) {
	stat, err := os.Stat(path)
	switch {
	case err != nil:
		return "", errors.Unwrap(err) // Open names the path.
	case !stat.Mode().IsRegular():
		return "", errors.New("it is not a regular file. In a data directory of etcd, the database is member/snap/db")
	case stat.Size() == 0:
		return "", errors.New("it is empty. " + damageAdvice)
	}
	content, err := os.Open(path)
	if err != nil {
		return "", errors.Unwrap(err)
	}
	defer content.Close()
	defer context.AfterFunc(ctx, func() { _ = content.Close() })()
	file := stream.File{Content: content, Size: stat.Size()}
	format, err := stream.Detect(file)
	f.Verified = !format.IsBare
	switch {
	case err != nil, format.IsBare:
		return path, err
	case format.IsPlain:
		return path, copyVerified(io.Discard, file)
	case format.IsEncrypted:
		return "", fmt.Errorf("it is %s. Decrypt it first. For a backup of Quorate, use `age -d -i KEY_FILE`, or --backup with the name of its EtcdBackup",
			format.Name)
	case !format.IsCompressed:
		return "", fmt.Errorf("it is %s, not an etcd snapshot. Use the output of `etcdctl snapshot save`: plain, gzip, zstd or zip", format.Name)
	}
	unpacked, err := os.CreateTemp("", "quorate-snapshot-")
	if err != nil {
		return "", err
	}
	f.unpackedPath = unpacked.Name()
	return f.unpackedPath, errors.Join(copyVerified(unpacked, file), unpacked.Close())
}

func copyVerified(dst io.Writer, file stream.File) error {
	reader, err := stream.NewFileReader(file)
	if err == nil {
		defer reader.Close()
		_, err = io.Copy(dst, reader)
	}
	switch failure, ok := errors.AsType[*backupformat.Error](err); {
	case !ok:
		return err
	case failure.Reason == backupformat.Damaged:
		return fmt.Errorf("%w. %s", err, damageAdvice)
	}
	return errors.New("it does not unpack to a single snapshot of at most 16 GiB. Unpack it yourself, and open the database inside")
}

// load opens the database and builds the index.
func (f *File) load(ctx context.Context, path string) error {
	stat, err := os.Stat(path)
	if err != nil {
		return err
	}
	err = catchDamage(func() (err error) {
		f.db, err = bolt.Open(path, 0, &bolt.Options{ReadOnly: true, Timeout: 200 * time.Millisecond})
		if err == nil {
			f.tx, err = f.db.Begin(false)
		}
		return err
	})
	switch {
	case errors.Is(err, bolterrors.ErrTimeout):
		return errors.New("a running etcd has locked it. Use --endpoints, or `etcdctl snapshot save`")
	case errors.Is(err, bolterrors.ErrInvalid), errors.Is(err, bolterrors.ErrChecksum):
		return newDamageError(err)
	case err != nil:
		return err
	}
	return f.view(func(tx *bolt.Tx) error {
		if f.Size = tx.Size(); f.Size > stat.Size() {
			return newDamageError(fmt.Sprintf("it was cut after %d of %d bytes", stat.Size(), f.Size))
		}
		return f.buildIndex(ctx, tx)
	})
}
