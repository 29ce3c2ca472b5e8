// Package bulkconn moves gigabytes over TLS with few system calls. crypto/tls makes one for each record of 16 KiB, and each takes
// its packet through the whole network stack of a node. It imports no other Quorate package.
package bulkconn

import (
	"bufio"
	"context"
	"crypto/tls"
	"io"
	"net"
	"sync"
)

const (
	// BufferBytes is the most that one system call moves. A caller should write this much at a time.
	BufferBytes = 256 << 10
	// bulkAfterBytes keeps the buffer from the many connections that move little.
	bulkAfterBytes = 4 << 20
)

// BufferReads returns a connection, for use below TLS, that reads ahead once it has received much.
func BufferReads(conn net.Conn) net.Conn { return &readingConn{Conn: conn} }

type readingConn struct {
	net.Conn
	received int
	// buffered is nil until bulkAfterBytes were received.
	buffered *bufio.Reader
}

// Read implements net.Conn.
func (c *readingConn) Read(p []byte) (int, error) {
	if c.buffered != nil {
		return c.buffered.Read(p)
	}

	n, err := c.Conn.Read(p)
	if c.received += n; c.received >= bulkAfterBytes {
		c.buffered = bufio.NewReaderSize(c.Conn, BufferBytes)
	}
	return n, err
}

// Listener applies BufferReads to each connection.
type Listener struct{ net.Listener }

// Accept implements net.Listener.
func (l Listener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return BufferReads(conn), nil
}

// Client completes a TLS handshake, and returns a connection that sends all records of one Write together. If it fails, it closes conn.
func Client(ctx context.Context, conn net.Conn, config *tls.Config) (net.Conn, error) {
	records := &gatheringConn{Conn: conn}
	secured := tls.Client(records, config)
	if err := secured.HandshakeContext(ctx); err != nil {
		_ = conn.Close()
		return nil, err
	}
	return &writingConn{Conn: secured, records: records}, nil
}

// writingConn is the side above TLS.
type writingConn struct {
	net.Conn
	records *gatheringConn
}

// Close implements net.Conn. It sends no alert, which would wait for a Write to a peer that does not read.
func (c *writingConn) Close() error { return c.records.Close() }

// ReadFrom implements io.ReaderFrom. net/http would otherwise copy a body of a known length in pieces of 32 KiB.
func (c *writingConn) ReadFrom(src io.Reader) (int64, error) {
	return io.CopyBuffer(struct{ io.Writer }{c}, src, make([]byte, BufferBytes))
}

// Write implements net.Conn.
func (c *writingConn) Write(p []byte) (int, error) {
	c.records.gather()
	n, err := c.Conn.Write(p)
	if flushErr := c.records.flush(); flushErr != nil {
		return 0, flushErr
	}
	return n, err
}

// gatheringConn is the side below TLS. That also writes on its own, for alerts and new keys.
type gatheringConn struct {
	net.Conn

	mu          sync.Mutex
	isGathering bool
	pending     []byte
}

func (c *gatheringConn) gather() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.isGathering = true
}

// Write implements net.Conn.
func (c *gatheringConn) Write(p []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if !c.isGathering {
		return c.Conn.Write(p)
	}
	c.pending = append(c.pending, p...)
	return len(p), nil
}

func (c *gatheringConn) flush() error {
	c.mu.Lock()
	defer c.mu.Unlock()

	_, err := c.Conn.Write(c.pending)
	c.isGathering, c.pending = false, c.pending[:0]
	return err
}
