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
	for flags, code := range map[string]int{
		"--store=s3://empty":                     0,
		"--store=s3://empty --allow-empty=false": backupformat.ExitRefused,
		"--store=s3://refusing":                  backupformat.ExitRefused,
		"--store=s3://missing":                   backupformat.ExitRefused,
		"--store=s3://hanging --timeout=200ms":   1,
		"--store=s3://maintenance":               1,
		"--store=s3://silent":                    1,
	} {
		args := []string{"send", "--allow-empty", "--namespace=prod", "--cluster=demo", "--volumes=demo-0:2382=v", "--control-tls=" + dir, "--credentials=" + dir}
		if result := runCommand(t, code, append(args, strings.Fields(flags)...)...); result.StoreEmpty != (code == 0) {
			t.Errorf("%s: %+v", flags, result)
		}
	}
}
