package pki_test

import (
	"path/filepath"
	"testing"

	"k8s.io/client-go/util/cert"

	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/test/savedtext"
)

// TestSavedText verifies that a mounted Secret may come from files in any encoding, as that of the shared explorer does.
func TestSavedText(t *testing.T) {
	chain, key, err := cert.GenerateSelfSignedCertKey("explorer.example", nil, nil)
	if err != nil {
		t.Fatal(err)
	}

	savedtext.Run(t, func(t *testing.T, save savedtext.Form) {
		dir := save.Dir(t, map[string][]byte{"tls.crt": chain, "tls.key": key})
		pair, err := pki.ReadMounted(filepath.Join(dir, "tls.crt"), filepath.Join(dir, "tls.key"))
		if err != nil || len(pair.Certificate) != 2 {
			t.Errorf("want the certificate and its CA: %v", err)
		}
	})
}
