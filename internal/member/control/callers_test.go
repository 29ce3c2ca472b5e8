package control

import (
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/quorate/quorate/internal/member/memberapi"
)

func TestRestrictedClients(t *testing.T) {
	handler := authorizeClient(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	for name, allowed := range map[string]string{
		memberapi.ArchiveCommonName: "GET /v1/records", memberapi.WALReaderCommonName: "GET /v1/wal", memberapi.RestoreCommonName: "PUT /v1/snapshot", "other": "",
	} {
		for _, method := range []string{"GET", "PUT", "POST"} {
			for _, path := range []string{
				memberapi.PathRecords, memberapi.PathWAL, memberapi.PathSnapshot, memberapi.PathReport, memberapi.PathDiscard, "/v1/wal/../report",
			} {
				r, w := httptest.NewRequest(method, path, nil), httptest.NewRecorder()
				r.TLS = &tls.ConnectionState{PeerCertificates: []*x509.Certificate{{Subject: pkix.Name{CommonName: name}}}}
				if handler.ServeHTTP(w, r); (w.Code == http.StatusOK) != (method+" "+path == allowed) {
					t.Errorf("%s gets %d for %s %s", name, w.Code, method, path)
				}
			}
		}
	}
}
