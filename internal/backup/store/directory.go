package store

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"strings"
	"syscall"
	"time"

	"github.com/quorate/quorate/internal/lib/writeback"
)

// The files are not world-readable, because backups contain the secrets of the cluster's users.
const (
	directoryMode = 0o750
	objectMode    = 0o640
)

// An object is written to a temporary (partial) file, which listings omit.
const (
	partialPrefix       = "."
	partialSuffix       = ".partial"
	partialRandomLength = 8 // number of random characters before the suffix
)

// errInUse means that the file is locked, as the database of a running member is. A copy would mix data from different
// moments, and would not be a valid database.
var errInUse = &Error{Reason: Unknown, Message: "the file cannot be copied while a process writes to it, such as the etcd whose database it is"}

const writeBufferSize = 256 << 10

// directoryBackend implements backend on a mounted volume. It syncs a file before the file becomes visible, and its
// directory afterwards.
type directoryBackend struct {
	root *os.Root
	// link is os.Root.Link. Tests replace it to simulate a volume without hard links.
	link func(from, to string) error
}

func openDirectory(dir string) (backend, error) {
	// Never create the directory, because that would hide a volume that is not mounted.
	info, err := os.Stat(dir)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) || err == nil && !info.IsDir() {
		return nil, errNoDirectory
	}
	if err != nil {
		return nil, err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	return &directoryBackend{root: root, link: root.Link}, nil
}

func (d *directoryBackend) put(ctx context.Context, key string, ifAbsent bool, src io.Reader) error {
	if ifAbsent {
		// This check only avoids a useless write. The atomic check is the link in publish.
		if _, err := d.root.Lstat(key); err == nil {
			return fs.ErrExist
		}
	}
	if err := d.root.MkdirAll(path.Dir(key), directoryMode); err != nil {
		return err
	}
	partial := partialPathPrefix(key) + rand.Text()[:partialRandomLength] + partialSuffix
	if err := d.writeAndSync(ctx, partial, src); err != nil {
		_ = d.root.Remove(partial)
		return err
	}
	err := d.publish(partial, key, ifAbsent)
	if err != nil || ifAbsent {
		_ = d.root.Remove(partial)
	}
	if err != nil {
		return err
	}
	for dir := path.Dir(key); ; dir = path.Dir(dir) {
		if err := d.syncDir(dir); err != nil || dir == "." {
			return err
		}
	}
}

// writeAndSync creates a file, copies src into it and syncs it.
func (d *directoryBackend) writeAndSync(ctx context.Context, name string, src io.Reader) (err error) {
	f, err := d.root.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, objectMode)
	if err != nil {
		return err
	}
	defer func() {
		if closeErr := f.Close(); err == nil {
			err = closeErr
		}
	}()
	out := writeback.New(f)
	_, err = io.CopyBuffer(out, contextReader{ctx, src}, make([]byte, writeBufferSize))
	return errors.Join(err, out.Finish())
}

// publish gives a completed partial file its final name.
func (d *directoryBackend) publish(partial, key string, ifAbsent bool) error {
	if !ifAbsent {
		return d.root.Rename(partial, key)
	}
	err := d.link(partial, key)
	if !errors.Is(err, syscall.EPERM) && !errors.Is(err, errors.ErrUnsupported) && !errors.Is(err, syscall.EMLINK) {
		return err
	}
	// The volume has no hard links, so reserve the name by creating an empty file exclusively.
	f, err := d.root.OpenFile(key, os.O_WRONLY|os.O_CREATE|os.O_EXCL, objectMode)
	if err != nil {
		return err
	}
	_ = f.Close()
	return d.root.Rename(partial, key)
}

// syncDir makes the entries of a directory durable.
func (d *directoryBackend) syncDir(dir string) error {
	f, err := d.root.Open(dir)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	// Some network file systems cannot sync a directory, and do not need to.
	if err := f.Sync(); err != nil && !errors.Is(err, syscall.EINVAL) && !errors.Is(err, errors.ErrUnsupported) {
		return err
	}
	return nil
}

func (d *directoryBackend) open(_ context.Context, key string, offset int64) (_ io.ReadCloser, _ Object, err error) {
	f, err := d.root.Open(key)
	if err != nil {
		return nil, Object{}, err
	}

	info, err := f.Stat()
	switch {
	case err != nil || !info.Mode().IsRegular():
		err = fs.ErrNotExist
	case errors.Is(syscall.Flock(int(f.Fd()), syscall.LOCK_SH|syscall.LOCK_NB), syscall.EWOULDBLOCK):
		err = errInUse
	default:
		_, err = f.Seek(offset, io.SeekStart)
	}
	if err != nil {
		_ = f.Close()
		return nil, Object{}, err
	}
	return f, Object{Size: info.Size(), ModTime: info.ModTime()}, nil
}

func (d *directoryBackend) stat(_ context.Context, key string) (Object, error) {
	info, err := d.root.Stat(key)
	if err != nil {
		return Object{}, err
	}
	if !info.Mode().IsRegular() {
		return Object{}, fs.ErrNotExist
	}
	tag := fmt.Sprintf("%x-%x", info.ModTime().UnixNano(), info.Size())
	if stat, ok := info.Sys().(*syscall.Stat_t); ok {
		tag = fmt.Sprintf("%s-%x", tag, stat.Ino)
	}
	return Object{Key: key, Size: info.Size(), ModTime: info.ModTime(), Tag: tag}, nil
}

func (d *directoryBackend) list(ctx context.Context, prefix string, _ int, yield func(Object) bool) error {
	return d.walk(ctx, prefix, func(key string, info fs.FileInfo) error {
		if !isPartial(key) && !yield(Object{Key: key, Size: info.Size(), ModTime: info.ModTime()}) {
			return fs.SkipAll
		}
		return nil
	})
}

func (d *directoryBackend) listDirectories(_ context.Context, prefix string) (names []string, _ error) {
	entries, err := fs.ReadDir(d.root.FS(), path.Clean(prefix))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, entry := range entries {
		if entry.IsDir() {
			names = append(names, entry.Name())
		}
	}
	return names, err
}

// walk visits the files whose name begins with prefix.
func (d *directoryBackend) walk(ctx context.Context, prefix string, visit func(key string, info fs.FileInfo) error) error {
	startDir := "."
	if slash := strings.LastIndex(prefix, "/"); slash > 0 {
		startDir = prefix[:slash]
	}
	if _, err := d.root.Stat(startDir); errors.Is(err, fs.ErrNotExist) && startDir != "." {
		return nil
	}
	return fs.WalkDir(d.root.FS(), startDir, func(key string, entry fs.DirEntry, err error) error {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) && path.Base(key) == "lost+found" {
			return nil // deleted during the walk, or ext4's lost+found
		}
		if err != nil {
			return err
		}
		if !entry.Type().IsRegular() || !strings.HasPrefix(key, prefix) {
			return nil
		}
		info, err := entry.Info()
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err != nil {
			return err
		}
		return visit(key, info)
	})
}

// remove deletes an object, and the partial files that killed writers left for its key.
func (d *directoryBackend) remove(ctx context.Context, key string) error {
	prefix := partialPathPrefix(key)
	err := d.walk(ctx, prefix, func(partial string, _ fs.FileInfo) error {
		if !isPartial(partial) || len(partial) != len(prefix)+partialRandomLength+len(partialSuffix) {
			return nil // the file belongs to a longer key
		}
		return d.root.Remove(partial)
	})
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := d.root.Remove(key); err != nil {
		return err
	}
	return d.syncDir(path.Dir(key))
}

func (d *directoryBackend) abortUploads(ctx context.Context, prefix string, before time.Time) (int, error) {
	removed := 0
	err := d.walk(ctx, prefix, func(key string, info fs.FileInfo) error {
		if !isPartial(key) || !info.ModTime().Before(before) {
			return nil
		}
		if err := d.root.Remove(key); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		removed++
		return nil
	})
	return removed, err
}

func (d *directoryBackend) close() error { return d.root.Close() }

// partialPathPrefix returns the path prefix of the partial files for key.
func partialPathPrefix(key string) string {
	return path.Join(path.Dir(key), partialPrefix+path.Base(key)) + "."
}

func isPartial(key string) bool {
	name := path.Base(key)
	return strings.HasPrefix(name, partialPrefix) && strings.HasSuffix(name, partialSuffix)
}

// contextReader fails every read once its context is done.
type contextReader struct {
	ctx context.Context
	src io.Reader
}

// Read implements io.Reader.
func (r contextReader) Read(p []byte) (int, error) {
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	return r.src.Read(p)
}
