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

// port is a bounded server. Its path /wait answers only when the caller has gone.
type port struct {
	t           *testing.T
	address     string
	began, gone chan struct{}
}

func openPort(t *testing.T) port {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	p := port{t, listener.Addr().String(), make(chan struct{}), make(chan struct{})}
	server := Server(&http.Server{ReadHeaderTimeout: time.Hour, Handler: http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/wait" {
			close(p.began)
			<-r.Context().Done()
			close(p.gone)
		}
	})})
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(func() { _ = server.Close() })
	return p
}

// dial connects from the address 127.0.0.host.
func (p port) dial(host byte) net.Conn {
	conn, err := (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, host)}}).Dial("tcp", p.address)
	if err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(func() { _ = conn.Close() })
	_ = conn.SetDeadline(time.Now().Add(time.Minute))
	return conn
}

// get returns the status of a request, or 0 without an answer.
func get(conn net.Conn, header string) int {
	_, _ = io.WriteString(conn, "GET / HTTP/1.1\r\nHost: x\r\nX: "+header+"\r\n\r\n")
	answer, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		return 0
	}
	_ = answer.Body.Close()
	return answer.StatusCode
}

func closedByServer(conn net.Conn) bool {
	_, err := io.ReadAll(conn)
	return !errors.Is(err, os.ErrDeadlineExceeded)
}

func TestOnePodLosesOnlyItsOwnConnections(t *testing.T) {
	p := openPort(t)
	before := p.dial(2)
	var flood []net.Conn
	for range 2 * maxCallers {
		flood = append(flood, p.dial(3))
	}
	for i, conn := range flood[:maxCallers+1] {
		if !closedByServer(conn) {
			t.Fatalf("connection %d of the flood is kept", i)
		}
	}
	if old, late := get(before, ""), get(p.dial(2), ""); old != http.StatusOK || late != http.StatusOK {
		t.Errorf("another address gets %d on its old connection, and %d on a new one", old, late)
	}
}

func TestManyPodsDoNotKeepTheKubeletOut(t *testing.T) {
	p := openPort(t)
	oldest := p.dial(10)
	for host := range byte(maxCallers) {
		p.dial(11 + host)
	}
	if status := get(p.dial(2), ""); status != http.StatusOK || !closedByServer(oldest) {
		t.Errorf("the probe gets %d, or the oldest connection is kept", status)
	}
}

func TestClosedConnectionsMakeRoom(t *testing.T) {
	p := openPort(t)
	kept := p.dial(2)
	for range 2 * maxCallers {
		conn := p.dial(2)
		_, _ = io.WriteString(conn, "GET / HTTP/1.0\r\n\r\n")
		closedByServer(conn)
	}
	if status := get(kept, ""); status != http.StatusOK {
		t.Errorf("the first connection gets %d", status)
	}
}

// With a body still to come, Go itself does not notice that a connection is closed.
func TestRequestEndsWithItsConnection(t *testing.T) {
	p := openPort(t)
	_, _ = io.WriteString(p.dial(3), "GET /wait HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\n\r\n")
	<-p.began
	for range maxCallers {
		p.dial(3)
	}
	select {
	case <-p.gone:
	case <-time.After(time.Minute):
		t.Error("the request goes on")
	}
}

func TestLongHeaderIsRefused(t *testing.T) {
	if status := get(openPort(t).dial(2), strings.Repeat("a", 2*MaxHeader)); status != http.StatusRequestHeaderFieldsTooLarge {
		t.Errorf("got %d", status)
	}
}
