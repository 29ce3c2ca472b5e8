package explorer

import (
	"net/http"
	"strings"
	"testing"
)

// Requests that are refused, and why. None of them changes a key.
func TestRefusals(t *testing.T) {
	t.Parallel()
	place, etcd, _ := cluster(t, "a")
	readOnly, masked := place, place
	readOnly.ID, readOnly.ReadOnly = "read-only", "It is only shown here."
	masked.ID, masked.Reveals = "masked", false
	b := open(t, &Local{Places: []Place{place, readOnly, masked}})
	stranger := *b
	stranger.Client = &http.Client{}
	revision := putKey(t, etcd, "a", "1")
	putKey(t, etcd, "/registry/pods/x/y", "1")
	put := Edit{Key: encode("a"), Modified: revision, Text: "2"}
	copied := Move{Key: encode("a"), Modified: revision, Name: encode("b")}
	const api = "/api/v1/targets/"

	for name, of := range map[string]struct {
		who          *browser
		method, path string
		body         any
		header       string
		status       int
		says         string
	}{
		"no cookie":                 {&stranger, "GET", api + "etcd", nil, "", 401, "the link that the explorer printed"},
		"no cookie, the page":       {&stranger, "GET", "/", nil, "", 401, "the link that the explorer printed"},
		"no cookie, a write":        {&stranger, "PUT", api + "etcd/value", put, "", 401, "the link"},
		"a wrong token":             {&stranger, "GET", "/?token=x", nil, "", 401, "the link that the explorer printed"},
		"the token once more":       {&stranger, "GET", b.link(), nil, "", 403, "restart the explorer"},
		"another host":              {b, "GET", api + "etcd", nil, "Host: evil.example:80", 421, "does not accept this host name"},
		"another host, the page":    {b, "GET", "/", nil, "Host: evil.example", 421, "does not accept this host name"},
		"a write from another site": {b, "PUT", api + "etcd/value", put, "Sec-Fetch-Site: cross-site", 403, "cross-origin"},
		"a write of another origin": {b, "POST", api + "etcd/copy", copied, "Origin: http://evil.example", 403, "cross-origin"},
		"a GET that would copy":     {b, "GET", api + "etcd/copy", copied, "", 405, ""},
		"a GET that would write":    {b, "GET", api + "etcd/value", put, "", 400, "No key is specified"},
		"an old revision":           {b, "PUT", api + "etcd/value", Edit{Key: encode("a"), Modified: revision + 1, Text: "2"}, "", 409, "conflict"},
		"a key that exists":         {b, "POST", api + "etcd/value", Edit{Key: encode("a"), Text: "2"}, "", 409, "conflict"},
		"no revision":               {b, "PUT", api + "etcd/value", Edit{Key: encode("a"), Text: "2"}, "", 400, "needs the revision"},
		"a revision to come":        {b, "GET", at("value", "key", "a", "revision", "9999"), nil, "", 400, "not reached this revision"},
		"no such target":            {b, "GET", api + "other", nil, "", 404, "no target"},
		"no such key":               {b, "GET", at("value", "key", "none"), nil, "", 404, "key does not exist"},
		"no base64url":              {b, "GET", api + "etcd/value?key=!", nil, "", 400, "base64url"},
		"from elsewhere":            {b, "GET", at("level", "prefix", "a/", "from", "b"), nil, "", 400, "must start with the prefix"},
		"only shown":                {b, "PUT", api + "read-only/value", put, "", 403, "only shown here"},
		"only shown, deleted":       {b, "DELETE", api + "read-only/value?key=YQ&modified=2", nil, "", 403, "only shown here"},
		"only masked":               {b, "GET", api + "masked/value?key=YQ&reveal=true", nil, "", 403, "not shown here"},
		"into Kubernetes' keys":     {b, "POST", api + "etcd/copy", Move{Key: encode("a"), Modified: revision, Name: encode("/registry/a")}, "", 422, "kubectl"},
		"created there":             {b, "POST", api + "etcd/value", Edit{Key: encode("/registry/a"), Text: "1"}, "", 422, "kubectl"},
		"edited there":              {b, "PUT", api + "etcd/value", Edit{Key: encode("/registry/pods/x/y"), Modified: revision + 1, Text: "1"}, "", 422, "kubectl"},
		"deleted there":             {b, "DELETE", at("value", "key", "/registry/pods/x/y", "modified", "3"), nil, "", 422, "kubectl delete"},
		"renamed to itself":         {b, "POST", api + "etcd/rename", Move{Key: encode("a"), Modified: revision, Name: encode("a")}, "", 422, "already has this name"},
		"more than etcd takes":      {b, "POST", api + "etcd/value", Edit{Key: encode("b"), Text: strings.Repeat("x", 3<<19)}, "", 422, "at most 1.5 MiB"},
		"more than its client does": {b, "POST", api + "etcd/value", Edit{Key: encode("b"), Text: strings.Repeat("x", 2<<20)}, "", 422, "at most 1.5 MiB"},
		"more than is read":         {b, "POST", api + "etcd/value", Edit{Key: encode("b"), Text: strings.Repeat("x", maxBody)}, "", 422, "limit is 4 MiB"},
		"renamed there":             {b, "POST", api + "etcd/rename", Move{Key: encode("/registry/pods/x/y"), Modified: revision + 1, Name: encode("b")}, "", 422, "Kubernetes"},
	} {
		var headers []string
		if of.header != "" {
			headers = []string{of.header}
		}
		if status, text := of.who.ask(of.method, of.path, of.body, headers...); status != of.status || !strings.Contains(text, of.says) {
			t.Errorf("%s: %d %s\nwant %d with %q", name, status, text, of.status, of.says)
		}
	}
	if now := putKey(t, etcd, "z", ""); now != revision+2 {
		t.Errorf("revision %d, want %d: something was written", now, revision+2)
	}
	if log := b.log.String(); strings.Contains(log, "value=") || strings.Contains(log, `"1"`) {
		t.Errorf("the log has values:\n%s", log)
	}
}

// The link works once, and then its browser alone comes in, whatever it knows of other ports.
func TestLink(t *testing.T) {
	t.Parallel()
	first, second := open(t, &Local{}), serve(t, &Local{})
	second.Client = first.Client // cookies ignore ports
	if status, _ := second.ask("GET", "/", nil); status != http.StatusUnauthorized {
		t.Errorf("the cookie of one explorer opens another one: %d", status)
	}
	if status, _ := second.ask("GET", second.link(), nil); status != http.StatusOK {
		t.Errorf("the second link: %d", status)
	}
	for _, b := range []*browser{first, second} {
		answer := b.begin("GET", "/", nil)
		_ = answer.Body.Close()
		policy := answer.Header.Get("Content-Security-Policy")
		if answer.StatusCode != http.StatusOK || !strings.Contains(policy, "trusted-types 'none'") || !strings.Contains(policy, "'nonce-") || strings.Contains(policy, "unsafe") {
			t.Errorf("the page: %d with %q", answer.StatusCode, policy)
		}
	}
	third := serve(t, &Local{})
	answer := third.begin("GET", third.link(), nil)
	_ = answer.Body.Close()
	if cookies := answer.Cookies(); len(cookies) != 1 || !cookies[0].HttpOnly || cookies[0].SameSite != http.SameSiteStrictMode {
		t.Errorf("the cookie is %v", cookies)
	}
}
