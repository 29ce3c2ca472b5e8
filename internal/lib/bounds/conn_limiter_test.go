package bounds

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

// testServer is an HTTP server configured by LimitServer. Its handler for /wait blocks until the request is canceled.
type testServer struct {
	t                               *testing.T
	address                         string
	requestStarted, requestCanceled chan struct{}
}

func startTestServer(t *testing.T) testServer {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := testServer{t, listener.Addr().String(), make(chan struct{}), make(chan struct{})}
	server := LimitServer(&http.Server{ReadHeaderTimeout: time.Hour, Handler: http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/wait" {
			close(s.requestStarted)
			<-r.Context().Done()
			close(s.requestCanceled)
		}
	})})
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(func() { _ = server.Close() })
	return s
}

// dial connects from the address 127.0.0.host.
func (s testServer) dial(host byte) net.Conn {
	conn, err := (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, host)}}).Dial("tcp", s.address)
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { _ = conn.Close() })
	_ = conn.SetDeadline(time.Now().Add(time.Minute))
	return conn
}

// getStatus sends a request and returns the status code, or 0 if there is no response.
func getStatus(conn net.Conn, header string) int {
	_, _ = io.WriteString(conn, "GET / HTTP/1.1\r\nHost: x\r\nX: "+header+"\r\n\r\n")
	resp, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		return 0
	}
	_ = resp.Body.Close()
	return resp.StatusCode
}

func waitForClose(conn net.Conn) bool {
	_, err := io.ReadAll(conn)
	return !errors.Is(err, os.ErrDeadlineExceeded)
}

func TestOnePodLosesOnlyItsOwnConnections(t *testing.T) {
	server := startTestServer(t)
	existingConn := server.dial(2)
	var flood []net.Conn
	for range 2 * defaultMaxConns {
		flood = append(flood, server.dial(3))
	}
	for i, conn := range flood[:defaultMaxConns+1] {
		if !waitForClose(conn) {
			t.Fatalf("connection %d of the flood is kept", i)
		}
	}
	if oldStatus, newStatus := getStatus(existingConn, ""), getStatus(server.dial(2), ""); oldStatus != http.StatusOK || newStatus != http.StatusOK {
		t.Errorf("another address gets %d on its old connection, and %d on a new one", oldStatus, newStatus)
	}
}

func TestManyPodsDoNotKeepTheKubeletOut(t *testing.T) {
	server := startTestServer(t)
	oldest := server.dial(10)
	for host := range byte(defaultMaxConns) {
		server.dial(11 + host)
	}
	if status := getStatus(server.dial(2), ""); status != http.StatusOK || !waitForClose(oldest) {
		t.Errorf("the probe gets %d, or the oldest connection is kept", status)
	}
}

func TestClosedConnectionsMakeRoom(t *testing.T) {
	server := startTestServer(t)
	firstConn := server.dial(2)
	for range 2 * defaultMaxConns {
		conn := server.dial(2)
		_, _ = io.WriteString(conn, "GET / HTTP/1.0\r\n\r\n")
		waitForClose(conn)
	}
	if status := getStatus(firstConn, ""); status != http.StatusOK {
		t.Errorf("the first connection gets %d", status)
	}
}

// TestRequestEndsWithItsConnection verifies that evicting a connection cancels its request. net/http does not detect a
// closed connection while the request body is still unread.
func TestRequestEndsWithItsConnection(t *testing.T) {
	server := startTestServer(t)
	_, _ = io.WriteString(server.dial(3), "GET /wait HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\n\r\n")
	<-server.requestStarted
	for range defaultMaxConns {
		server.dial(3)
	}
	select {
	case <-server.requestCanceled:
	case <-time.After(time.Minute):
		t.Error("the request was not canceled")
	}
}

func TestLongHeaderIsRefused(t *testing.T) {
	if status := getStatus(startTestServer(t).dial(2), strings.Repeat("a", 2*MaxHeaderBytes)); status != http.StatusRequestHeaderFieldsTooLarge {
		t.Errorf("got %d", status)
	}
}
