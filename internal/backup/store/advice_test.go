package store

import (
	"encoding/pem"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/quorate/quorate/test/advice"
	"github.com/quorate/quorate/test/freeport"
)

// TestSettingsAdvice follows the advice for each setting of a store that a user can get wrong.
func TestSettingsAdvice(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		status, body := http.StatusOK, "<ListBucketResult/>"
		switch {
		case !strings.Contains(r.Header.Get("Authorization"), canaryKey):
			status, body = http.StatusForbidden, "<Error><Code>InvalidAccessKeyId</Code></Error>"
		case !strings.Contains(r.Header.Get("Authorization"), "/eu-west-1/"):
			status, body = http.StatusMovedPermanently, "<Error><Code>PermanentRedirect</Code></Error>"
		case r.Method == http.MethodPut && r.Header.Get("X-Amz-Server-Side-Encryption") == "":
			status, body = http.StatusForbidden, "<Error><Code>AccessDenied</Code></Error>"
		}
		w.Header().Set("Content-Type", "application/xml")
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
	}))
	defer server.Close()
	o := Options{URL: "s3://bucket", Endpoint: "minio", Credentials: newSecretDir(t, map[string]string{fileAccessKey: "stranger", fileSecretKey: canarySecret})}
	write := func() (Reason, string) {
		s, err := Open(t.Context(), o)
		if err == nil {
			defer s.Close()
			err = s.PutBytes(t.Context(), "key", false, []byte("text"))
		}
		if err == nil {
			return "", ""
		}
		return ReasonOf(err), err.Error()
	}
	ca := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	steps := []struct {
		cure   *advice.Cure
		follow func()
	}{
		{advice.Follow(t, "job/BadLocation", "https://host:port"), func() { o.Endpoint = "https://" + freeport.Address(t) }},
		{advice.Follow(t, "job/Unreachable", "fix the endpoint"), func() { o.Endpoint = server.URL }},
		{advice.Follow(t, "job/UntrustedCertificate", "as ca.crt"), func() { o = addSecretKey(t, o, "ca.crt", ca) }},
		{advice.Follow(t, "job/BadCredentials", "fix the Secret"), func() { o = addSecretKey(t, o, fileAccessKey, canaryKey) }},
		{advice.Follow(t, "job/WrongBucket", "fix endpoint and region"), func() { o.Region = "eu-west-1" }},
		{advice.Follow(t, "job/AccessDenied", "set server-side-encryption"), func() { o = addSecretKey(t, o, "server-side-encryption", "AES256") }},
	}
	for _, step := range steps {
		step.cure.Reached(write())
		step.follow()
	}
	for _, step := range steps {
		step.cure.Cured(write())
	}
}
