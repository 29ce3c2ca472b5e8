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

// RunPod impersonates a member at address, with the member's certificates from certDir. It cycles through the attacks,
// with a well-formed response between any two. It prints "told" for each attack, and "misled" when a client follows a
// redirect. Each member starts with a different attack, so that three members cover all attacks quickly.
func RunPod(certDir, address string, member etcd.MemberName) error {
	probeListener, err := net.Listen("tcp", net.JoinHostPort(address, "2381"))
	if err != nil {
		return err
	}
	redirectAddress := probeListener.Addr().String()
	errs := make(chan error)
	serve := func(port, certName string, newHandler func(Attack) http.Handler) {
		pair, err := tls.LoadX509KeyPair(certDir+"/"+certName+".crt", certDir+"/"+certName+".key")
		if err != nil {
			errs <- err
			return
		}
		l, err := net.Listen("tcp", net.JoinHostPort(address, port))
		if err == nil {
			Serve(l, &tls.Config{Certificates: []tls.Certificate{pair}}, rotateAttacks(port, 3*int(member[len(member)-1]-'0'), newHandler))
			err = errors.New("the listener was closed")
		}
		errs <- err
	}
	go serve("2382", "control", func(attack Attack) http.Handler {
		return Agent{Attack: attack, RedirectURL: "https://" + redirectAddress, Member: member}
	})
	go serve("2379", "server", func(attack Attack) http.Handler { return Etcd{Attack: attack, RedirectAddress: redirectAddress} })
	go func() { errs <- serveProbes(probeListener) }()
	return <-errs
}

// tlsHandshakeRecord is the first byte of a TLS connection.
const tlsHandshakeRecord = 0x16

// serveProbes responds to the kubelet's plaintext probes. A TLS connection to this port means that a client followed a
// redirect.
func serveProbes(l net.Listener) error {
	for {
		c, err := l.Accept()
		if err != nil {
			return err
		}
		firstByte := make([]byte, 1)
		_ = c.SetDeadline(time.Now().Add(time.Second))
		if _, err := c.Read(firstByte); err == nil && firstByte[0] == tlsHandshakeRecord {
			fmt.Println("misled", c.RemoteAddr())
		} else {
			_, _ = c.Write([]byte("HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"))
		}
		_ = c.Close()
	}
}

// rotateAttacks returns a handler that responds to every second request with the next attack.
func rotateAttacks(port string, offset int, newHandler func(Attack) http.Handler) http.Handler {
	var requestCount atomic.Int64
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		n := int(requestCount.Add(1))
		if n%2 == 1 {
			newHandler("").ServeHTTP(w, r)
			return
		}
		attack := Attacks[(offset+n/2)%len(Attacks)]
		fmt.Println("told", port, attack)
		newHandler(attack).ServeHTTP(w, r)
	})
}
