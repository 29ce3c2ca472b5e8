//go:build e2e

package e2e

import (
	"bufio"
	"encoding/json"
	"io"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestGateway verifies that curl can use clusters of every etcd minor version through the client Service, with TLS and
// in plaintext, over HTTP/1.1 and HTTP/2. A watch closes cleanly when its member is drained, and later requests
// succeed. With etcd authentication enabled, curl authenticates with a token.
func TestGateway(t *testing.T) {
	tier.Declare(t, 15*tier.Seconds, tier.Kubelets, tier.OlderLines)
	t.Parallel()
	ns := newNamespace(t)
	tlsCluster := ns.createCluster("demo", 1)
	olderCluster := ns.createCluster("older", 1, withVersion(version36))
	ns.createReadyCluster("plain", 1, withVersion(version35), withPlaintext(v1alpha1.PlaintextAnonymous))
	olderCluster.waitForReady()
	tlsCluster.waitForReady()
	pod := tlsCluster.newFakePod(listLocalNodes(t)[0])
	pod.mountSecret(tlsCluster.clientSecret())
	tlsFlags := []string{"--cacert", pod.secretDir() + "/ca.crt", "--cert", pod.secretDir() + "/tls.crt", "--key", pod.secretDir() + "/tls.key"}
	tlsCurl := curl{pod, "https://demo-client:2379", etcdVersion, tlsFlags}
	plainCurl := curl{pod, "http://plain-client:2379", version35, nil}

	tlsCurl.assertProtocol("--http2", "2")
	tlsCurl.assertProtocol("--http1.1", "1.1")
	pod.writeFile(".curlrc", "retry = 30\nretry-delay = 1\nretry-connrefused\n")
	pod.runShell(clientExample(t, "curl", pod.secretDir()), "CURL_HOME="+pod.dir)
	plainCurl.assertProtocol("--http2", "1.1") // as in etcd, plaintext HTTP/2 is only for gRPC
	pod.mountSecret(olderCluster.clientSecret())
	curl{pod, "https://older-client:2379", version36, tlsFlags}.assertProtocol("--http2", "2")
	pod.mountSecret(tlsCluster.clientSecret())
	if out, err := pod.command("cluster", "curl", "-sS", "--insecure", tlsCurl.url+"/version").CombinedOutput(); err == nil {
		t.Errorf("it answers without a certificate: %s", out)
	}

	lines, wait := tlsCurl.watch()
	tlsCluster.update(withSnapshotCount(5000))
	remainder, err := io.ReadAll(lines)
	if err != nil || len(remainder) > 0 {
		t.Errorf("the watch ended with %s %v", remainder, err)
	}
	if err := wait(); err != nil {
		t.Errorf("the watch was cut off: %v", err)
	}
	tlsCluster.waitForReady()
	tlsCurl.assertResponse("/v3/kv/range", `{"key":"aw=="}`, `"value":"djI="`)

	plainCurl.assertResponse("/v3/auth/user/add", `{"name":"root","password":"secret"}`, "revision")
	plainCurl.assertResponse("/v3/auth/role/add", `{"name":"root"}`, "revision")
	plainCurl.assertResponse("/v3/auth/user/grant", `{"user":"root","role":"root"}`, "revision")
	plainCurl.assertResponse("/v3/auth/enable", `{}`, "revision")
	plainCurl.assertResponse("/v3/kv/range", `{"key":"aw=="}`, "user name is empty")
	var resp struct{ Token string }
	must(t, json.Unmarshal([]byte(plainCurl.assertResponse("/v3/auth/authenticate", `{"name":"root","password":"secret"}`, "token")), &resp))
	plainCurl.assertResponse("/v3/kv/range", `{"key":"aw=="}`, `"value":"djI="`, "--header", "Authorization: "+resp.Token)
}

// curl runs the curl command against one cluster.
type curl struct {
	*fakePod
	url         string
	etcdVersion string
	options     []string
}

// assertResponse sends a request, checks that the response contains the text, and returns it. A request with a body is
// a POST. curl retries, because the Service of a single-member cluster refuses connections while the member is not ready.
func (c curl) assertResponse(path, body, text string, options ...string) string {
	c.t.Helper()
	args := append([]string{"curl", "--silent", "--show-error", "--max-time", "20", "--retry", "30", "--retry-delay", "1", "--retry-connrefused", c.url + path},
		append(options, c.options...)...)
	if body != "" {
		args = append(args, "--data", body)
	}
	out, err := c.command("cluster", args...).Output()
	if err != nil || !strings.Contains(string(out), text) {
		c.t.Errorf("%s %s: got %s %v, want %s", path, body, out, err, text)
	}
	return string(out)
}

// assertProtocol sends each kind of request with the given curl option, and checks the negotiated HTTP version.
func (c curl) assertProtocol(option, version string) {
	c.t.Helper()
	c.assertResponse("/version", "", `"etcdserver":"`+c.etcdVersion+`"`, option)
	c.assertResponse("/health", "", "}HTTP "+version+".", option, "--write-out", "HTTP %{http_version}.")
	c.assertResponse("/v3/kv/put", `{"key":"aw==","value":"djE="}`, "revision", option)
	c.assertResponse("/v3/kv/txn", `{"compare":[{"key":"aw==","target":"VALUE","result":"EQUAL","value":"djE="}],
		"success":[{"request_put":{"key":"aw==","value":"djI="}}]}`, `"succeeded":true`, option)
	c.assertResponse("/v3/kv/range", `{"key":"aw=="}`, `"value":"djI="`, option)
}

// watch starts a watch. It returns the output after the confirmation, and a function that waits for curl's exit status.
func (c curl) watch() (lines *bufio.Reader, wait func() error) {
	c.t.Helper()
	args := append([]string{"curl", "--silent", "--no-buffer", "--data", `{"create_request":{"key":"aw=="}}`, c.url + "/v3/watch"}, c.options...)
	cmd := c.command("cluster", args...)
	out, err := cmd.StdoutPipe()
	must(c.t, err)
	must(c.t, cmd.Start())
	c.t.Cleanup(func() { _ = cmd.Process.Kill() })
	lines = bufio.NewReader(out)
	if first, err := lines.ReadString('\n'); err != nil || !strings.Contains(first, `"created":true`) {
		c.t.Fatalf("the watch begins with %s %v", first, err)
	}
	return lines, cmd.Wait
}
