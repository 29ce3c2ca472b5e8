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

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestAPISIX verifies the requests that APISIX sends, with the EtcdUser of docs/client-examples.md. One
// watch reports all changes. After the member restarts, the token is still valid, and a new watch resumes at the last revision.
func TestAPISIX(t *testing.T) {
	tier.Declare(t, 15*tier.Seconds, tier.Kubelets)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 1, withAuth(v1alpha1.AuthEnabled))
	c.create(readClientRow(t, "APISIX").newUser(t, "apisix", true))
	user := c.waitForUser("apisix")
	a := user.newAPISIXClient()
	if _, err := a.post("/kv/range", newRangeRequest("/apisix/routes")); err == nil || !strings.Contains(err.Error(), "user name is empty") {
		t.Fatalf("a certificate alone lets JSON clients in: %v", err)
	}
	a.authenticate()
	a.assertVersion()
	must(t, checkDenied(errorOf(a.post("/kv/range", newRangeRequest("/service/")))))
	a.mustPost("/kv/range", newRangeRequest("/apisix"))

	revision := a.mustPost("/kv/range", newRangeRequest("/apisix/routes")).Header.Revision
	watch := a.watch("/apisix/", revision)
	lease := a.mustPost("/lease/grant", jsonObject{"TTL": 60, "ID": 0}).ID
	a.mustPost("/kv/put", jsonObject{"key": b64("/apisix/routes/1"), "value": b64(`{"uri":"/one"}`), "lease": lease, "prev_kv": true})
	firstRevision := watch.expectEvent("/apisix/routes/1", `{"uri":"/one"}`)
	if ttl := a.mustPost("/lease/keepalive", jsonObject{"ID": lease}).Result.TTL; ttl != "60" {
		t.Errorf("the lease lives %q s after it was renewed", ttl)
	}
	txn := a.mustPost("/kv/txn", jsonObject{
		"compare": []jsonObject{{"key": b64("/apisix/routes/1"), "target": "MOD", "result": "EQUAL", "mod_revision": firstRevision}},
		"success": []jsonObject{{"requestPut": jsonObject{"key": b64("/apisix/routes/1"), "value": b64(`{"uri":"/two"}`)}}},
	})
	if !txn.Succeeded {
		t.Error("compare-and-swap of an unchanged value failed")
	}
	lastRevision := watch.expectEvent("/apisix/routes/1", `{"uri":"/two"}`)
	routes := a.mustPost("/kv/range", newRangeRequest("/apisix/routes"))
	if len(routes.Kvs) != 1 || routes.Kvs[0].Value != b64(`{"uri":"/two"}`) {
		t.Errorf("the routes are %+v", routes.Kvs)
	}

	c.deletePod(c.memberName(0))
	watch.expectClose()
	c.waitForReady()
	oldToken := a.token
	a = user.newAPISIXClient()
	a.token = oldToken
	a.mustPost("/kv/deleterange", jsonObject{"key": b64("/apisix/routes/1")})
	a.watch("/apisix/", lastRevision).expectEvent("/apisix/routes/1", "")
}

// jsonObject is a request body, with the field names and types that lua-resty-etcd 1.9 sends.
type jsonObject map[string]any

func b64(s string) string { return base64.StdEncoding.EncodeToString([]byte(s)) }

// rangeEnd returns the first key after all keys with the prefix.
func rangeEnd(prefix string) string { return prefix[:len(prefix)-1] + string(prefix[len(prefix)-1]+1) }

func newRangeRequest(prefix string) jsonObject {
	return jsonObject{
		"key": b64(prefix), "range_end": b64(rangeEnd(prefix)), "limit": 0, "revision": 0, "sort_order": 0, "sort_target": 0,
		"serializable": false, "keys_only": false, "count_only": false,
		"min_mod_revision": 0, "max_mod_revision": 0, "min_create_revision": 0, "max_create_revision": 0,
	}
}

// gatewayResponse holds the response fields that APISIX reads. 64-bit numbers are encoded as strings.
type gatewayResponse struct {
	Error     json.RawMessage
	Token, ID string
	Header    struct{ Revision string }
	Kvs       []keyValue
	Succeeded bool
	Result    struct {
		TTL          string
		Canceled     bool
		CancelReason string `json:"cancel_reason"`
		Events       []struct {
			Type string
			Kv   keyValue
		}
	}
}

type keyValue struct {
	Key, Value  string
	ModRevision string `json:"mod_revision"`
}

// apisixClient sends requests over HTTP/1.1, without a content type.
type apisixClient struct {
	t     testing.TB
	host  string
	http  *http.Client
	user  *issuedUser
	token string
}

func (u *issuedUser) newAPISIXClient() *apisixClient {
	c := u.c
	c.t.Helper()
	config, err := tlsConfigFromSecret(u.secret)
	must(c.t, err)
	return u.dialJSON(c.portForward(c.memberName(0), clientPort), config)
}

// dialJSON returns a client of the address. A nil config means plaintext.
func (u *issuedUser) dialJSON(address string, config *tls.Config) *apisixClient {
	c, scheme := u.c, "https://"
	if config == nil {
		scheme = "http://"
	}
	transport := &http.Transport{
		TLSClientConfig: config,
		TLSNextProto:    map[string]func(string, *tls.Conn) http.RoundTripper{}, // no HTTP/2
		DialContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return (&net.Dialer{}).DialContext(ctx, network, address)
		},
	}
	c.t.Cleanup(transport.CloseIdleConnections)
	return &apisixClient{t: c.t, user: u, host: scheme + c.serviceHost() + ":2379", http: &http.Client{Transport: transport}}
}

func (a *apisixClient) send(ctx context.Context, method, path string, body jsonObject) (io.ReadCloser, error) {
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
		return nil, errors.Join(fmt.Errorf("%s: %s", response.Status, text), err)
	}
	return response.Body, nil
}

func (a *apisixClient) post(path string, body jsonObject) (gatewayResponse, error) {
	return a.postContext(callContext(a.t), path, body)
}

func (a *apisixClient) postContext(ctx context.Context, path string, body jsonObject) (gatewayResponse, error) {
	var got gatewayResponse
	response, err := a.send(ctx, http.MethodPost, "/v3"+path, body)
	if err != nil {
		return got, err
	}
	defer func() { _ = response.Close() }()
	err = json.NewDecoder(response).Decode(&got)
	return got, errors.Join(err, responseError(got))
}

func responseError(got gatewayResponse) error {
	if len(got.Error) > 0 {
		return errors.New(string(got.Error))
	}
	return nil
}

func (a *apisixClient) mustPost(path string, body jsonObject) gatewayResponse {
	a.t.Helper()
	got, err := a.post(path, body)
	if err != nil {
		a.t.Fatalf("%s: %v", path, err)
	}
	return got
}

func (a *apisixClient) authenticate() {
	a.t.Helper()
	username, password := a.user.login()
	eventually(a.t, mediumTimeout, "the password is accepted", func(context.Context) error {
		got, err := a.post("/auth/authenticate", jsonObject{"name": username, "password": password})
		a.token = got.Token
		return err
	})
}

func (a *apisixClient) assertVersion() {
	a.t.Helper()
	var got struct{ Etcdserver, Etcdcluster string }
	response, err := a.send(callContext(a.t), http.MethodGet, "/version", nil)
	must(a.t, err)
	defer func() { _ = response.Close() }()
	must(a.t, json.NewDecoder(response).Decode(&got))
	if got.Etcdserver != etcdVersion || got.Etcdcluster == "" {
		a.t.Errorf("/version says %+v", got)
	}
}

// watchStream is the streaming response to a watch request, with one line for each change.
type watchStream struct {
	t     testing.TB
	lines *bufio.Scanner
}

// watch starts a watch for changes under the prefix after the given revision.
func (a *apisixClient) watch(prefix, afterRevision string) *watchStream {
	a.t.Helper()
	var revision int64
	_, err := fmt.Sscan(afterRevision, &revision)
	must(a.t, err)
	ctx, stop := context.WithTimeout(context.Background(), longTimeout)
	a.t.Cleanup(stop)
	response, err := a.send(ctx, http.MethodPost, "/v3/watch", jsonObject{"create_request": jsonObject{
		"key": b64(prefix), "range_end": b64(rangeEnd(prefix)), "start_revision": revision + 1,
	}})
	must(a.t, err)
	return &watchStream{a.t, bufio.NewScanner(response)}
}

// expectEvent reads the next event, checks its key and value, and returns its revision. An empty value means a deletion.
func (s *watchStream) expectEvent(key, value string) string {
	s.t.Helper()
	for s.lines.Scan() {
		var got gatewayResponse
		must(s.t, json.Unmarshal(s.lines.Bytes(), &got))
		must(s.t, responseError(got))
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

// expectClose reads until the member closes the stream, and checks that no event arrives.
func (s *watchStream) expectClose() {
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
