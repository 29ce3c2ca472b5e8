//go:build e2e

package e2e

import (
	"bufio"
	"encoding/json"
	"io"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestGateway: curl speaks to clusters of all release lines through their client Services, in TLS and in plain text, over HTTP/1.1 and 2. A watch ends in
// good order while its member is drained, and the next one begins. With etcd's authentication on, a token lets curl in.
func TestGateway(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	secure := s.etcd("demo", 1)
	older := s.etcd("older", 1, version(line36))
	s.readyEtcd("plain", 1, version(line35), func(c *v1alpha1.EtcdCluster) { c.Spec.TLS.Disabled = true })
	older.waitReady()
	secure.waitReady()
	g := secure.guest(places(t)[0])
	g.mount(secure.clientSecret())
	certificate := []string{"--cacert", g.secret() + "/ca.crt", "--cert", g.secret() + "/tls.crt", "--key", g.secret() + "/tls.key"}
	inTLS := curl{g, "https://demo-client:2379", etcdVersion, certificate}
	inPlainText := curl{g, "http://plain-client:2379", line35, nil}

	inTLS.speaks("--http2", "2")
	inTLS.speaks("--http1.1", "1.1")
	g.write(".curlrc", "retry = 30\nretry-delay = 1\nretry-connrefused\n")
	g.shell(example(t, "curl", g.secret()), "CURL_HOME="+g.folder)
	inPlainText.speaks("--http2", "1.1") // as etcd: HTTP/2 in plain text is gRPC's alone
	g.mount(older.clientSecret())
	curl{g, "https://older-client:2379", line36, certificate}.speaks("--http2", "2")
	g.mount(secure.clientSecret())
	if out, err := g.command("cluster", "curl", "-sS", "--insecure", inTLS.url+"/version").CombinedOutput(); err == nil {
		t.Errorf("it answers without a certificate: %s", out)
	}

	lines, ended := inTLS.watch()
	secure.change(snapshotCount(5000))
	rest, err := io.ReadAll(lines)
	if err != nil || !strings.Contains(string(rest), "member is stopping") {
		t.Errorf("the watch ended with %s %v", rest, err)
	}
	if err := ended(); err != nil {
		t.Errorf("the watch was cut off: %v", err)
	}
	secure.waitReady()
	inTLS.wants("/v3/kv/range", `{"key":"aw=="}`, `"value":"djI="`)

	inPlainText.wants("/v3/auth/user/add", `{"name":"root","password":"secret"}`, "revision")
	inPlainText.wants("/v3/auth/role/add", `{"name":"root"}`, "revision")
	inPlainText.wants("/v3/auth/user/grant", `{"user":"root","role":"root"}`, "revision")
	inPlainText.wants("/v3/auth/enable", `{}`, "revision")
	inPlainText.wants("/v3/kv/range", `{"key":"aw=="}`, "user name is empty")
	var answer struct{ Token string }
	must(t, json.Unmarshal([]byte(inPlainText.wants("/v3/auth/authenticate", `{"name":"root","password":"secret"}`, "token")), &answer))
	inPlainText.wants("/v3/kv/range", `{"key":"aw=="}`, `"value":"djI="`, "--header", "Authorization: "+answer.Token)
}

// curl is the program, with what it needs for one cluster.
type curl struct {
	*guest
	url     string
	release string // of etcd
	options []string
}

// wants asks, and fails unless the answer contains the text. A body makes it a POST. While a cluster of one member is not
// ready, its Service refuses connections.
func (c curl) wants(path, body, text string, options ...string) string {
	c.t.Helper()
	args := append([]string{"curl", "--silent", "--show-error", "--max-time", "20", "--retry", "30", "--retry-delay", "1", "--retry-connrefused", c.url + path}, append(options, c.options...)...)
	if body != "" {
		args = append(args, "--data", body)
	}
	out, err := c.command("cluster", args...).Output()
	if err != nil || !strings.Contains(string(out), text) {
		c.t.Errorf("%s %s: got %s %v, want %s", path, body, out, err, text)
	}
	return string(out)
}

// speaks makes each kind of request with an option for the protocol, which is then that version of HTTP.
func (c curl) speaks(option, version string) {
	c.t.Helper()
	c.wants("/version", "", `"etcdserver":"`+c.release+`"`, option)
	c.wants("/health", "", "}HTTP "+version+".", option, "--write-out", "HTTP %{http_version}.")
	c.wants("/v3/kv/put", `{"key":"aw==","value":"djE="}`, "revision", option)
	c.wants("/v3/kv/txn", `{"compare":[{"key":"aw==","target":"VALUE","result":"EQUAL","value":"djE="}],
		"success":[{"request_put":{"key":"aw==","value":"djI="}}]}`, `"succeeded":true`, option)
	c.wants("/v3/kv/range", `{"key":"aw=="}`, `"value":"djI="`, option)
}

// watch begins one and returns what it says from then on, and whether curl found that it ended well.
func (c curl) watch() (lines *bufio.Reader, ended func() error) {
	c.t.Helper()
	args := append([]string{"curl", "--silent", "--no-buffer", "--data", `{"create_request":{"key":"aw=="}}`, c.url + "/v3/watch"}, c.options...)
	program := c.command("cluster", args...)
	out, err := program.StdoutPipe()
	must(c.t, err)
	must(c.t, program.Start())
	c.t.Cleanup(func() { _ = program.Process.Kill() })
	lines = bufio.NewReader(out)
	if first, err := lines.ReadString('\n'); err != nil || !strings.Contains(first, `"created":true`) {
		c.t.Fatalf("the watch begins with %s %v", first, err)
	}
	return lines, program.Wait
}
