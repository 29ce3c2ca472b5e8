package keysource

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/test/realetcd"
	"github.com/quorate/quorate/test/savedtext"
)

func TestSavedText(t *testing.T) {
	t.Parallel()
	const password = "  pass wörd "
	texts := realetcd.IssueCertificates(t, "prod").Secrets[pki.ClientTLS]

	savedtext.Run(t, func(t *testing.T, save savedtext.Form) {
		dir := save.Dir(t, texts)
		options := Options{
			endpoints: []string{"https://etcd.example:2379"},
			cacert:    filepath.Join(dir, "ca.crt"), cert: filepath.Join(dir, "tls.crt"), key: filepath.Join(dir, "tls.key"),
		}
		_, err := options.loadTLS()
		plugintest.Must(t, err)

		sess := &session.Session{EtcdUser: "root", EtcdPasswordFile: save.File(t, password+"\n")}
		if got, err := sess.ReadEtcdPassword(t.Context()); got != password {
			t.Errorf("the password is %q: %v", got, err)
		}

		plugintest.Must(t, os.WriteFile(sess.EtcdPasswordFile, []byte("p\xe4ss"), 0o600))
		if _, err := sess.ReadEtcdPassword(t.Context()); !strings.HasPrefix(fmt.Sprint(err), sess.EtcdPasswordFile+": it is not text") {
			t.Errorf("a password in Latin-1: %v", err)
		}
	})
}

// TestTLSMistakes verifies that a command names the flag for a wrong scheme or CA, and does not retry.
func TestTLSMistakes(t *testing.T) {
	t.Parallel()
	certs := realetcd.IssueCertificates(t, "prod")
	secure := strings.TrimPrefix(realetcd.StartWithTLS(t, "a", certs).ClientURL, "https://")
	plain := strings.TrimPrefix(realetcd.StartCluster(t, "b")[0].ClientURL, "http://")
	otherCA := filepath.Join(realetcd.IssueCertificates(t, "other").Dir, "ca.crt")

	for _, c := range []struct{ endpoint, cacert, want string }{
		{secure, "", "etcd speaks TLS. Run this command again with https:// and --cacert"},
		{"https://" + secure, "", "unknown authority). Run this command again with --cacert"},
		{secure, otherCA, "Run this command again with --cacert"},
		{plain, otherCA, "etcd does not speak TLS. Run this command again with http://"},
	} {
		var retries strings.Builder
		sess := &session.Session{}
		sess.ErrOut = &retries
		target, err := (&Options{endpoints: []string{c.endpoint}, cacert: c.cacert}).ResolveEndpoints(t.Context(), sess)
		plugintest.Must(t, err)

		_, err = ConnectWithRetries(t.Context(), sess, target.Connect)
		if !strings.Contains(fmt.Sprint(err), c.want) || retries.Len() > 0 {
			t.Errorf("got %v after %q, want %q", err, retries.String(), c.want)
		}
	}
}
