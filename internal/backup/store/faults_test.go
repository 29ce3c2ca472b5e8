package store

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/test/freeport"
	"github.com/quorate/quorate/test/storeserver"
	"github.com/quorate/quorate/test/tier"
)

// These credentials must not appear in any message or log.
const (
	canaryKey    = "AKCANARYACCESSKEYID0"
	canarySecret = "skcanarysecret/access+key0"
	canaryToken  = "tokencanary.of.the.session"
	canaryAzure  = "Y2FuYXJ5Y2FuYXJ5Y2FuYXJ5Y2FuYXJ5Y2FuYXJ5MA==" // base64
	canarySAS    = "c2lnbmF0dXJlY2FuYXJ5MA%3D%3D"
	azureAccount = "quorate"
)

func init() {
	maxRetryDelay, defaultPatience, firstAnswerTimeout = 20*time.Millisecond, 200*time.Millisecond, 5*time.Second
	storeserver.HideMetadataServers()
}

var canaries = []string{
	canaryKey, canarySecret, canaryToken, canaryAzure, strings.TrimRight(canaryAzure, "="), canarySAS,
	"c2lnbmF0dXJlY2FuYXJ5MA", "PRIVATE KEY", "skcanarysecret", "tokencanary",
}

// newSecretDir creates a directory that looks like a mounted Secret.
func newSecretDir(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		// Users often leave a trailing newline in the value.
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(text+"\n"), 0o600))
	}
	return dir
}

// newCertificate creates a server certificate for 127.0.0.1 and proxiedHost, signed by a new CA.
func newCertificate(t *testing.T) *storeserver.Certificate {
	t.Helper()
	c, err := storeserver.NewCertificate("127.0.0.1", proxiedHost)
	must(t, err)
	return c
}

// startTokenServer starts a fake OAuth server for Google service accounts, and returns its token URL.
func startTokenServer(t *testing.T, cert *storeserver.Certificate, reject bool) string {
	t.Helper()
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		if reject {
			w.WriteHeader(http.StatusBadRequest)
			_, _ = io.WriteString(w, `{"error":"invalid_grant","error_description":"Invalid JWT Signature, and what was sent: `+r.FormValue("assertion")+`"}`)
			return
		}
		_, _ = io.WriteString(w, `{"access_token":"`+canaryToken+`","token_type":"Bearer","expires_in":3600}`)
	}))
	pair, err := tls.X509KeyPair(cert.Cert, cert.Key)
	must(t, err)
	server.TLS = &tls.Config{Certificates: []tls.Certificate{pair}}
	server.StartTLS()
	t.Cleanup(server.Close)
	return server.URL + "/token"
}

// newServiceAccountKey returns a Google service account key in JSON.
func newServiceAccountKey(t *testing.T, tokenURI string) string {
	t.Helper()
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	must(t, err)
	der, err := x509.MarshalPKCS8PrivateKey(key)
	must(t, err)
	text, err := json.Marshal(map[string]string{
		"type": "service_account", "project_id": "test", "private_key_id": canaryKey, "client_email": "backup@test.iam.gserviceaccount.com", "token_uri": tokenURI,
		"private_key": string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})),
	})
	must(t, err)
	return string(text)
}

func s3SecretFiles(ca string) map[string]string {
	files := map[string]string{fileAccessKey: canaryKey, fileSecretKey: canarySecret}
	if ca != "" {
		files[fileCA] = ca
	}
	return files
}

// newCloudOptions returns options for each cloud provider and kind of credentials, all pointing to endpoint.
func newCloudOptions(t *testing.T, cert *storeserver.Certificate, endpoint string) map[string]Options {
	t.Helper()
	sas := "sv=2024-11-04&ss=b&srt=sco&sp=rwdlac&se=2099-01-01T00:00:00Z&sig=" + canarySAS
	session := s3SecretFiles(string(cert.CA))
	session[fileSessionToken] = canaryToken
	return map[string]Options{
		"s3":         {URL: "s3://bucket/prefix", Endpoint: endpoint, Credentials: newSecretDir(t, s3SecretFiles(string(cert.CA)))},
		"s3 session": {URL: "s3://bucket", Endpoint: endpoint, Credentials: newSecretDir(t, session)},
		"gs": {URL: "gs://bucket/prefix", Endpoint: endpoint, Credentials: newSecretDir(t, map[string]string{
			fileGCS: newServiceAccountKey(t, startTokenServer(t, cert, false)), fileCA: string(cert.CA),
		})},
		"azblob": {URL: "azblob://bucket/prefix", Endpoint: endpoint + "/" + azureAccount, Credentials: newSecretDir(t, map[string]string{
			fileAccountName: azureAccount, fileAccountKey: canaryAzure,
		})},
		"azblob sas": {URL: "azblob://bucket", Endpoint: endpoint + "/" + azureAccount, Credentials: newSecretDir(t, map[string]string{fileSAS: sas})},
	}
}

// callAllOperations calls each store operation once, and returns the errors by operation.
func callAllOperations(ctx context.Context, s *Store) map[string]error {
	errs := map[string]error{}
	errs["check"] = s.Check(ctx)
	errs["put"] = s.PutBytes(ctx, "a/b", false, []byte("text"))
	errs["put absent"] = s.PutBytes(ctx, "a/b", true, []byte("text"))
	errs["put large"] = s.Put(ctx, "a/b", true, func(w io.Writer) error {
		_, err := w.Write(make([]byte, 3*partSize))
		return err
	})
	_, errs["stat"] = s.Stat(ctx, "a/b")
	_, _, errs["get"] = s.Get(ctx, "a/b")
	_, errs["range"] = readRange(ctx, s, "a/b", 0, 1)
	errs["list"] = s.List(ctx, "a", func(Object) bool { return true })
	errs["delete"] = s.Delete(ctx, "a/b")
	return errs
}

// assertAllOperationsFail checks that every operation fails with one of the given reasons and names the store.
func assertAllOperationsFail(t *testing.T, o Options, want ...Reason) {
	t.Helper()
	fixture := storeFixture{options: o, canaries: canaries}
	s := fixture.openStore(t)
	for call, err := range callAllOperations(t.Context(), s) {
		if err == nil {
			t.Errorf("%s: no error", call)
			continue
		}
		fixture.assertError(t, err, want...)
		if !strings.Contains(err.Error(), s.URL("")[:12]) {
			t.Errorf("%s: %v does not name the store", call, err)
		}
	}
}

func TestUnreachable(t *testing.T) {
	cert := newCertificate(t)
	for name, o := range newCloudOptions(t, cert, "http://"+freeport.Address(t)) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o.StallTimeout = time.Second
			assertAllOperationsFail(t, o, Unreachable)
		})
	}
}

func TestNoSuchHost(t *testing.T) {
	for name, o := range newCloudOptions(t, newCertificate(t), "https://store.quorate.invalid") {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o.StallTimeout = time.Second
			assertAllOperationsFail(t, o, Unreachable, Interrupted)
		})
	}
}

// TestUnresponsiveServer verifies that every call returns within a small multiple of the stall timeout if the server
// reads requests but never responds.
func TestUnresponsiveServer(t *testing.T) {
	tier.Declare(t, 82*tier.Seconds)
	cert := newCertificate(t)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				_, _ = io.Copy(io.Discard, conn)
				_ = conn.Close()
			}()
		}
	}()
	const stallTimeout = 200 * time.Millisecond
	for name, o := range newCloudOptions(t, cert, "http://"+listener.Addr().String()) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o.StallTimeout = stallTimeout
			start := time.Now()
			assertAllOperationsFail(t, o, Interrupted)
			// The limit covers nine calls, each retried a few times with backoff.
			if elapsed := time.Since(start); elapsed > 60*time.Second {
				t.Errorf("took %v", elapsed)
			}
		})
	}
}

// TestErrorResponses verifies that each provider's error responses map to the right reasons and leak no credentials.
func TestErrorResponses(t *testing.T) {
	cert := newCertificate(t)
	for _, c := range []struct {
		provider string
		status   int
		code     string
		want     Reason
	}{
		{"s3", 403, "AccessDenied", AccessDenied}, {"s3", 403, "InvalidAccessKeyId", BadCredentials}, {"s3", 403, "SignatureDoesNotMatch", BadCredentials},
		{"s3", 400, "ExpiredToken", BadCredentials}, {"s3", 404, "NoSuchBucket", WrongBucket}, {"s3", 301, "PermanentRedirect", WrongBucket},
		{"s3", 507, "InsufficientStorage", StoreFull}, {"s3", 403, "QuotaExceeded", StoreFull}, {"s3", 503, "SlowDown", Interrupted},
		{"gs", 403, "forbidden", AccessDenied}, {"gs", 401, "authError", BadCredentials}, {"gs", 503, "backendError", Interrupted},
		{"azblob", 403, "AuthenticationFailed", BadCredentials}, {"azblob", 403, "AuthorizationPermissionMismatch", AccessDenied},
		{"azblob", 404, "ContainerNotFound", WrongBucket},
		{"azblob sas", 403, "AuthenticationFailed", BadCredentials}, {"azblob sas", 403, "AuthorizationFailure", AccessDenied},
		{"azblob", 503, "ServerBusy", Interrupted}, {"s3", 404, "NoSuchUpload", Interrupted},
		{"s3", 400, "InvalidRequest", Refused}, {"s3", 501, "NotImplemented", Refused}, {"s3 session", 403, "AccessDenied", AccessDenied},
		{"gs", 400, "invalid", Refused}, {"azblob", 409, "BlobImmutableDueToPolicy", Refused},
	} {
		t.Run(fmt.Sprintf("%s %d %s", c.provider, c.status, c.code), func(t *testing.T) {
			t.Parallel()
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				_, _ = io.Copy(io.Discard, r.Body)
				// Echo the request's credentials in the response, as some servers do.
				message := "the explanation " + r.URL.String() + r.Header.Get("Authorization") + map[string]string{"s3": canarySecret, "azblob": canaryAzure}[c.provider]
				message += "\u202e" + strings.Repeat("x", 20<<10)
				w.Header().Set("x-ms-error-code", c.code)
				switch c.provider {
				case "gs":
					w.Header().Set("Content-Type", "application/json")
					w.WriteHeader(c.status)
					text, _ := json.Marshal(map[string]any{"error": map[string]any{
						"code": c.status, "message": message, "errors": []map[string]string{{"reason": c.code, "message": message}},
					}})
					_, _ = w.Write(text)
				default:
					w.Header().Set("Content-Type", "application/xml")
					w.WriteHeader(c.status)
					_, _ = fmt.Fprintf(w, "<Error><Code>%s</Code><Message>%s</Message></Error>", c.code, strings.ReplaceAll(message, "&", "&amp;"))
				}
			}))
			t.Cleanup(server.Close)
			o := newCloudOptions(t, cert, server.URL)[c.provider]
			// A HEAD response has no body with an error code, so some operations may return a less specific reason.
			fixture := storeFixture{options: o, canaries: canaries}
			s := fixture.openStore(t)
			err := s.Check(t.Context())
			fixture.assertError(t, err, c.want)
			if text := fmt.Sprint(err); !strings.Contains(text, c.code+`, "the explanation`) || strings.Contains(text, "\u202e") || len(text) > 1000 {
				t.Errorf("want the store's explanation, sanitized and bounded: %s", text)
			}
			if strings.Contains(fmt.Sprint(err), "connection was lost") {
				t.Errorf("the store has answered, but the message blames the connection: %s", err)
			}
			fixture.assertError(t, s.PutBytes(t.Context(), "a/b", true, []byte("text")), c.want)
			if c.code == "NoSuchUpload" {
				if n, err := s.AbortUploads(t.Context(), "", time.Now()); n != 0 || err != nil {
					t.Errorf("without uploads, %d are aborted: %v", n, err)
				}
				return
			}
			for _, err := range callAllOperations(t.Context(), s) {
				fixture.assertError(t, err, c.want, AccessDenied, WrongBucket)
			}
		})
	}
}

// TestOtherServersAreNotRead verifies that messages do not quote a server that is not a store, and that a store cannot
// redirect the Job to another server.
func TestOtherServersAreNotRead(t *testing.T) {
	const content = "private content"
	other := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("a redirect was followed") }))
	t.Cleanup(other.Close)
	for _, c := range []struct {
		status int
		body   string
	}{
		{200, content}, {403, content}, {403, "<html><Message>" + content + "</Message></html>"}, {400, `{"error":{"message":"` + content + `"}}`},
		{400, "<Error><Code>" + content + "</Code></Error>"}, {302, content}, {307, content},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Location", other.URL)
			w.WriteHeader(c.status)
			_, _ = io.WriteString(w, c.body)
		}))
		t.Cleanup(server.Close)
		for name, o := range newCloudOptions(t, newCertificate(t), server.URL) {
			if err := (storeFixture{options: o}).openStore(t).Check(t.Context()); strings.Contains(fmt.Sprint(err), content) {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
}

// TestUnconditionalStoreKeepsObjects verifies that the fallback from a conditional write does not replace an object.
func TestUnconditionalStoreKeepsObjects(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("If-None-Match") != "" {
			w.WriteHeader(http.StatusNotImplemented)
		}
	}))
	t.Cleanup(server.Close)
	fixture := storeFixture{options: Options{URL: "s3://bucket", Endpoint: server.URL, Credentials: newSecretDir(t, s3SecretFiles(""))}}
	fixture.assertError(t, fixture.openStore(t).PutBytes(t.Context(), "a", true, []byte("text")), Exists)
}

func TestGoogleRefusesTheAccount(t *testing.T) {
	cert := newCertificate(t)
	credentialsDir := newSecretDir(t, map[string]string{fileGCS: newServiceAccountKey(t, startTokenServer(t, cert, true)), fileCA: string(cert.CA)})
	assertAllOperationsFail(t, Options{URL: "gs://bucket", Endpoint: "http://127.0.0.1:1", Credentials: credentialsDir}, BadCredentials)
}

func TestAWSCABundleIsRefused(t *testing.T) {
	t.Setenv("AWS_CA_BUNDLE", "/ca.crt")
	_, err := Open(t.Context(), Options{URL: "s3://b"})
	storeFixture{}.assertError(t, err, BadLocation)
}

func TestCredentialsRefused(t *testing.T) {
	t.Setenv("AWS_CA_BUNDLE", "")
	fixture := storeFixture{canaries: canaries}
	for name, c := range map[string]struct {
		url   string
		files map[string]string
		want  Reason
	}{
		"half a key":      {"s3://b", map[string]string{fileAccessKey: canaryKey}, BadCredentials},
		"the other half":  {"s3://b", map[string]string{fileSecretKey: canarySecret}, BadCredentials},
		"empty":           {"s3://b", map[string]string{fileAccessKey: " ", fileSecretKey: canarySecret}, BadCredentials},
		"two access keys": {"s3://b", map[string]string{fileAccessKey: canaryKey, "AWS_ACCESS_KEY_ID": canaryToken, fileSecretKey: canarySecret}, BadCredentials},
		"empty endpoint":  {"s3://b", map[string]string{fileAccessKey: canaryKey, fileSecretKey: canarySecret, "AWS_ENDPOINT_URL": ""}, BadCredentials},
		"no JSON":         {"gs://b", map[string]string{fileGCS: "-----BEGIN PRIVATE KEY-----" + canarySecret}, BadCredentials},
		"executable source": {
			"gs://b", map[string]string{fileGCS: `{"type":"external_account","credential_source":{"executable":{"command":"/bin/true"}}}`}, BadCredentials,
		},
		"a key in plain text": {"azblob://b", map[string]string{fileAccountName: "a", fileAccountKey: canarySecret}, BadCredentials},
		"key without account": {"azblob://b", map[string]string{fileAccountKey: canaryAzure}, BadLocation},
		"unknown encryption":  {"s3://b", map[string]string{fileEncryption: "true"}, BadLocation},
		"KMS key without KMS": {"s3://b", map[string]string{fileEncryption: "AES256", fileKMSKeyID: "key"}, BadLocation},
		"KMS key for Google":  {"gs://b", map[string]string{fileKMSKeyID: "key"}, BadLocation},
		"invalid proxy":       {"s3://b", map[string]string{fileHTTPSProxy: "http://user:" + canarySecret + "@proxy"}, BadLocation},
		"invalid CA":          {"s3://b", map[string]string{fileAccessKey: canaryKey, fileSecretKey: canarySecret, fileCA: canarySecret}, BadLocation},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := Open(t.Context(), Options{URL: c.url, Credentials: newSecretDir(t, c.files)})
			fixture.assertError(t, err, c.want)
			for key := range c.files {
				if strings.HasPrefix(err.Error(), key) {
					t.Errorf("a condition would capitalize the key: %v", err)
				}
			}
		})
	}
}

// TestProvisionerKeys verifies that a request is sent and signed as the AWS variables in a Secret say, and that their values are redacted.
func TestProvisionerKeys(t *testing.T) {
	for token, region := range map[string]string{canaryToken: "", "": "from-spec"} {
		headers := make(chan http.Header, 1)
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			headers <- r.Header
			http.Error(w, "<Error><Code>InvalidRequest</Code><Message>"+canaryKey+canarySecret+token+"</Message></Error>", http.StatusBadRequest)
		}))
		defer server.Close()
		st, err := Open(t.Context(), Options{URL: "s3://b", Region: region, Credentials: newSecretDir(t, map[string]string{
			"AWS_ACCESS_KEY_ID": canaryKey, fileAccessKey: canaryKey, "AWS_SECRET_ACCESS_KEY": canarySecret, "AWS_SESSION_TOKEN": token,
			"AWS_ENDPOINT_URL": server.URL, "AWS_DEFAULT_REGION": "from-secret",
		})})
		must(t, err)
		err = st.Check(t.Context())
		storeFixture{canaries: canaries}.assertError(t, err, Refused)
		h := <-headers
		scope := strings.Split(h.Get("Authorization"), "/")
		if !strings.HasSuffix(scope[0], canaryKey) || scope[2] != cmp.Or(region, "from-secret") || h.Get("X-Amz-Security-Token") != token {
			t.Errorf("the request has the headers %v", h)
		}
	}
}

func TestLocationRefused(t *testing.T) {
	fixture := storeFixture{canaries: canaries}
	for _, o := range []Options{
		{}, {URL: "bucket"}, {URL: "ftp://bucket"}, {URL: "s3://"}, {URL: "s3:///prefix"}, {URL: "file://relative/path"}, {URL: "file:///"}, {URL: "s3://b/../c"},
		{URL: "s3://" + canaryKey + ":" + canaryToken + "@bucket"}, {URL: "azblob://b?sig=" + canarySAS}, {URL: "s3://b/%zz" + canarySecret},
		{URL: "s3://b", Prefix: "a/../../b"}, {URL: "s3://b", Endpoint: "minio:9000"},
		{URL: "s3://b", Endpoint: "https://" + canaryKey + ":" + canaryToken + "@minio"},
		{URL: "azblob://b", Endpoint: "https://a.blob.core.windows.net/?sig=" + canarySAS},
	} {
		_, err := Open(t.Context(), o)
		fixture.assertError(t, err, BadLocation)
	}
}

func TestURL(t *testing.T) {
	for _, c := range []struct {
		o    Options
		want string
	}{
		{Options{URL: "s3://b/p/q", Prefix: "/r//s/", Endpoint: "https://minio:9000/"}, "s3://b/p/q/r/s/a/x.db at https://minio:9000"},
		{Options{URL: "gs://b"}, "gs://b/a/x.db"}, {Options{URL: "file:///tmp//quorate-p"}, "file:///tmp/quorate-p/a/x.db"},
	} {
		loc, err := parseLocation(c.o)
		must(t, err)
		if got := (&Store{location: loc}).URL("a/x.db"); got != c.want {
			t.Errorf("%s, want %s", got, c.want)
		}
	}
}
