//go:build e2e

package e2e

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
)

// TestAPISIX: the requests that APISIX sends, with etcd's authentication on, as docs/clients.md turns it on. One watch tells all changes;
// after the member has restarted, the next one goes on where it ended.
func TestAPISIX(t *testing.T) {
	t.Parallel()
	c := newSpace(t).readyEtcd("demo", 1)
	g := c.guest(places(t)[0])
	g.mount(c.clientSecret())
	g.shell(example(t, "passwords", g.secret()), "ROOT_PASSWORD=root-secret", "APISIX_PASSWORD=secret")
	a := c.apisix()
	if _, err := a.post("/kv/range", readdir("/apisix/routes")); err == nil || !strings.Contains(err.Error(), "user name is empty") {
		t.Fatalf("a certificate alone lets JSON clients in: %v", err)
	}
	a.authenticate()
	a.version()

	revision := a.must("/kv/range", readdir("/apisix/routes")).Header.Revision
	watch := a.watch("/apisix/", revision)
	lease := a.must("/lease/grant", message{"TTL": 60, "ID": 0}).ID
	a.must("/kv/put", message{"key": b64("/apisix/routes/1"), "value": b64(`{"uri":"/one"}`), "lease": lease, "prev_kv": true})
	first := watch.next("/apisix/routes/1", `{"uri":"/one"}`)
	if ttl := a.must("/lease/keepalive", message{"ID": lease}).Result.TTL; ttl != "60" {
		t.Errorf("the lease lives %q s after it was renewed", ttl)
	}
	swapped := a.must("/kv/txn", message{
		"compare": []message{{"key": b64("/apisix/routes/1"), "target": "MOD", "result": "EQUAL", "mod_revision": first}},
		"success": []message{{"requestPut": message{"key": b64("/apisix/routes/1"), "value": b64(`{"uri":"/two"}`)}}},
	})
	if !swapped.Succeeded {
		t.Error("a value that nobody has changed was not replaced")
	}
	last := watch.next("/apisix/routes/1", `{"uri":"/two"}`)
	routes := a.must("/kv/range", readdir("/apisix/routes"))
	if len(routes.Kvs) != 1 || routes.Kvs[0].Value != b64(`{"uri":"/two"}`) {
		t.Errorf("the routes are %+v", routes.Kvs)
	}

	c.deletePod(c.member(0))
	watch.ends()
	c.waitReady()
	before := a.token
	a = c.apisix()
	a.token = before
	if _, err := a.post("/kv/range", readdir("/apisix/routes")); err == nil || !strings.Contains(err.Error(), "invalid auth token") {
		t.Errorf("docs/clients.md says that a member forgets its tokens when it restarts: %v", err)
	}
	a.authenticate()
	a.must("/kv/deleterange", message{"key": b64("/apisix/routes/1")})
	a.watch("/apisix/", last).next("/apisix/routes/1", "")
}

// message is JSON, with the names and types that lua-resty-etcd 1.9 gives.
type message map[string]any

func b64(s string) string { return base64.StdEncoding.EncodeToString([]byte(s)) }

// rangeEnd is the first key behind all that begin with a prefix.
func rangeEnd(prefix string) string { return prefix[:len(prefix)-1] + string(prefix[len(prefix)-1]+1) }

func readdir(prefix string) message {
	return message{
		"key": b64(prefix), "range_end": b64(rangeEnd(prefix)), "limit": 0, "revision": 0, "sort_order": 0, "sort_target": 0,
		"serializable": false, "keys_only": false, "count_only": false,
		"min_mod_revision": 0, "max_mod_revision": 0, "min_create_revision": 0, "max_create_revision": 0,
	}
}

// answer has what APISIX reads of any answer. 64-bit numbers are strings.
type answer struct {
	Error     json.RawMessage
	Token, ID string
	Header    struct{ Revision string }
	Kvs       []keyValue
	Succeeded bool
	Result    struct {
		TTL    string
		Events []struct {
			Type string
			Kv   keyValue
		}
	}
}

type keyValue struct {
	Key, Value  string
	ModRevision string `json:"mod_revision"`
}

// apisix sends requests over HTTP/1.1, without a content type.
type apisix struct {
	t     testing.TB
	host  string
	http  *http.Client
	token string
}

func (c *cluster) apisix() *apisix {
	c.t.Helper()
	address := c.forward(c.member(0), clientPort)
	transport := &http.Transport{
		TLSClientConfig: c.userTLS(),
		TLSNextProto:    map[string]func(string, *tls.Conn) http.RoundTripper{}, // no HTTP/2
		DialContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return (&net.Dialer{}).DialContext(ctx, network, address)
		},
	}
	c.t.Cleanup(transport.CloseIdleConnections)
	return &apisix{t: c.t, host: "https://" + c.serviceHost() + ":2379", http: &http.Client{Transport: transport}}
}

func (a *apisix) send(ctx context.Context, method, path string, body message) (io.ReadCloser, error) {
	var content io.Reader
	if body != nil {
		text, err := json.Marshal(body)
		if err != nil {
			return nil, err
		}
		content = bytes.NewReader(text)
	}
	request, err := http.NewRequestWithContext(ctx, method, a.host+path, content)
	if err != nil {
		return nil, err
	}
	if a.token != "" {
		request.Header.Set("Authorization", a.token)
	}
	response, err := a.http.Do(request)
	if err != nil {
		return nil, err
	}
	if response.StatusCode >= 300 {
		defer func() { _ = response.Body.Close() }()
		text, err := io.ReadAll(response.Body)
		return nil, fmt.Errorf("%s: %s %w", response.Status, text, err)
	}
	return response.Body, nil
}

func (a *apisix) post(path string, body message) (answer, error) {
	var got answer
	response, err := a.send(bounded(a.t), http.MethodPost, "/v3"+path, body)
	if err != nil {
		return got, err
	}
	defer func() { _ = response.Close() }()
	err = json.NewDecoder(response).Decode(&got)
	return got, errors.Join(err, problem(got))
}

func problem(got answer) error {
	if len(got.Error) > 0 {
		return errors.New(string(got.Error))
	}
	return nil
}

func (a *apisix) must(path string, body message) answer {
	a.t.Helper()
	got, err := a.post(path, body)
	if err != nil {
		a.t.Fatalf("%s: %v", path, err)
	}
	return got
}

func (a *apisix) authenticate() {
	a.t.Helper()
	eventually(a.t, medium, "the password is accepted", func(context.Context) error {
		got, err := a.post("/auth/authenticate", message{"name": "apisix", "password": "secret"})
		a.token = got.Token
		return err
	})
}

func (a *apisix) version() {
	a.t.Helper()
	var got struct{ Etcdserver, Etcdcluster string }
	response, err := a.send(bounded(a.t), http.MethodGet, "/version", nil)
	must(a.t, err)
	defer func() { _ = response.Close() }()
	must(a.t, json.NewDecoder(response).Decode(&got))
	if got.Etcdserver != etcdVersion || got.Etcdcluster == "" {
		a.t.Errorf("/version says %+v", got)
	}
}

// stream is a watch: one answer that does not end, with a line for each change.
type stream struct {
	t     testing.TB
	lines *bufio.Scanner
}

// watch tells what has changed after a revision.
func (a *apisix) watch(prefix, after string) *stream {
	a.t.Helper()
	var revision int64
	_, err := fmt.Sscan(after, &revision)
	must(a.t, err)
	ctx, stop := context.WithTimeout(context.Background(), long)
	a.t.Cleanup(stop)
	response, err := a.send(ctx, http.MethodPost, "/v3/watch", message{"create_request": message{
		"key": b64(prefix), "range_end": b64(rangeEnd(prefix)), "start_revision": revision + 1,
	}})
	must(a.t, err)
	return &stream{a.t, bufio.NewScanner(response)}
}

// next reads up to the next change, checks it, and returns its revision. A value of "" means deleted.
func (s *stream) next(key, value string) string {
	s.t.Helper()
	for s.lines.Scan() {
		var got answer
		must(s.t, json.Unmarshal(s.lines.Bytes(), &got))
		must(s.t, problem(got))
		for _, event := range got.Result.Events {
			if event.Kv.Key != b64(key) || event.Kv.Value != b64(value) || (event.Type == "DELETE") != (value == "") {
				s.t.Errorf("the watch says %+v, want %s = %s", event, key, value)
			}
			return event.Kv.ModRevision
		}
	}
	s.t.Fatalf("the watch ended before %s = %s: %v", key, value, s.lines.Err())
	return ""
}

// ends reads until the member closes the stream; nothing has changed meanwhile.
func (s *stream) ends() {
	s.t.Helper()
	for s.lines.Scan() {
		if strings.Contains(s.lines.Text(), `"events"`) {
			s.t.Errorf("the watch says %s", s.lines.Text())
		}
	}
	if errors.Is(s.lines.Err(), context.DeadlineExceeded) {
		s.t.Error("the member has restarted, and the watch did not end")
	}
}
