package hostile

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// Pod answers at its address in place of a member, with the member's certificates in
// folder. It lies in each way in turn, tells the truth in between, and prints "told"
// with each lie, or "misled" when somebody follows one elsewhere. Each member begins with
// another lie, so that three have soon told all.
func Pod(folder, address string, member etcd.MemberName) error {
	other, err := net.Listen("tcp", net.JoinHostPort(address, "2381"))
	if err != nil {
		return err
	}
	elsewhere := other.Addr().String()
	failed := make(chan error)
	serve := func(port, certificate string, lying func(Lie) http.Handler) {
		pair, err := tls.LoadX509KeyPair(folder+"/"+certificate+".crt", folder+"/"+certificate+".key")
		if err != nil {
			failed <- err
			return
		}
		l, err := net.Listen("tcp", net.JoinHostPort(address, port))
		if err == nil {
			Serve(l, &tls.Config{Certificates: []tls.Certificate{pair}}, inTurn(port, 3*int(member[len(member)-1]-'0'), lying))
			err = errors.New("the listener was closed")
		}
		failed <- err
	}
	go serve("2382", "control", func(l Lie) http.Handler { return Agent{Lie: l, Elsewhere: "https://" + elsewhere, Member: member} })
	go serve("2379", "server", func(l Lie) http.Handler { return Etcd{Lie: l, Elsewhere: elsewhere} })
	go func() { failed <- probed(other) }()
	return <-failed
}

// handshake is how TLS begins.
const handshake = 0x16

// probed answers the kubelet's probes. Whoever else connects was led there: by TLS.
func probed(l net.Listener) error {
	for {
		c, err := l.Accept()
		if err != nil {
			return err
		}
		first := make([]byte, 1)
		_ = c.SetDeadline(time.Now().Add(time.Second))
		if _, err := c.Read(first); err == nil && first[0] == handshake {
			fmt.Println("misled", c.RemoteAddr())
		} else {
			_, _ = c.Write([]byte("HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"))
		}
		_ = c.Close()
	}
}

// inTurn answers every second request with the next lie.
func inTurn(port string, first int, lying func(Lie) http.Handler) http.Handler {
	var asked atomic.Int64
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		n := int(asked.Add(1))
		if n%2 == 1 {
			lying("").ServeHTTP(w, r)
			return
		}
		lie := Lies[(first+n/2)%len(Lies)]
		fmt.Println("told", port, lie)
		lying(lie).ServeHTTP(w, r)
	})
}
