package plugin

import (
	"bufio"
	"context"
	"encoding/base64"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"testing"
)

// TestProxy: only who knows the password gets through, and only by CONNECT.
func TestProxy(t *testing.T) {
	g, err := openProxy(nil, func(_ context.Context, address string) (net.Conn, error) {
		near, far := net.Pipe()
		go func() { _, _ = io.WriteString(far, "this is "+address+"\n"); _ = far.Close() }()
		return near, nil
	})
	must(t, err)
	defer g.close()
	at, _ := url.Parse(g.url())
	for name, visit := range map[string]struct {
		method   string
		user     *url.Userinfo
		want     int
		greeting string
	}{
		"nobody":         {http.MethodConnect, nil, http.StatusProxyAuthRequired, ""},
		"wrong password": {http.MethodConnect, url.UserPassword("quorate", "guess"), http.StatusProxyAuthRequired, ""},
		"no tunnel":      {http.MethodGet, at.User, http.StatusMethodNotAllowed, ""},
		"etcdctl":        {http.MethodConnect, at.User, http.StatusOK, "this is demo-0.demo-peers:2379"},
	} {
		t.Run(name, func(t *testing.T) {
			conn, err := net.Dial("tcp", at.Host)
			must(t, err)
			defer func() { _ = conn.Close() }()
			request := &http.Request{Method: visit.method, URL: &url.URL{Host: "demo-0.demo-peers:2379", Path: "/"}, Host: "demo-0.demo-peers:2379", Header: http.Header{}}
			if visit.method == http.MethodConnect {
				request.URL.Path = ""
			}
			if visit.user != nil {
				request.Header.Set("Proxy-Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(visit.user.String())))
			}
			must(t, request.Write(conn))
			from := bufio.NewReader(conn)
			answer, err := http.ReadResponse(from, request)
			if err != nil || answer.StatusCode != visit.want {
				t.Fatalf("the answer is %v, %v", answer, err)
			}
			if visit.greeting != "" {
				if line, _ := from.ReadString('\n'); strings.TrimSpace(line) != visit.greeting {
					t.Errorf("behind it is %q", line)
				}
			}
		})
	}
}
