package peercall

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"
)

func withKey(key string) Signer {
	return func(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(key+text))) }
}

func TestOnlyMembersAreBelieved(t *testing.T) {
	member := func(w http.ResponseWriter, r *http.Request) {
		withKey("ours").Serve(w, r, "demo-1", func() any { return r.URL.Query().Get("q") })
	}
	recorded := httptest.NewRecorder()
	replay := func(w http.ResponseWriter, r *http.Request) {
		if recorded.Body.Len() == 0 {
			member(recorded, r)
		}
		w.Header().Set(signatureHeader, recorded.Header().Get(signatureHeader))
		_, _ = w.Write(recorded.Body.Bytes())
	}

	for _, c := range []struct {
		name, key, receiver string
		serve               http.HandlerFunc
		isBelieved          bool
	}{
		{"a member", "ours", "demo-1", member, true},
		{"another cluster", "theirs", "demo-1", member, false},
		{"another member", "ours", "demo-2", member, false},
		{"an earlier release", "ours", "demo-1", http.NotFound, false},
		{"an answer that is recorded", "ours", "demo-1", replay, true},
		{"and replayed", "ours", "demo-1", replay, false},
	} {
		server, answer := httptest.NewServer(c.serve), ""
		request := Request{Address: server.Listener.Addr().String(), Receiver: c.receiver, Path: "/p", Query: url.Values{"q": {"a b"}}}
		if err := withKey(c.key).Call(t.Context(), request, &answer); (err == nil) != c.isBelieved || (answer == "a b") != c.isBelieved {
			t.Errorf("%s: got %q and %v", c.name, answer, err)
		}
		server.Close()
	}
}
