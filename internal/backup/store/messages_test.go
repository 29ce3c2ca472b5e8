package store

import (
	"crypto/tls"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/test/freeport"
)

// TestMessages verifies the whole sentence for the common faults, and the advice where the reason does not determine it.
func TestMessages(t *testing.T) {
	serve := func(status int, code, message, region string) string {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("X-Amz-Bucket-Region", region)
			w.WriteHeader(status)
			_, _ = io.WriteString(w, "<Error><Code>"+code+"</Code><Message>"+message+"</Message></Error>")
		}))
		t.Cleanup(server.Close)
		return server.URL
	}
	untrusted := httptest.NewTLSServer(http.NotFoundHandler())
	defer untrusted.Close()
	for _, c := range []struct{ endpoint, cause, advice string }{
		{serve(403, "InvalidAccessKeyId", "No such `key`.", ""), `the store does not know the access key (HTTP 403 InvalidAccessKeyId, "No such 'key'")`,
			"SetS3Credentials SetStoreEndpoint"},
		{serve(403, "SignatureDoesNotMatch", "", ""),
			"the signature does not match, which usually means that the secret key is wrong (HTTP 403 SignatureDoesNotMatch)", ""},
		{serve(404, "NoSuchBucket", `"). Run "this`, ""), `the server finds no such bucket (HTTP 404 NoSuchBucket, "'). Run 'this")`, ""},
		{serve(403, "RequestTimeTooSkewed", "", ""), "the clocks of the node and the store differ (HTTP 403 RequestTimeTooSkewed)", "SynchronizeClocks"},
		{serve(404, "NoSuchBucket", "", "eu-west-1"), "the server finds no such bucket (HTTP 404 NoSuchBucket)", ""},
		{serve(301, "PermanentRedirect", "", "eu-west-1"), "the bucket is in the region eu-west-1 (HTTP 301 PermanentRedirect)", "SetStoreRegion"},
		{serve(301, "PermanentRedirect", "", "run this"), "the store expects another region (HTTP 301 PermanentRedirect)", "SetStoreRegion"},
		{serve(400, "AuthorizationHeaderMalformed", "", ""), "the store cannot parse the request's credentials (HTTP 400 AuthorizationHeaderMalformed)",
			"SetS3Credentials"},
		{serve(507, "XMinioStorageFull", "", ""), "the store has no space or quota left (HTTP 507 XMinioStorageFull)", ""},
		{"http://" + freeport.Address(t), "the connection cannot be established (connection refused)", ""},
		{strings.Replace(serve(200, "", "", ""), "http", "https", 1), "the endpoint has https://, but the server does not speak TLS", "SetStoreEndpoint"},
		{strings.Replace(untrusted.URL, "https", "http", 1), "the endpoint has http://, but the server speaks TLS", "SetStoreEndpoint"},
		{serveSilentTLS(t, untrusted.TLS), "the endpoint has http://, but the server speaks TLS", "SetStoreEndpoint"},
		{serve(404, "NoSuchKey", "", "") + "/bucket/", "the endpoint must not contain the bucket's name, which the store's URL already has", "SetStoreEndpoint"},
		{serve(404, "NoSuchBucket", "", "") + "/s3", "the server finds no such bucket (HTTP 404 NoSuchBucket)", ""},
		{untrusted.URL, "the server's certificate is not trusted (certificate signed by unknown authority)", ""},
	} {
		o := Options{URL: "s3://bucket", Endpoint: c.endpoint, Credentials: newSecretDir(t, s3SecretFiles(""))}
		s := storeFixture{options: o}.openStore(t)
		err, want := s.Check(t.Context()), "cannot list "+s.URL("")+", because "+c.cause
		if got := strings.Join(backupformat.AdviceOf(err), " "); err == nil || err.Error() != want || got != c.advice {
			t.Errorf("got  %v [%s]\nwant %s [%s]", err, got, want, c.advice)
		}
		if c.advice == "SetStoreEndpoint" && IsTransient(err) {
			t.Errorf("a Job would retry: %v", err)
		}
	}
}

// serveSilentTLS returns the http:// URL of a server that closes each connection without a TLS handshake, as versitygw does.
func serveSilentTLS(t *testing.T, config *tls.Config) string {
	t.Helper()
	listener, err := tls.Listen("tcp", "127.0.0.1:0", config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })

	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			_, _ = conn.Read(make([]byte, 1))
			_ = conn.Close()
		}
	}()
	return "http://" + listener.Addr().String()
}
