//go:build stores

package main

import (
	"archive/zip"
	"bytes"
	"crypto/tls"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/test/realetcd"
	"github.com/quorate/quorate/test/storeserver"
)

// TestStoreDialects runs the commands of the Jobs on a real etcd and two real S3 servers, with the restrictions that
// stores and buckets have in practice.
func TestStoreDialects(t *testing.T) {
	small, large := startEtcd(t, 0), startEtcd(t, 17)
	cert, err := storeserver.NewCertificate("127.0.0.1")
	must(t, err)
	for name, start := range map[string]func(*testing.T, *storeserver.Certificate, storeserver.ClientConfig) storeserver.ClientConfig{
		"versitygw": storeserver.StartVersityGW, "seaweedfs": storeserver.StartSeaweedFS,
	} {
		t.Run(name, func(t *testing.T) {
			server := start(t, cert, storeserver.ClientConfig{Bucket: "bucket", AccessKeyID: "TESTACCESS", SecretAccessKey: "test-secret"})
			for upload, endpoint := range map[string]etcdEndpoint{"single": small, "multipart": large} {
				t.Run(upload, func(t *testing.T) {
					testSupportedDialects(t, server, endpoint, endpoint == large)
					testRefusals(t, server, endpoint)
					t.Run("object lock", func(t *testing.T) { testObjectLock(t, server, endpoint, name == "seaweedfs") })
				})
			}
			t.Run("files", func(t *testing.T) { testFiles(t, server, large) })
		})
	}
}

func isConditional(r *http.Request) bool { return r.Header.Get("If-None-Match") != "" }

func hasChecksum(r *http.Request) bool {
	return r.Header.Get("X-Amz-Trailer")+r.Header.Get("X-Amz-Checksum-Crc32")+r.Header.Get("X-Amz-Checksum-Algorithm") != ""
}

func startsUpload(r *http.Request) bool {
	return (r.Method == http.MethodPut || r.Method == http.MethodPost) && !r.URL.Query().Has("uploadId")
}

var requireDigest = dialect{400, "InvalidRequest", func(r *http.Request) bool {
	return r.Method == http.MethodPut && !hasChecksum(r) && r.Header.Get("Content-MD5") == ""
}}

// requireEncryption requires the headers at the start of an upload. Like Amazon S3, it accepts them nowhere else.
func requireEncryption(algorithm, key string) dialect {
	return dialect{403, "AccessDenied", func(r *http.Request) bool {
		if !startsUpload(r) {
			return r.Header.Get(encryptionHeader) != ""
		}
		return r.Header.Get(encryptionHeader) != algorithm || r.Header.Get(kmsKeyHeader) != key
	}}
}

func allowOnly(actions ...string) dialect {
	return dialect{403, "AccessDenied", func(r *http.Request) bool { return !slices.Contains(actions, requiredAction(r)) }}
}

// requiredAction returns the IAM action of a request, or "" if Quorate has no reason to send it.
func requiredAction(r *http.Request) string {
	query := r.URL.Query()
	switch query.Get("x-id") { // the SDK names most operations
	case "GetObject", "PutObject", "DeleteObject", "AbortMultipartUpload":
		return "s3:" + query.Get("x-id")
	}
	switch {
	case r.Method == http.MethodHead:
		return "s3:GetObject"
	case query.Has("list-type"):
		return "s3:ListBucket"
	case r.Method == http.MethodGet && query.Has("uploads"):
		return "s3:ListBucketMultipartUploads"
	case r.Method != http.MethodGet && (query.Has("uploads") || query.Has("uploadId")):
		return "s3:PutObject"
	}
	return ""
}

// documentedActions returns the actions of the IAM policy in the guide.
func documentedActions(t *testing.T) []string {
	t.Helper()
	guide, err := os.ReadFile("../../docs/backup-stores.md")
	must(t, err)
	var actions []string
	for _, match := range regexp.MustCompile(`"(s3:\w+)"`).FindAllSubmatch(guide, -1) {
		actions = append(actions, string(match[1]))
	}
	return actions
}

// testSupportedDialects saves, restores, checks and deletes a backup.
func testSupportedDialects(t *testing.T, server storeserver.ClientConfig, endpoint etcdEndpoint, multipart bool) {
	for name, c := range map[string]struct {
		dialect      dialect
		secret       map[string]string
		wantRefusals int64
		wantWarning  string
	}{
		"conditions not implemented": {dialect: dialect{501, "NotImplemented", isConditional}, wantRefusals: 1},
		"conditions invalid":         {dialect: dialect{400, "InvalidArgument", isConditional}, wantRefusals: 1},
		"no checksums":               {dialect: dialect{400, "InvalidArgument", hasChecksum}},
		"AES256":                     {dialect: requireEncryption("AES256", ""), secret: map[string]string{"server-side-encryption": "AES256"}},
		"KMS": {
			dialect: requireEncryption("aws:kms", "alias/etcd"), secret: map[string]string{"server-side-encryption": "aws:kms", "kms-key-id": "alias/etcd"},
		},
		"documented permissions": {dialect: allowOnly(documentedActions(t)...)},
		"four permissions": {
			dialect: allowOnly("s3:ListBucket", "s3:GetObject", "s3:PutObject", "s3:DeleteObject"), wantRefusals: 1, wantWarning: "cannot abort unfinished uploads",
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newDialectStore(t, server, c.dialect, c.secret)
			saved := s.run(0, saveRequest(endpoint))
			var wantParts int64
			if multipart && saved.Save.Manifest != nil {
				wantParts = saved.Save.Manifest.Stored.Size/(8<<20) + 1
			}
			s.read(0, selection{Namespace: "prod", Cluster: "demo"})
			assertResult(t, s.checkWeekly(), "", c.wantWarning)
			s.deleteBackup(0)
			s.assertEmpty()
			if refusals, parts := s.refusals.Load(), s.parts.Load(); refusals != c.wantRefusals || parts != wantParts {
				t.Errorf("%d requests were refused, and %d parts were sent", refusals, parts)
			}
		})
	}
}

// testRefusals verifies that a refusal is explained, is not repeated, and has the exit code that ends the Job.
func testRefusals(t *testing.T, server storeserver.ClientConfig, endpoint etcdEndpoint) {
	for name, c := range map[string]struct {
		dialect     dialect
		reason      backupformat.Reason
		advice      string
		maxRefusals int64
	}{
		"encryption not set": {requireEncryption("AES256", ""), backupformat.AccessDenied, "If the bucket requires encryption", 1},
		"write only":         {allowOnly("s3:PutObject"), backupformat.AccessDenied, "Check the permissions", 1},
		// The second request has no condition.
		"unknown rule": {dialect{400, "InvalidRequest", startsUpload}, backupformat.StoreRefused, "the settings and the log", 2},
	} {
		t.Run(name, func(t *testing.T) {
			s := newDialectStore(t, server, c.dialect, nil)
			assertResult(t, s.run(backupformat.ExitRefused, saveRequest(endpoint)), c.reason, explanation, c.advice)
			s.assertEmpty()
			if n := s.refusals.Load(); n > c.maxRefusals {
				t.Errorf("%d requests were refused", n)
			}
		})
	}
}

// testObjectLock uses the server's own object lock. A store with versions hides a deleted backup behind delete markers.
// A store without them refuses the deletion.
func testObjectLock(t *testing.T, server storeserver.ClientConfig, endpoint etcdEndpoint, hasVersions bool) {
	server.Bucket = "locked" + endpoint.url[strings.LastIndex(endpoint.url, ":")+1:]
	s := newDialectStore(t, server, requireDigest, nil)
	must(t, s.client.CreateLockedBucket(t.Context()))
	s.run(0, saveRequest(endpoint))
	checked := s.checkWeekly()
	if hasVersions {
		s.deleteBackup(0)
		s.assertEmpty()
		return
	}
	assertResult(t, checked, "", "protected by object lock")
	assertResult(t, s.deleteBackup(backupformat.ExitRefused), backupformat.DeletionRefused, "protected by object lock", "keep backups for longer")

	pruned := s.run(0, request{Prune: &backupformat.Prune{Backups: []backupformat.Name{backupName}}})
	if assertResult(t, pruned, "", "protected by object lock"); pruned.Prune.Deleted.Has(0) {
		t.Error("retention reports a locked backup as deleted")
	}
	s.read(0, selection{Name: backupName})
}

// testFiles reads a real snapshot as a zip archive, which needs range requests, and without its trailer.
func testFiles(t *testing.T, server storeserver.ClientConfig, endpoint etcdEndpoint) {
	s := newDialectStore(t, server, dialect{}, nil)
	saved := s.run(0, saveRequest(endpoint))
	snapshot, err := s.client.Read(t.Context(), s.prefix+backupName+".db")
	must(t, err)
	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	file, err := w.Create("snapshot")
	must(t, err)
	_, err = file.Write(snapshot)
	must(t, err)
	must(t, w.Close())
	database := snapshot[:len(snapshot)-32]
	for key, content := range map[string][]byte{"packed.db": archive.Bytes(), "bare.db": database, "member/snap/db": database} {
		must(t, s.client.Write(t.Context(), s.prefix+key, content))
	}
	s.read(0, selection{File: "packed.db", SHA256: saved.Save.Manifest.Plain.SHA256})
	assertResult(t, s.read(backupformat.ExitRefused, selection{File: "bare.db"}), backupformat.UnknownFormat, "member/snap/db")
	s.read(0, selection{File: "member/snap/db", SHA256: saved.Save.Manifest.Plain.SHA256})
}

// TestMembersAreNotProxied verifies that the connections to etcd and to the agents ignore the proxy variables. It needs
// a child process, because net/http reads them only once.
func TestMembersAreNotProxied(t *testing.T) {
	const endpointVariable = "QUORATE_TEST_ENDPOINT"
	if url := os.Getenv(endpointVariable); url != "" {
		runRequest(t, 0, saveExternal(t, t.TempDir(), "first", url, map[string]string{"endpoints": url}))
		_, _ = memberclient.New("member.quorate.invalid", "member", &tls.Config{}, 2*time.Second).Report(t.Context())
		return
	}
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		t.Errorf("the proxy got a request for %s", r.Host)
		w.WriteHeader(http.StatusForbidden)
	}))
	defer proxy.Close()
	// A connection to 0.0.0.0 reaches loopback, but is not exempt from proxies.
	url := strings.Replace(realetcd.StartCluster(t, "plain")[0].ClientURL, "127.0.0.1", "0.0.0.0", 1)
	child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = []string{"HTTPS_PROXY=" + proxy.URL, "HTTP_PROXY=" + proxy.URL, endpointVariable + "=" + url}
	if output, err := child.CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, output)
	}
}
