package clientconn

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/internal/member/memberapi"
)

type addressedConn struct {
	net.Conn
	address net.Addr
}

func (c addressedConn) RemoteAddr() net.Addr { return c.address }

// connect returns the member's end and the client's end of a connection. certificate is nil for plaintext.
func connect(table *Table, lastByte byte, certificate *x509.Certificate) (*Conn, net.Conn) {
	accepted, client := net.Pipe()
	c := table.Wrap(addressedConn{accepted, &net.TCPAddr{IP: net.IPv4(127, 0, 0, lastByte), Port: 40000}})
	var state *tls.ConnectionState
	if certificate != nil {
		state = &tls.ConnectionState{VerifiedChains: [][]*x509.Certificate{{certificate}}}
	}
	table.Establish(c, state)
	return c, client
}

func admitUsers(bool) Admission { return AdmitUsers }

// TestReportForgets verifies that a short connection is reported for a while, and a long one only until it is closed or drained.
func TestReportForgets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table := NewTable(admitUsers, 1<<30)
		require := func(plaintext, certificates int) {
			t.Helper()
			if got := table.Report(time.Now()); len(got.Plaintext) != plaintext || len(got.Certificates) != certificates {
				t.Errorf("got %+v, want %d plaintext users and %d certificates", got, plaintext, certificates)
			}
		}
		short, _ := connect(table, 1, nil)
		long, _ := connect(table, 2, nil)
		connect(table, 3, &x509.Certificate{})
		require(0, 1)
		short.SetUser("short")
		long.SetUser("long")
		_ = short.Close()
		require(2, 1)
		time.Sleep(recentPeriod + time.Second)
		require(1, 1)
		table.MarkDrained()
		require(1, 0)
		_ = long.Close()
		require(0, 0)
	})
}

// TestReportIsBounded verifies that the many addresses of one user do not hide another user.
func TestReportIsBounded(t *testing.T) {
	table := NewTable(admitUsers, 1<<30)
	for i := range byte(100) {
		c, _ := connect(table, i, nil)
		c.SetUser("a")
		c, _ = connect(table, i, nil)
		c.SetUser(fmt.Sprint("b", i))
		c, _ = connect(table, i, &x509.Certificate{NotAfter: time.Unix(int64(200-i), 0)})
		c.SetUser(fmt.Sprint("c", i))
	}
	got := table.Report(time.Now())
	if len(got.Plaintext) != memberapi.MaxPlaintextUsers || len(got.Plaintext[0].Addresses) != memberapi.MaxPlaintextAddresses ||
		len(got.Certificates) != memberapi.MaxClientCertificates || got.Certificates[0].User != "c99" {
		t.Errorf("got %+v", got)
	}
}

// TestClientThatDoesNotRead verifies that a client without a login cannot send requests while a response waits for it.
func TestClientThatDoesNotRead(t *testing.T) {
	for _, loggedIn := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			c, client := connect(NewTable(admitUsers, 1<<30), 1, nil)
			defer func() { _ = c.Close() }()
			if loggedIn {
				c.SetUser("app")
			}
			go func() { _, _ = io.WriteString(c, "response") }()
			go func() { _, _ = io.WriteString(client, "request") }()
			synctest.Wait()
			if _, err := c.Read(make([]byte, 100)); (err == nil) != loggedIn {
				t.Errorf("logged in: %t, but the read has %v", loggedIn, err)
			}
		})
	}
}

// TestAnonymousConnections verifies how many connections stay open before a login. Behind a proxy, they all have one address.
func TestAnonymousConnections(t *testing.T) {
	for memoryLimit, want := range map[int64]int{1 << 30: 500, 256 << 20: 256} {
		table := NewTable(admitUsers, memoryLimit)
		var clients []net.Conn
		for range 500 {
			_, client := connect(table, 1, nil)
			clients = append(clients, client)
		}
		if open := len(slices.DeleteFunc(clients, func(client net.Conn) bool { return client.SetDeadline(time.Time{}) != nil })); open != want {
			t.Errorf("with %d MiB, %d connections are open, want %d", memoryLimit>>20, open, want)
		}
	}
}
