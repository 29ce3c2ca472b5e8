package bulkconn

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
)

type countingConn struct {
	net.Conn
	writes *atomic.Int64
}

func (c countingConn) Write(p []byte) (int, error) {
	c.writes.Add(1)
	return c.Conn.Write(p)
}

// TestUpload sends a body through both sides, which must arrive whole with far fewer writes than records.
func TestUpload(t *testing.T) {
	body := make([]byte, 3*bulkAfterBytes+5)
	_, _ = rand.Read(body)

	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		hash := sha256.New()
		_, _ = io.Copy(hash, r.Body)
		_, _ = w.Write(hash.Sum(nil))
	}))
	server.Listener = Listener{server.Listener}
	server.StartTLS()
	defer server.Close()

	var writes atomic.Int64
	config := server.Client().Transport.(*http.Transport).TLSClientConfig.Clone()
	config.ServerName = "127.0.0.1"
	transport := &http.Transport{WriteBufferSize: BufferBytes, DialTLSContext: func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return Client(ctx, countingConn{conn, &writes}, config)
	}}
	defer transport.CloseIdleConnections()

	response, err := (&http.Client{Transport: transport}).Post(server.URL, "", bytes.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()

	const records = 3 * bulkAfterBytes / (16 << 10)
	got, err := io.ReadAll(response.Body)
	if want := sha256.Sum256(body); err != nil || !bytes.Equal(got, want[:]) || writes.Load() > records/8 {
		t.Errorf("after %d writes, the server has the checksum %x: %v", writes.Load(), got, err)
	}
}
