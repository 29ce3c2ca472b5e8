package stream

import (
	"io"
	"sync"
)

// readAheadChunks is the number of buffers of bufferSize bytes that are read in advance.
const readAheadChunks = 4

// ReadAhead reads src in the background while the caller hashes and stores earlier data, and merges etcd's small
// messages into large chunks. An error from src is returned after all the bytes that preceded it. Close closes src and
// waits for the background reader to stop.
func ReadAhead(src io.ReadCloser) io.ReadCloser {
	a := &readAheadReader{src: src, chunks: make(chan chunk, readAheadChunks), done: make(chan struct{})}
	a.bufferPool.New = func() any { return new([bufferSize]byte) }
	a.wg.Go(a.readChunks)
	return a
}

// chunk holds n bytes of data, and the read error that followed them, if any.
type chunk struct {
	buffer *[bufferSize]byte
	n      int
	err    error
}

type readAheadReader struct {
	src        io.ReadCloser
	chunks     chan chunk
	done       chan struct{}
	closeOnce  sync.Once
	wg         sync.WaitGroup
	bufferPool sync.Pool

	// current is the chunk that Read is returning, and offset is the position in it.
	current chunk
	offset  int
}

// readChunks reads src until the first error, or until Close is called.
func (a *readAheadReader) readChunks() {
	for {
		c := chunk{buffer: a.bufferPool.Get().(*[bufferSize]byte)}
		for c.n < bufferSize && c.err == nil {
			var n int
			n, c.err = a.src.Read(c.buffer[c.n:])
			c.n += n
		}
		select {
		case a.chunks <- c:
		case <-a.done:
			return
		}
		if c.err != nil {
			return
		}
	}
}

// Read implements io.Reader.
func (a *readAheadReader) Read(p []byte) (int, error) {
	for a.offset == a.current.n {
		if a.current.err != nil {
			return 0, a.current.err
		}
		if a.current.buffer != nil {
			a.bufferPool.Put(a.current.buffer)
		}
		select {
		case a.current = <-a.chunks:
		case <-a.done:
			a.current = chunk{err: io.ErrClosedPipe}
		}
		a.offset = 0
	}
	n := copy(p, a.current.buffer[a.offset:a.current.n])
	a.offset += n
	return n, nil
}

// Close implements io.Closer. It ends a Read that waits, as net/http requires of a request body.
func (a *readAheadReader) Close() error {
	a.closeOnce.Do(func() { close(a.done) })
	err := a.src.Close()
	a.wg.Wait()
	return err
}
