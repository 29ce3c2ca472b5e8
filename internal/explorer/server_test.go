package explorer

import (
	"bufio"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"
)

// TestSharedPortIsBounded verifies the limits on header size and connections. They matter because net/http reads
// headers before authentication.
func TestSharedPortIsBounded(t *testing.T) {
	t.Parallel()
	listener := listen(t)
	go func() {
		_ = (&Server{Shared: true, IsAllowedHost: func(string) bool { return false }}).Serve(t.Context(), listener)
	}()
	sendHeader := func(header string) (net.Conn, int) {
		conn, err := net.Dial("tcp", listener.Addr().String())
		must(t, err)
		t.Cleanup(func() { _ = conn.Close() })
		_ = conn.SetDeadline(time.Now().Add(time.Minute))
		_, _ = io.WriteString(conn, "GET / HTTP/1.1\r\nHost: x\r\nX: "+header+"\r\n\r\n")
		resp, err := http.ReadResponse(bufio.NewReader(conn), nil)
		must(t, err)
		_ = resp.Body.Close()
		return conn, resp.StatusCode
	}
	if _, status := sendHeader(strings.Repeat("a", 32<<10)); status != http.StatusRequestHeaderFieldsTooLarge {
		t.Errorf("a long header gets status %d", status)
	}
	oldest, _ := sendHeader("")
	for range maxSharedConnections {
		sendHeader("")
	}
	if _, err := io.ReadAll(oldest); errors.Is(err, os.ErrDeadlineExceeded) {
		t.Error("all connections are kept")
	}
}
