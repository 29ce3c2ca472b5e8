package writeback

import "io"

const (
	// flushSize is how many bytes are written before the disk is told to take them.
	flushSize = 4 << 20
	// maxUnflushed is how many bytes one sync takes at most: whoever else syncs on that disk waits for all of them.
	maxUnflushed = 16 << 20
)

// File writes a file from its beginning to its end. The disk works while the rest
// comes: left to the last sync it would do so afterwards, all at once, and every other
// user of it would wait.
//
// It has to be a sync. Under a virtual disk, a loop device or a network lies a cache
// that writes out when it likes to, half a minute's worth at once, and only a sync
// reaches through it.
type File struct {
	file      disk
	unflushed int
	syncing   chan error // the sync that is under way; nil without one
	failed    error      // of the first sync that has
}

// disk is what an *os.File is.
type disk interface {
	io.Writer
	Sync() error
}

// New begins; Finish has to be called. The file stays the caller's to close.
func New(file disk) *File { return &File{file: file} }

// Write implements io.Writer. It waits for the disk only where that is far behind: the next
// sync takes along what was written meanwhile. It fails once a sync has.
func (f *File) Write(p []byte) (int, error) {
	if len(f.syncing) > 0 || f.unflushed >= maxUnflushed {
		f.awaitSync()
	}
	if f.failed != nil {
		return 0, f.failed
	}
	n, err := f.file.Write(p)
	if f.unflushed += n; f.unflushed >= flushSize && f.syncing == nil {
		done := make(chan error, 1)
		go func() { done <- f.file.Sync() }()
		f.unflushed, f.syncing = 0, done
	}
	return n, err
}

func (f *File) awaitSync() {
	if f.syncing != nil {
		f.failed, f.syncing = <-f.syncing, nil
	}
}

// Finish waits until all that was written is on the disk. It returns what went wrong
// with a sync: who was told of a failed write by one is not told again by the next.
func (f *File) Finish() error {
	if f.awaitSync(); f.failed != nil {
		return f.failed
	}
	return f.file.Sync()
}
