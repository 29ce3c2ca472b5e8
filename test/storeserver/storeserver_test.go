//go:build stores

package storeserver_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"math/bits"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/quorate/quorate/test/storeserver"
)

// TestObjects verifies that objects can be written, listed, read and deleted, and that they survive a server crash.
func TestObjects(t *testing.T) {
	server := startLoopbackServer(t)
	c, content := server.newClient(), patternBytes(1<<20)
	must(t, c.CreateBucket(t.Context())) // creating the bucket is idempotent
	must(t, c.Write(t.Context(), "daily/a.db", patternBytes(10)))
	must(t, c.Write(t.Context(), "daily/a.db", content))
	must(t, c.Write(t.Context(), "daily/a.json", nil))
	must(t, c.Write(t.Context(), "other", content))
	server.restart(func(*storeserver.Options) {})
	c = server.newClient()
	if got := listKeys(t, c, "daily/"); !slices.Equal(got, []string{"daily/a.db", "daily/a.json"}) {
		t.Errorf("listed %q", got)
	}
	if got, err := c.Read(t.Context(), "daily/a.db"); err != nil || !bytes.Equal(got, content) {
		t.Errorf("read %d bytes, %v", len(got), err)
	}
	must(t, c.Delete(t.Context(), "daily/a.db"))
	must(t, c.Delete(t.Context(), "daily/a.db")) // deleting is idempotent
	if got := listKeys(t, c, ""); !slices.Equal(got, []string{"daily/a.json", "other"}) {
		t.Errorf("listed %q", got)
	}
	if _, err := c.Read(t.Context(), "daily/a.db"); storeserver.ErrorCode(err) != "NoSuchKey" {
		t.Errorf("read what was deleted: %v", err)
	}
}

// TestFlipBit verifies that the server's metadata does not reveal a flipped bit.
func TestFlipBit(t *testing.T) {
	server := startLoopbackServer(t)
	c, content := server.newClient(), patternBytes(1<<20)
	must(t, c.Write(t.Context(), "a.db", content))
	before, err := c.List(t.Context(), "")
	must(t, err)
	must(t, server.dataDir.FlipBit(bucket, "a.db", 1<<19, 3))
	after, err := c.List(t.Context(), "")
	must(t, err)
	if !slices.Equal(before, after) {
		t.Errorf("listed %v, before the damage %v", after, before)
	}
	got, err := c.Read(t.Context(), "a.db")
	must(t, err)
	if n := countDifferingBits(t, got, content); n != 1 || got[1<<19] != content[1<<19]^8 {
		t.Errorf("%d bits differ", n)
	}
	if err := server.dataDir.FlipBit(bucket, "a.db", 1<<20, 0); err == nil {
		t.Error("a bit beyond the end was flipped")
	}
}

// TestTamper verifies that Tamper changes exactly one bit, and that the object stays readable.
func TestTamper(t *testing.T) {
	server := startLoopbackServer(t)
	c, content := server.newClient(), patternBytes(1000)
	must(t, c.Write(t.Context(), "a.db", content))
	must(t, c.Tamper(t.Context(), "a.db", 999, 0))
	got, err := c.Read(t.Context(), "a.db")
	must(t, err)
	if n := countDifferingBits(t, got, content); n != 1 || got[999] != content[999]^1 {
		t.Errorf("%d bits differ", n)
	}
	if err := c.Tamper(t.Context(), "a.db", 1000, 0); err == nil {
		t.Error("a bit beyond the end was flipped")
	}
}

// TestRefused verifies the error that a client gets for each kind of rejected request.
func TestRefused(t *testing.T) {
	server := startLoopbackServer(t)
	must(t, server.newClient().Write(t.Context(), "kept", patternBytes(10)))
	otherCert, err := storeserver.NewCertificate("127.0.0.1")
	must(t, err)
	write := func(change func(*storeserver.ClientConfig)) error {
		return server.newClient(change).Write(t.Context(), "new", patternBytes(10))
	}
	for name, c := range map[string]struct {
		change func(*storeserver.ClientConfig)
		code   string
	}{
		"wrong secret": {func(a *storeserver.ClientConfig) { a.SecretAccessKey = "wrong" }, "SignatureDoesNotMatch"},
		"unknown key":  {func(a *storeserver.ClientConfig) { a.AccessKeyID = "NOBODY" }, "XAdminUserNotFound"}, // AWS: InvalidAccessKeyId
		"other bucket": {func(a *storeserver.ClientConfig) { a.Bucket = "elsewhere" }, "NoSuchBucket"},
		"untrusted CA": {func(a *storeserver.ClientConfig) { a.CA = otherCert.CA }, ""},
	} {
		if err := write(c.change); err == nil || storeserver.ErrorCode(err) != c.code {
			t.Errorf("%s: code %q: %v", name, storeserver.ErrorCode(err), err)
		} else if strings.Contains(err.Error(), secretKey) {
			t.Errorf("%s: the error leaks the secret: %v", name, err)
		}
	}
	err = write(func(a *storeserver.ClientConfig) { a.CA = otherCert.CA })
	if _, ok := errors.AsType[x509.UnknownAuthorityError](err); !ok {
		t.Errorf("untrusted certificate: %v", err)
	}
	err = write(func(a *storeserver.ClientConfig) { a.Endpoint = strings.Replace(a.Endpoint, "https", "http", 1) })
	if err == nil {
		t.Error("the server takes plain text")
	}
	if got := listKeys(t, server.newClient(), ""); !slices.Equal(got, []string{"kept"}) {
		t.Errorf("there are %q", got)
	}
}

// TestRefusedWhileSending verifies that a client gets the error code even if the server rejects the request after the
// headers, while the body is still being sent.
func TestRefusedWhileSending(t *testing.T) {
	server := startLoopbackServer(t)
	var clients sync.WaitGroup
	for delay := time.Duration(0); delay < 80*time.Millisecond; delay += 5 * time.Millisecond {
		c := server.newClient(func(a *storeserver.ClientConfig) {
			a.SecretAccessKey = "wrong"
			a.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
				conn, err := (&net.Dialer{}).DialContext(ctx, network, address)
				if err != nil {
					return nil, err
				}
				return slowConn{conn, delay}, nil
			}
		})
		clients.Go(func() {
			if err := c.Write(t.Context(), "new", patternBytes(10)); storeserver.ErrorCode(err) != "SignatureDoesNotMatch" {
				t.Errorf("with %s after each write: %v", delay, err)
			}
		})
	}
	clients.Wait()
}

// TestReadOnly verifies that a read-only server allows reads and rejects all writes.
func TestReadOnly(t *testing.T) {
	server := startLoopbackServer(t)
	must(t, server.newClient().Write(t.Context(), "kept", patternBytes(10)))
	server.restart(func(o *storeserver.Options) { o.ReadOnly = true })
	c := server.newClient()
	_, uploadErr := c.BeginUpload(t.Context(), "kept")
	for op, err := range map[string]error{
		"write": c.Write(t.Context(), "kept", nil), "delete": c.Delete(t.Context(), "kept"), "begin an upload": uploadErr,
	} {
		if storeserver.ErrorCode(err) != "AccessDenied" {
			t.Errorf("%s: %v", op, err)
		}
	}
	if got, err := c.Read(t.Context(), "kept"); err != nil || !bytes.Equal(got, patternBytes(10)) {
		t.Errorf("read %q, %v", got, err)
	}
	server.restart(func(o *storeserver.Options) { o.ReadOnly = false })
	must(t, server.newClient().Write(t.Context(), "kept", nil))
}

// TestStoppedServer verifies that the health check needs no credentials, and that a stopped server causes a connection
// error.
func TestStoppedServer(t *testing.T) {
	server := startLoopbackServer(t)
	if status, err := server.getHealthStatus(); err != nil || status != http.StatusOK {
		t.Errorf("health: %d, %v", status, err)
	}
	server.stop()
	if err := server.newClient().Write(t.Context(), "new", nil); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("write: %v", err)
	}
	if status, err := server.getHealthStatus(); err == nil {
		t.Errorf("health of a stopped server: %d", status)
	}
}

// TestInterruptedWrite verifies that an interrupted write leaves the old object unchanged. An interrupted multipart
// upload keeps its completed parts, unlisted, until it is aborted.
func TestInterruptedWrite(t *testing.T) {
	server := startLoopbackServer(t)
	c, old := server.newClient(), patternBytes(100)
	must(t, c.Write(t.Context(), "single", old))
	if err := server.newFailingClient(4<<20).Write(t.Context(), "single", patternBytes(8<<20)); err == nil {
		t.Error("a write that was cut off has no error")
	}
	if got, err := c.Read(t.Context(), "single"); err != nil || !bytes.Equal(got, old) {
		t.Errorf("read %d bytes, %v", len(got), err)
	}
	id, err := server.newFailingClient(8<<20).BeginUpload(t.Context(), "large", patternBytes(6<<20), patternBytes(6<<20))
	if err == nil || id == "" {
		t.Errorf("an upload that was cut off: %q, %v", id, err)
	}
	if err := server.newFailingClientWithHook(server.stop, 2<<20).Write(t.Context(), "killed", patternBytes(8<<20)); err == nil {
		t.Error("a write to a server that was killed in the middle has no error")
	}
	server.restart(func(*storeserver.Options) {})
	c = server.newClient()
	if got := listKeys(t, c, ""); !slices.Equal(got, []string{"single"}) {
		t.Errorf("listed %q", got)
	}
	uploads, err := c.Uploads(t.Context())
	must(t, err)
	if len(uploads) != 1 || uploads[0].Key != "large" || uploads[0].ID != id || !slices.Equal(uploads[0].Parts, []int64{6 << 20}) {
		t.Fatalf("left over: %+v", uploads)
	}
	must(t, c.AbortUpload(t.Context(), "large", id))
	if uploads, err := c.Uploads(t.Context()); err != nil || len(uploads) > 0 {
		t.Errorf("left over after the abort: %+v, %v", uploads, err)
	}
	if size := server.usedBytes(); size > 1<<20 {
		t.Errorf("the directory still holds %d bytes", size)
	}
}

// TestCompleteUpload verifies that a completed upload is the concatenation of its parts.
func TestCompleteUpload(t *testing.T) {
	server := startLoopbackServer(t)
	c, first, second := server.newClient(), patternBytes(5<<20), patternBytes(77)
	id, err := c.BeginUpload(t.Context(), "large", first, second)
	must(t, err)
	must(t, c.CompleteUpload(t.Context(), "large", id))
	got, err := c.Read(t.Context(), "large")
	if err != nil || !bytes.Equal(got, slices.Concat(first, second)) {
		t.Errorf("read %d bytes, %v", len(got), err)
	}
	if uploads, err := c.Uploads(t.Context()); err != nil || len(uploads) > 0 {
		t.Errorf("left over: %+v, %v", uploads, err)
	}
}

// TestFill verifies that Fill leaves the requested space free, and that Release frees the rest.
func TestFill(t *testing.T) {
	dataDir := storeserver.DataDir(t.TempDir())
	const fillBytes = 64 << 20
	free, err := dataDir.FreeBytes()
	must(t, err)
	must(t, dataDir.Fill(free-fillBytes))
	freeAfter, err := dataDir.FreeBytes()
	must(t, err)
	if allocated := free - freeAfter; allocated < fillBytes/2 || allocated > 2*fillBytes { // other processes also use the disk
		t.Errorf("%d bytes are taken, not %d", allocated, fillBytes)
	}
	must(t, dataDir.Fill(freeAfter+fillBytes)) // does nothing, because less space is free already
	must(t, dataDir.Release())
	must(t, dataDir.Release()) // releasing is idempotent
	if entries, err := os.ReadDir(string(dataDir)); err != nil || len(entries) > 0 {
		t.Errorf("left over: %v, %v", entries, err)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func listKeys(t *testing.T, c *storeserver.Client, prefix string) []string {
	t.Helper()
	objects, err := c.List(t.Context(), prefix)
	must(t, err)
	var found []string
	for _, o := range objects {
		found = append(found, o.Key)
	}
	return found
}

func countDifferingBits(t *testing.T, a, b []byte) int {
	t.Helper()
	if len(a) != len(b) {
		t.Fatalf("%d bytes and %d bytes", len(a), len(b))
	}
	n := 0
	for i := range a {
		n += bits.OnesCount8(a[i] ^ b[i])
	}
	return n
}

// getHealthStatus returns the HTTP status of an unauthenticated health check.
func (l *loopbackServer) getHealthStatus() (int, error) {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(l.certificate.CA)
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}}
	defer client.CloseIdleConnections()
	response, err := client.Get("https://" + l.options.Listen + storeserver.HealthPath)
	if err != nil {
		return 0, err
	}
	return response.StatusCode, response.Body.Close()
}

// usedBytes returns the total size of the files in the data directory.
func (l *loopbackServer) usedBytes() int64 {
	var size int64
	err := filepath.Walk(string(l.dataDir), func(_ string, i os.FileInfo, err error) error {
		if err == nil && i.Mode().IsRegular() {
			size += i.Size()
		}
		return err
	})
	must(l.t, err)
	return size
}

// newFailingClient returns a client whose connection is reset after it has sent maxBytes.
func (l *loopbackServer) newFailingClient(maxBytes int) *storeserver.Client {
	return l.newFailingClientWithHook(func() {}, maxBytes)
}

// newFailingClientWithHook is like newFailingClient, and calls beforeReset just before the reset.
func (l *loopbackServer) newFailingClientWithHook(beforeReset func(), maxBytes int) *storeserver.Client {
	return l.newClient(func(a *storeserver.ClientConfig) {
		a.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
			if maxBytes <= 0 {
				return nil, net.ErrClosed
			}
			c, err := (&net.Dialer{}).DialContext(ctx, network, address)
			if err != nil {
				return nil, err
			}
			return &failingConn{c.(*net.TCPConn), &maxBytes, beforeReset}, nil
		}
	})
}

type failingConn struct {
	*net.TCPConn
	remainingBytes *int
	beforeReset    func()
}

func (c *failingConn) Write(b []byte) (int, error) {
	n, err := c.TCPConn.Write(b[:min(len(b), *c.remainingBytes)])
	if *c.remainingBytes -= n; *c.remainingBytes <= 0 && err == nil {
		c.beforeReset()
		_ = c.SetLinger(0)
		_ = c.Close()
		err = net.ErrClosed
	}
	return n, err
}

// slowConn simulates the connection of a client on a busy machine.
type slowConn struct {
	net.Conn
	writeDelay time.Duration
}

func (c slowConn) Write(b []byte) (int, error) {
	defer time.Sleep(c.writeDelay)
	return c.Conn.Write(b)
}

func (c slowConn) Read(b []byte) (int, error) {
	time.Sleep(5 * time.Millisecond)
	return c.Conn.Read(b[:min(len(b), 256)])
}
