package etcdctl

import (
	"bufio"
	"context"
	"crypto/tls"
	"encoding/base64"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/plugin/plugintest"
)

// TestProxy verifies that the proxy accepts only CONNECT requests with the right password.
func TestProxy(t *testing.T) {
	cert, err := newSelfSignedCert()
	plugintest.Must(t, err)
	unverified := &tls.Config{InsecureSkipVerify: true} //nolint:gosec // only the proxy's own authentication is tested
	p, err := startProxy(unverified, func(_ context.Context, address string) (net.Conn, error) {
		proxyEnd, memberEnd := net.Pipe()
		member := tls.Server(memberEnd, &tls.Config{MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{cert}})
		go func() { _, _ = io.WriteString(member, "this is "+address+"\n"); _ = member.Close() }()
		return proxyEnd, nil
	})
	plugintest.Must(t, err)
	defer p.close()
	proxyURL, _ := url.Parse(p.url())
	for name, test := range map[string]struct {
		method   string
		user     *url.Userinfo
		want     int
		greeting string
	}{
		"no credentials": {http.MethodConnect, nil, http.StatusProxyAuthRequired, ""},
		"wrong password": {http.MethodConnect, url.UserPassword("quorate", "guess"), http.StatusProxyAuthRequired, ""},
		"not CONNECT":    {http.MethodGet, proxyURL.User, http.StatusMethodNotAllowed, ""},
		"etcdctl":        {http.MethodConnect, proxyURL.User, http.StatusOK, "this is demo-0.demo-peers:2379"},
	} {
		t.Run(name, func(t *testing.T) {
			conn, err := net.Dial("tcp", proxyURL.Host)
			plugintest.Must(t, err)
			defer func() { _ = conn.Close() }()
			request := &http.Request{
				Method: test.method,
				URL:    &url.URL{Host: "demo-0.demo-peers:2379", Path: "/"},
				Host:   "demo-0.demo-peers:2379",
				Header: http.Header{},
			}
			if test.method == http.MethodConnect {
				request.URL.Path = ""
			}
			if test.user != nil {
				request.Header.Set("Proxy-Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(test.user.String())))
			}
			plugintest.Must(t, request.Write(conn))
			response, err := http.ReadResponse(bufio.NewReader(conn), request)
			if err != nil || response.StatusCode != test.want {
				t.Fatalf("got response %v, %v", response, err)
			}
			if test.greeting != "" {
				if line, _ := bufio.NewReader(tls.Client(conn, unverified)).ReadString('\n'); strings.TrimSpace(line) != test.greeting {
					t.Errorf("the tunnel returned %q", line)
				}
			}
		})
	}
}
