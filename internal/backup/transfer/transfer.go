// Package transfer sends a plain snapshot from a Job to the plugin, through a port-forward. Relay carries connections to etcd in the same way.
//
// The plugin sends a random token, of which the Job knows only the hash. The Job answers with empty headers while it prepares
// the snapshot, then with a header that has its size and checksum, and with the snapshot in zstd.
// It reports a failure by its termination message, like every Job.
package transfer

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

// Port is the port on which the Job listens, on the loopback interface of its pod.
const Port = "2383"

const (
	tokenTimeout = 10 * time.Second
	// idleTimeout is how long each side waits for the other. It ends the Job of a plugin that was killed.
	idleTimeout = 2 * time.Minute
	// keepAliveInterval is also shorter than the idle timeout of usual load balancers in front of the API server.
	keepAliveInterval = 10 * time.Second
	windowBytes       = 4 << 20
)

// header announces a snapshot. It is zero while the Job prepares that.
type header struct {
	Size int64
	// SHA256 is in hexadecimal digits.
	SHA256 [2 * sha256.Size]byte
}

// Token authenticates the plugin. Without it, the permission to forward ports would be enough to read the backup.
type Token [32]byte

// NewToken returns a random Token.
func NewToken() (t Token) {
	_, _ = rand.Read(t[:])
	return t
}

// Hash returns the value for Accept, which is no secret.
func (t Token) Hash() string { return fmt.Sprintf("%x", sha256.Sum256(t[:])) }

// Accept returns the first connection that presents the token, and closes the listener.
func Accept(ctx context.Context, listener net.Listener, tokenHash string) (net.Conn, error) {
	defer listener.Close()
	ctx, cancel := context.WithTimeout(ctx, idleTimeout)
	defer cancel()
	context.AfterFunc(ctx, func() { _ = listener.Close() })
	for {
		conn, err := listener.Accept()
		if err != nil {
			return nil, backupformat.Interrupted.Errorf("kubectl quorate has not connected: %v. Check that kubectl port-forward works", cmp.Or(ctx.Err(), err))
		}
		var token Token
		_ = conn.SetDeadline(time.Now().Add(tokenTimeout))
		if _, err := io.ReadFull(conn, token[:]); err == nil && token.Hash() == tokenHash {
			return conn, nil
		}
		_ = conn.Close()
	}
}

// KeepAlive tells the receiver to wait until stop is called, because a merge can take far longer than idleTimeout. It must precede
// Send. It calls onLost if the connection fails.
func KeepAlive(conn net.Conn, onLost func()) (stop func()) {
	done := make(chan struct{})
	var wg sync.WaitGroup
	wg.Go(func() {
		for binary.Write(idleConn{conn}, binary.BigEndian, header{}) == nil {
			select {
			case <-done:
				return
			case <-time.After(keepAliveInterval):
			}
		}
		onLost()
	})
	return func() { close(done); wg.Wait() }
}

// Send writes a snapshot. It then waits until the receiver closes the connection, because the end of the
// pod would discard the data in transit. Errors of the connection have the reason Interrupted.
func Send(conn net.Conn, plain backupformat.Content, snapshot io.Reader) error {
	link, h := idleConn{conn}, header{Size: plain.Size}
	copy(h.SHA256[:], plain.SHA256)
	if err := binary.Write(link, binary.BigEndian, h); err != nil {
		return err
	}
	encoder, err := zstd.NewWriter(link, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(windowBytes))
	if err != nil {
		return err
	}
	if _, err := io.Copy(encoder, snapshot); err != nil {
		return err
	}
	if err := encoder.Close(); err != nil {
		return err
	}
	_, _ = link.Read(make([]byte, 1))
	return nil
}

// Request presents the token, and returns once the Job has accepted it.
func Request(conn net.Conn, token Token) (err error) {
	if _, err = (idleConn{conn}).Write(token[:]); err == nil {
		err = binary.Read(idleConn{conn}, binary.BigEndian, &header{})
	}
	return err
}

// AwaitSnapshot returns the size and the checksum that the Job announces. Until then, it calls onAlive at each sign of life.
func AwaitSnapshot(conn net.Conn, onAlive func()) (backupformat.Content, error) {
	for {
		var h header
		if err := binary.Read(idleConn{conn}, binary.BigEndian, &h); err != nil {
			return backupformat.Content{}, fmt.Errorf("the connection ended before the download began: %w", err)
		}
		if h == (header{}) {
			onAlive()
			continue
		}
		if _, err := hex.DecodeString(string(h.SHA256[:])); err != nil || h.Size <= 0 {
			return backupformat.Content{}, errors.New("the Job's answer is invalid. Check that --image is of this release")
		}
		return backupformat.Content{Size: h.Size, SHA256: string(h.SHA256[:])}, nil
	}
}

// Receive copies the requested snapshot to dst. It fails unless the snapshot has the wanted size and checksum.
func Receive(dst io.Writer, conn net.Conn, want backupformat.Content) error {
	decoder, err := zstd.NewReader(idleConn{conn}, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(windowBytes))
	if err != nil {
		return err
	}
	defer decoder.Close()
	hash := sha256.New()
	if n, err := io.CopyN(io.MultiWriter(dst, hash), decoder, want.Size); err != nil {
		return fmt.Errorf("the download ended after %d of %d bytes: %w", n, want.Size, err)
	}
	if got := fmt.Sprintf("%x", hash.Sum(nil)); got != want.SHA256 {
		return fmt.Errorf("the download has SHA-256 %s, but %s was recorded", got, want.SHA256)
	}
	return nil
}

// idleConn applies idleTimeout to each read and write.
type idleConn struct{ conn net.Conn }

// Read implements io.Reader.
func (c idleConn) Read(p []byte) (int, error) {
	_ = c.conn.SetDeadline(time.Now().Add(idleTimeout))
	return c.conn.Read(p)
}

// Write implements io.Writer.
func (c idleConn) Write(p []byte) (int, error) {
	_ = c.conn.SetDeadline(time.Now().Add(idleTimeout))
	n, err := c.conn.Write(p)
	if err != nil {
		return n, backupformat.Interrupted.Errorf("the connection was lost: %v. Run the command again", err)
	}
	return n, nil
}
