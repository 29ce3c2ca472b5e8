package usertext_test

import (
	"crypto/x509"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/lib/usertext"
	"github.com/quorate/quorate/test/savedtext"
)

func TestSavedText(t *testing.T) {
	savedtext.Run(t, func(t *testing.T, save savedtext.Form) {
		for _, want := range []string{"", "x", "  päss wörd 🔑 "} {
			got := usertext.TrimLineEnds(usertext.Decode(save([]byte(want + "\n"))))
			if string(got) != want || usertext.Check(got) != nil {
				t.Errorf("got %q, want %q", got, want)
			}
		}
	})
}

func TestCheck(t *testing.T) {
	for name, saved := range map[string]string{"Latin-1": "p\xe4ss", "UTF-16 without a byte order mark": "p\x00w\x00"} {
		if usertext.Check(usertext.Decode([]byte(saved))) == nil {
			t.Errorf("%s is accepted", name)
		}
	}
}

func newCA(t *testing.T) (cert, key string) {
	t.Helper()
	ca, err := pki.NewCA(pki.Plan{Cluster: "demo"}, pki.ClientCA, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	return string(ca[pki.KeyCert]), string(ca[pki.KeyPrivateKey])
}

// TestBundleIsWhole verifies that a bundle gives all its certificates, or an error with the line.
func TestBundleIsWhole(t *testing.T) {
	first, key := newCA(t)
	second, _ := newCA(t)
	both := x509.NewCertPool()
	both.AppendCertsFromPEM([]byte(first + second))
	atSecond := fmt.Sprintf("line %d ", strings.Count(first, "\n")+1)
	const begin, end = "-----BEGIN CERTIFICATE-----\n", "-----END CERTIFICATE-----\n"

	for name, c := range map[string]struct{ bundle, want string }{
		"plain":                  {first + strings.TrimSpace(second), ""},
		"comments and a key":     {"subject=CN=M\xfcller\n" + first + key + "# " + begin + "# " + end + second, ""},
		"no certificate":         {key, "no certificate"},
		"second byte order mark": {first + "\ufeff" + second, atSecond},
		"appended UTF-16":        {first + "-\x00-\x00", atSecond},
		"indented":               {first + "  " + second, atSecond},
		"typographic dashes":     {first + strings.ReplaceAll(second, "-----", "—–"), atSecond},
		"cut off":                {first + second[:100], atSecond},
		"cut off in the middle":  {first[:100] + "\n" + second, "line 1 "},
		"no line end between":    {strings.TrimSpace(first) + second, "line 1 "},
		"no BEGIN":               {first + end, atSecond},
		"no base64":              {first + begin + "?\n" + end, atSecond},
		"no X.509":               {first + begin + "AAAA\n" + end, atSecond},
	} {
		pool := x509.NewCertPool()
		err := usertext.AddCertificates(pool, []byte(c.bundle))
		if c.want == "" && (err != nil || !pool.Equal(both)) {
			t.Errorf("%s: a certificate is missing: %v", name, err)
		}
		if c.want != "" && !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
	}
}

func TestPassphraseIsNamed(t *testing.T) {
	cert, key := newCA(t)
	for _, encrypted := range []string{
		strings.ReplaceAll(key, "PRIVATE KEY", "ENCRYPTED PRIVATE KEY"),
		strings.Replace(key, "-----\n", "-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-256-CBC,00\n\n", 1),
	} {
		_, err := usertext.ParseKeyPair("tls.crt", []byte(cert), "tls.key", []byte(encrypted))
		if !strings.HasPrefix(fmt.Sprint(err), "tls.key: the private key has a passphrase") {
			t.Errorf("got %v", err)
		}
	}
}

func TestExplainJSONError(t *testing.T) {
	var manifest struct {
		Spec struct {
			Version string `json:"version"`
		} `json:"spec"`
	}
	err := usertext.ExplainJSONError(json.Unmarshal([]byte(`{"spec": {"version": 3.7}}`), &manifest))
	if !strings.HasPrefix(fmt.Sprint(err), "the field spec.version takes no number.") {
		t.Errorf("got %v", err)
	}
}
