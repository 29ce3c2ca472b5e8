//go:build stores

package main

import (
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"
	"go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/test/realetcd"
	"github.com/quorate/quorate/test/storeserver"
)

const (
	backupSeries = "prod/demo/nightly-"
	backupUID    = "0a1b2c3d-0000-4000-8000-000000000001"
	backupName   = backupSeries + "202611280300." + backupUID

	explanation      = "the rule of this bucket"
	encryptionHeader = "X-Amz-Server-Side-Encryption"
	kmsKeyHeader     = encryptionHeader + "-Aws-Kms-Key-Id"
)

// dialect is a store that answers the matching requests with an error.
type dialect struct {
	status  int
	code    string
	refuses func(*http.Request) bool
}

// dialectStore is an empty prefix in a real S3 server, behind a reverse proxy that imitates a dialect.
type dialectStore struct {
	t      *testing.T
	prefix string
	// url and credentials let a Job reach the store through the reverse proxy.
	url, credentials string
	// client bypasses the reverse proxy.
	client          *storeserver.Client
	refusals, parts atomic.Int64
}

func newDialectStore(t *testing.T, server storeserver.ClientConfig, d dialect, secretKeys map[string]string) *dialectStore {
	t.Helper()
	client, err := storeserver.NewClient(server)
	must(t, err)
	s := &dialectStore{t: t, prefix: rand.Text() + "/", client: client}
	forward := newReverseProxy(t, server)
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Has("partNumber") {
			s.parts.Add(1)
		}
		if d.refuses == nil || !d.refuses(r) {
			forward.ServeHTTP(w, r)
			return
		}
		s.refusals.Add(1)
		_, _ = io.Copy(io.Discard, r.Body)
		w.WriteHeader(d.status)
		_, _ = fmt.Fprintf(w, "<Error><Code>%s</Code><Message>%s</Message><StorageClass>GLACIER</StorageClass></Error>", d.code, explanation)
	}))
	t.Cleanup(front.Close)
	dir, files := t.TempDir(), map[string]string{"endpoint": front.URL, "access-key-id": server.AccessKeyID, "secret-access-key": server.SecretAccessKey}
	maps.Copy(files, secretKeys)
	for name, value := range files {
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(value), 0o600))
	}
	s.url, s.credentials = "s3://"+server.Bucket+"/"+s.prefix, dir
	return s
}

// newReverseProxy forwards requests to a server. The servers have no KMS, so it removes the headers for one, and signs
// those requests again.
func newReverseProxy(t *testing.T, server storeserver.ClientConfig) http.Handler {
	t.Helper()
	target, err := url.Parse(server.Endpoint)
	must(t, err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(server.CA)
	return &httputil.ReverseProxy{
		Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, DisableKeepAlives: true},
		Rewrite: func(r *httputil.ProxyRequest) {
			r.Out.URL.Scheme, r.Out.URL.Host = target.Scheme, target.Host
			if header := r.Out.Header; header.Get(kmsKeyHeader) != "" {
				header.Del(encryptionHeader)
				header.Del(kmsKeyHeader)
				keys := aws.Credentials{AccessKeyID: server.AccessKeyID, SecretAccessKey: server.SecretAccessKey}
				if err := v4.NewSigner().SignHTTP(t.Context(), keys, r.Out, header.Get("X-Amz-Content-Sha256"), "s3", storeserver.Region, time.Now()); err != nil {
					t.Error(err)
				}
			}
		},
	}
}

func (s *dialectStore) run(wantCode int, r request) backupformat.Result {
	s.t.Helper()
	r.Store.URL, r.Paths.Credentials = s.url, s.credentials
	return runRequest(s.t, wantCode, r)
}

func (s *dialectStore) read(wantCode int, selection selection) backupformat.Result {
	s.t.Helper()
	return s.run(wantCode, readRequest(backupformat.StoreAccess{}, selection))
}

// etcdEndpoint is a client URL, and the directory with the certificates for it.
type etcdEndpoint struct{ url, tlsDir string }

func saveRequest(endpoint etcdEndpoint) request {
	return request{
		Cluster: backupformat.Cluster{Namespace: "prod", Name: "demo"}, Selection: selection{Name: backupName},
		Source: backupformat.Source{Endpoints: []string{endpoint.url}}, Paths: backupformat.Paths{Source: endpoint.tlsDir},
		Save: &backupformat.Save{Compression: backupformat.CompressionNone},
	}
}

func (s *dialectStore) deleteBackup(wantCode int) backupformat.Result {
	s.t.Helper()
	return s.run(wantCode, deleteRequest(backupformat.StoreAccess{}, backupName))
}

// checkWeekly runs the weekly check, with an orphan to remove, and verifies that it finds the backup.
func (s *dialectStore) checkWeekly() backupformat.Result {
	s.t.Helper()
	must(s.t, s.client.Write(s.t.Context(), s.prefix+backupSeries+"202611270300."+backupUID+".db", []byte("orphan")))
	result := s.run(0, request{Check: &backupformat.Check{Series: backupSeries, Expected: []backupformat.Name{backupName}, CleanOlderThan: time.Nanosecond}})
	if len(result.Check.Missing) > 0 {
		s.t.Errorf("the weekly check returned %+v", result)
	}
	return result
}

func (s *dialectStore) assertEmpty() {
	s.t.Helper()
	if objects, err := s.client.List(s.t.Context(), s.prefix); err != nil || len(objects) > 0 {
		s.t.Errorf("the store still has %v: %v", objects, err)
	}
}

func assertResult(t *testing.T, result backupformat.Result, reason backupformat.Reason, phrases ...string) {
	t.Helper()
	for _, phrase := range phrases {
		if result.Reason != reason || !strings.Contains(explain(result).String()+result.Warning, phrase) {
			t.Errorf("got %s: %s\nwant %s with %q", result.Reason, result.Message+result.Warning, reason, phrase)
		}
	}
}

// startEtcd starts an etcd with the given amount of data.
func startEtcd(t *testing.T, mebibytes int) etcdEndpoint {
	t.Helper()
	certs := realetcd.IssueCertificates(t, "prod")
	member := realetcd.StartWithTLS(t, "demo-0", certs)
	for i := range mebibytes {
		_, err := member.Server.Put(t.Context(), &etcdserverpb.PutRequest{Key: fmt.Append(nil, i), Value: make([]byte, 1<<20)})
		must(t, err)
	}
	return etcdEndpoint{member.ClientURL, certs.Dir}
}
