package main

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

// TestSendAllowEmpty verifies that a store that is down, refuses or does not exist never counts as empty.
func TestSendAllowEmpty(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch bucket, key, _ := strings.Cut(r.URL.Path[1:], "/"); bucket {
		case "empty":
			if key != "" {
				w.WriteHeader(http.StatusNotFound)
				return
			}
			fmt.Fprint(w, "<ListBucketResult><Name>empty</Name><IsTruncated>false</IsTruncated></ListBucketResult>")
		case "refusing":
			http.Error(w, "<Error><Code>AccessDenied</Code></Error>", http.StatusForbidden)
		case "refusing-reads":
			if key != "" {
				http.Error(w, "<Error><Code>AccessDenied</Code></Error>", http.StatusForbidden)
				return
			}
			fmt.Fprint(w, "<ListBucketResult><Contents><Key>prod/demo/first.u1.json</Key><Size>900</Size>"+
				"<LastModified>2026-01-01T00:00:00Z</LastModified></Contents></ListBucketResult>")
		case "hanging":
			<-r.Context().Done()
		case "maintenance":
			fmt.Fprint(w, "<html><body>Back soon</body></html>")
		case "silent":
		default:
			http.Error(w, "<Error><Code>NoSuchBucket</Code></Error>", http.StatusNotFound)
		}
	}))
	defer server.Close()
	key, err := x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	dir, cert := t.TempDir(), pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	for name, content := range map[string][]byte{
		"ca.crt": cert, "control-ca.crt": cert, "restore.crt": cert, "restore.key": pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}),
		"endpoint": []byte(server.URL), "access-key-id": []byte("key-id"), "secret-access-key": []byte("secret-key"),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		bucket     string
		allowEmpty bool
		timeout    time.Duration
		code       int
	}{
		{"empty", true, 0, 0},
		{"empty", false, 0, backupformat.ExitRefused},
		{"refusing", true, 0, backupformat.ExitRefused},
		{"refusing-reads", true, 0, backupformat.ExitRefused},
		{"missing", true, 0, backupformat.ExitRefused},
		{"hanging", true, 200 * time.Millisecond, 1},
		{"maintenance", true, 0, 1},
		{"silent", true, 0, 1},
	} {
		result := runRequest(t, c.code, request{
			Timeout: c.timeout, Store: backupformat.StoreAccess{URL: "s3://" + c.bucket}, Paths: backupformat.Paths{Control: dir, Credentials: dir},
			Selection: selection{Namespace: "prod", Cluster: "demo"},
			Send:      &backupformat.Send{Volumes: map[string]string{"demo-0": "v"}, AllowEmpty: c.allowEmpty},
		})
		if result.Fetch.StoreEmpty != (c.code == 0) {
			t.Errorf("%+v: %+v", c, result)
		}
	}
}
