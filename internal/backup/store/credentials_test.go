package store

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/quorate/quorate/test/savedtext"
)

func TestSavedText(t *testing.T) {
	ca := newCertificate(t).CA
	savedtext.Run(t, func(t *testing.T, save savedtext.Form) {
		creds, err := readCredentials(save.Dir(t, map[string][]byte{"AWS_ACCESS_KEY_ID": []byte(canaryKey + "\n"), fileCA: ca}))
		must(t, err)
		if got := creds.get(fileAccessKey); got != canaryKey {
			t.Errorf("the access key is %q", got)
		}
		_, err = loadRootCAs(creds[fileCA])
		must(t, err)
	})
}

func TestInvalidValueNamesItsKey(t *testing.T) {
	for _, c := range []struct{ key, value, want string }{
		{fileAccessKey, "one\ntwo", "access-key-id: it has more than one line"},
		{"AWS_SECRET_ACCESS_KEY", "k\x00e\x00y\x00", "AWS_SECRET_ACCESS_KEY: it is not text"},
		{fileCA, string(newCertificate(t).CA) + "-----BEGIN CERTIFICATE-----", "ca.crt: the PEM block at line"},
	} {
		_, err := Open(t.Context(), Options{URL: "s3://b", Credentials: newSecretDir(t, map[string]string{c.key: c.value})})
		if !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("got %v, want %q", err, c.want)
		}
	}
}

// TestForeignNamesStayText verifies that a prefix and a file name from another tool reach the server unchanged.
func TestForeignNamesStayText(t *testing.T) {
	const prefix, file = "env=prod/Zürich (a+b)", "etcd 2026-11-03T02:30:00+01:00 $(x) 100%#?.db"
	paths := make(chan string, 1)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { paths <- r.URL.Path }))
	defer server.Close()

	s, err := Open(t.Context(), Options{URL: "s3://b/" + prefix, Endpoint: server.URL, Credentials: newSecretDir(t, s3SecretFiles(""))})
	must(t, err)
	_, err = s.Stat(t.Context(), file)
	must(t, err)
	if got := <-paths; got != "/b/"+prefix+"/"+file {
		t.Errorf("the request is for %q", got)
	}
}
