package explorer

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/lib/version"
)

// TestRejectedRequests verifies the status and message of rejected requests, and that none of them changes a key.
func TestRejectedRequests(t *testing.T) {
	t.Parallel()
	target, etcd, _ := startCluster(t, "a")
	readOnly, masked := target, target
	readOnly.ID, readOnly.ReadOnly = "read-only", "It is only shown here."
	masked.ID, masked.CanReveal = "masked", false
	b := startAndSignIn(t, &LocalServer{Targets: []ResolvedTarget{target, readOnly, masked}})
	anonymous := *b
	anonymous.Client = &http.Client{}
	revision := putKey(t, etcd, "a", "1")
	putKey(t, etcd, "/registry/pods/x/y", "1")
	put := Edit{Key: encodeBase64("a"), Modified: revision, Text: "2"}
	copyRequest := Move{Key: encodeBase64("a"), Modified: revision, Name: encodeBase64("b")}
	const api = "/api/v1/targets/"

	for name, tc := range map[string]struct {
		client       *browser
		method, path string
		body         any
		header       string
		status       int
		wantBody     string
	}{
		"no cookie":                 {&anonymous, "GET", api + "etcd", nil, "", 401, "the link that the explorer printed"},
		"no cookie, the page":       {&anonymous, "GET", "/", nil, "", 401, "the link that the explorer printed"},
		"no cookie, a write":        {&anonymous, "PUT", api + "etcd/value", put, "", 401, "the link"},
		"a wrong token":             {&anonymous, "GET", "/?token=x", nil, "", 401, "the link that the explorer printed"},
		"a reused token":            {&anonymous, "GET", b.signInPath(), nil, "", 403, "restart the explorer"},
		"another host":              {b, "GET", api + "etcd", nil, "Host: evil.example:80", 421, "does not accept this host name"},
		"another host, the page":    {b, "GET", "/", nil, "Host: evil.example", 421, "does not accept this host name"},
		"a write from another site": {b, "PUT", api + "etcd/value", put, "Sec-Fetch-Site: cross-site", 403, "cross-origin"},
		"a write of another origin": {b, "POST", api + "etcd/copy", copyRequest, "Origin: http://evil.example", 403, "cross-origin"},
		"a GET that would copy":     {b, "GET", api + "etcd/copy", copyRequest, "", 405, ""},
		"a GET that would write":    {b, "GET", api + "etcd/value", put, "", 400, "No key is specified"},
		"an old revision": {b, "PUT", api + "etcd/value", Edit{Key: encodeBase64("a"), Modified: revision + 1, Text: "2"},
			"", 409, "conflict"},
		"a key that exists":         {b, "POST", api + "etcd/value", Edit{Key: encodeBase64("a"), Text: "2"}, "", 409, "conflict"},
		"no revision":               {b, "PUT", api + "etcd/value", Edit{Key: encodeBase64("a"), Text: "2"}, "", 400, "needs the revision"},
		"a future revision":         {b, "GET", apiPath("value", "key", "a", "revision", "9999"), nil, "", 400, "not reached this revision"},
		"no such target":            {b, "GET", api + "other", nil, "", 404, "no target"},
		"no such key":               {b, "GET", apiPath("value", "key", "none"), nil, "", 404, "key does not exist"},
		"no base64url":              {b, "GET", api + "etcd/value?key=!", nil, "", 400, "base64url"},
		"cursor outside the prefix": {b, "GET", apiPath("level", "prefix", "a/", "from", "b"), nil, "", 400, "must start with the prefix"},
		"read-only target, write":   {b, "PUT", api + "read-only/value", put, "", 403, "only shown here"},
		"read-only target, delete":  {b, "DELETE", api + "read-only/value?key=YQ&modified=2", nil, "", 403, "only shown here"},
		"reveal not allowed":        {b, "GET", api + "masked/value?key=YQ&reveal=true", nil, "", 403, "not shown here"},
		"copy to a registry key": {b, "POST", api + "etcd/copy",
			Move{Key: encodeBase64("a"), Modified: revision, Name: encodeBase64("/registry/a")}, "", 422, "kubectl"},
		"create a registry key": {b, "POST", api + "etcd/value", Edit{Key: encodeBase64("/registry/a"), Text: "1"}, "", 422, "kubectl"},
		"edit a registry key": {b, "PUT", api + "etcd/value",
			Edit{Key: encodeBase64("/registry/pods/x/y"), Modified: revision + 1, Text: "1"}, "", 422, "kubectl"},
		"delete a registry key": {b, "DELETE", apiPath("value", "key", "/registry/pods/x/y", "modified", "3"), nil, "", 422, "kubectl delete"},
		"renamed to itself": {b, "POST", api + "etcd/rename",
			Move{Key: encodeBase64("a"), Modified: revision, Name: encodeBase64("a")}, "", 422, "already has this name"},
		"above etcd's limit": {b, "POST", api + "etcd/value",
			Edit{Key: encodeBase64("b"), Text: strings.Repeat("x", 3<<19)}, "", 422, "at most 1.5 MiB"},
		"above the etcd client's limit": {b, "POST", api + "etcd/value",
			Edit{Key: encodeBase64("b"), Text: strings.Repeat("x", 2<<20)}, "", 422, "at most 1.5 MiB"},
		"above the body limit": {b, "POST", api + "etcd/value",
			Edit{Key: encodeBase64("b"), Text: strings.Repeat("x", maxBodyBytes)}, "", 422, "limit is 4 MiB"},
		"rename a registry key": {b, "POST", api + "etcd/rename",
			Move{Key: encodeBase64("/registry/pods/x/y"), Modified: revision + 1, Name: encodeBase64("b")}, "", 422, "Kubernetes"},
	} {
		var headers []string
		if tc.header != "" {
			headers = []string{tc.header}
		}
		if status, text := tc.client.fetch(tc.method, tc.path, tc.body, headers...); status != tc.status || !strings.Contains(text, tc.wantBody) {
			t.Errorf("%s: %d %s\nwant %d with %q", name, status, text, tc.status, tc.wantBody)
		}
	}
	if latestRevision := putKey(t, etcd, "z", ""); latestRevision != revision+2 {
		t.Errorf("revision %d, want %d: something was written", latestRevision, revision+2)
	}
	if log := b.log.String(); strings.Contains(log, "value=") || strings.Contains(log, `"1"`) {
		t.Errorf("the log has values:\n%s", log)
	}
}

// TestSignInLink verifies that a session cookie is valid only for the explorer that set it, and checks the cookie's
// attributes and the page's Content-Security-Policy.
func TestSignInLink(t *testing.T) {
	t.Parallel()
	first, second := startAndSignIn(t, &LocalServer{}), startServer(t, &LocalServer{})
	second.Client = first.Client // cookies ignore ports
	if status, _ := second.fetch("GET", "/", nil); status != http.StatusUnauthorized {
		t.Errorf("the cookie of one explorer opens another one: %d", status)
	}
	if status, _ := second.fetch("GET", second.signInPath(), nil); status != http.StatusOK {
		t.Errorf("the second link: %d", status)
	}
	for _, b := range []*browser{first, second} {
		resp := b.sendRequest("GET", "/", nil)
		index, _ := io.ReadAll(resp.Body)
		_ = resp.Body.Close()
		if want := `<meta name="docs" content="` + version.FileURL("docs/") + `">`; !strings.Contains(string(index), want) {
			t.Errorf("the page lacks %s:\n%s", want, index)
		}
		policy := resp.Header.Get("Content-Security-Policy")
		if resp.StatusCode != http.StatusOK || !strings.Contains(policy, "trusted-types 'none'") ||
			!strings.Contains(policy, "'nonce-") || strings.Contains(policy, "unsafe") {
			t.Errorf("the page: %d with %q", resp.StatusCode, policy)
		}
	}
	third := startServer(t, &LocalServer{})
	resp := third.sendRequest("GET", third.signInPath(), nil)
	_ = resp.Body.Close()
	if cookies := resp.Cookies(); len(cookies) != 1 || !cookies[0].HttpOnly || cookies[0].SameSite != http.SameSiteStrictMode {
		t.Errorf("the cookie is %v", cookies)
	}
}
