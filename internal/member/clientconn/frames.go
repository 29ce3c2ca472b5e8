package clientconn

import (
	"bufio"
	"crypto/tls"
	"encoding/binary"
	"io"
	"net"
	"sync"

	"golang.org/x/net/http2"
)

// Call is told what happens to one gRPC call on the wire. gRPC itself reports neither the bytes of an incomplete message, nor
// a response that it keeps after the handler has returned.
type Call interface {
	// Received is called before gRPC sees the bytes. If it returns false, the connection is closed.
	Received(bytes int) bool
	Sent(bytes int)
	End()
}

// frameConn follows the HTTP/2 frames of a connection to the gRPC server, above TLS.
type frameConn struct {
	net.Conn
	reader  io.Reader
	in, out frameScanner
	opening uint32 // the stream of the last headers that were read

	mu    sync.Mutex
	calls map[uint32]Call // nil once the connection is closed
}

// FollowFrames returns the connection that the gRPC server must use for TrackCall to work. The server must not have a read buffer.
func FollowFrames(conn net.Conn) net.Conn {
	f := &frameConn{Conn: conn, reader: conn, in: frameScanner{skip: len(http2.ClientPreface)}, calls: map[uint32]Call{}}
	if _, hasBuffer := conn.(*tls.Conn); !hasBuffer {
		f.reader = bufio.NewReaderSize(conn, 16<<10)
	}
	if c := FromAddr(conn.RemoteAddr()); c != nil {
		c.frames = f
	}
	return f
}

// TrackCall reports to call about the stream whose headers the gRPC server has just read. It must run in the server's tap.
func (c *Conn) TrackCall(call Call) {
	f := c.frames
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.calls == nil {
		call.End()
		return
	}
	f.calls[f.opening] = call
}

func (f *frameConn) Read(b []byte) (int, error) {
	n, err := f.reader.Read(b)
	isAdmitted := true
	f.in.scan(b[:n], func(h http2.FrameHeader) {
		switch h.Type {
		case http2.FrameHeaders:
			f.opening = h.StreamID
		case http2.FrameRSTStream:
			f.endCall(h.StreamID)
		case http2.FrameData:
			if call := f.findCall(h.StreamID); call != nil && !call.Received(int(h.Length)) {
				isAdmitted = false
			}
		}
	})
	if !isAdmitted {
		return 0, net.ErrClosed
	}
	return n, err
}

func (f *frameConn) Write(b []byte) (int, error) {
	f.out.scan(b, func(h http2.FrameHeader) {
		switch {
		case h.Type == http2.FrameRSTStream, h.Type == http2.FrameHeaders && h.Flags.Has(http2.FlagHeadersEndStream):
			f.endCall(h.StreamID)
		case h.Type == http2.FrameData:
			if call := f.findCall(h.StreamID); call != nil {
				call.Sent(int(h.Length))
			}
		}
	})
	return f.Conn.Write(b)
}

func (f *frameConn) findCall(stream uint32) Call {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.calls[stream]
}

func (f *frameConn) endCall(stream uint32) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if call := f.calls[stream]; call != nil {
		delete(f.calls, stream)
		call.End()
	}
}

func (f *frameConn) Close() error {
	f.mu.Lock()
	for _, call := range f.calls {
		call.End()
	}
	f.calls = nil
	f.mu.Unlock()
	return f.Conn.Close()
}

// frameScanner finds the frame headers (RFC 9113, section 4.1) in one direction of a connection.
type frameScanner struct {
	skip   int // bytes until the next header
	header [9]byte
	filled int
}

func (s *frameScanner) scan(b []byte, visit func(http2.FrameHeader)) {
	for len(b) > s.skip {
		n := copy(s.header[s.filled:], b[s.skip:])
		b, s.skip = b[s.skip+n:], 0
		if s.filled += n; s.filled < len(s.header) {
			return
		}
		h := http2.FrameHeader{
			Length: binary.BigEndian.Uint32(s.header[:]) >> 8, Type: http2.FrameType(s.header[3]), Flags: http2.Flags(s.header[4]),
			StreamID: binary.BigEndian.Uint32(s.header[5:]) &^ (1 << 31),
		}
		s.filled, s.skip = 0, int(h.Length)
		visit(h)
	}
	s.skip -= len(b)
}
