package writeback

import "io"

const (
	// flushSize is the number of written bytes after which a background sync starts.
	flushSize = 4 << 20
	// maxUnflushedBytes limits the data that one sync flushes, because any other sync on the same disk has to wait for
	// all of it.
	maxUnflushedBytes = 16 << 20
)

// File writes a file sequentially and syncs it in the background while more data arrives. A single sync at the end
// would flush all data at once and stall every other user of the disk.
//
// A full sync is required. Virtual disks, loop devices and network storage have their own cache, which can write out
// half a minute of data at once, and only a sync flushes that cache.
type File struct {
	file           syncWriter
	unflushedBytes int
	pendingSync    chan error // receives the result of the sync in progress; nil if there is none
	syncErr        error      // error of the first failed sync
}

// syncWriter is the subset of *os.File that File needs.
type syncWriter interface {
	io.Writer
	Sync() error
}

// New returns a File that writes to file. The caller must call Finish, and remains responsible for closing file.
func New(file syncWriter) *File { return &File{file: file} }

// Write implements io.Writer. It waits for a running sync only if maxUnflushedBytes have accumulated. Otherwise the
// next sync covers the data written in the meantime. Write fails after any sync has failed.
func (f *File) Write(p []byte) (int, error) {
	if len(f.pendingSync) > 0 || f.unflushedBytes >= maxUnflushedBytes {
		f.awaitSync()
	}
	if f.syncErr != nil {
		return 0, f.syncErr
	}
	n, err := f.file.Write(p)
	if f.unflushedBytes += n; f.unflushedBytes >= flushSize && f.pendingSync == nil {
		done := make(chan error, 1)
		go func() { done <- f.file.Sync() }()
		f.unflushedBytes, f.pendingSync = 0, done
	}
	return n, err
}

func (f *File) awaitSync() {
	if f.pendingSync != nil {
		f.syncErr, f.pendingSync = <-f.pendingSync, nil
	}
}

// Finish waits until all written data is on disk. It also returns the error of an earlier sync, because the kernel
// reports a failed write only once.
func (f *File) Finish() error {
	if f.awaitSync(); f.syncErr != nil {
		return f.syncErr
	}
	return f.file.Sync()
}
