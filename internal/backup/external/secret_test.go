package external

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/test/savedtext"
)

func TestSavedText(t *testing.T) {
	const endpoint, password = "https://etcd.example:2379", " pass word "
	texts, err := pki.NewCA(pki.Plan{Cluster: "demo"}, pki.ClientCA, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	texts["endpoints"], texts["stores"] = []byte(endpoint+"\n"), []byte("main\n")
	texts["username"], texts["password"] = []byte("root\n"), []byte(password+"\n")

	savedtext.Run(t, func(t *testing.T, save savedtext.Form) {
		secret := Secret(save.Secret(texts))
		target, err := secret.Target([]string{endpoint})
		if err != nil || target.Username != "root" || target.Password != password || secret.CheckStore("main") != nil {
			t.Errorf("got %+v, %v", target, err)
		}
	})

	texts["password"] = []byte("p\xe4ss")
	if err := Secret(texts).Check(nil); !strings.HasPrefix(fmt.Sprint(err), "password: it is not text") {
		t.Errorf("a password in Latin-1: %v", err)
	}
}

func TestDiagnoseWrongScheme(t *testing.T) {
	server := httptest.NewTLSServer(http.NotFoundHandler())
	defer server.Close()

	err := Diagnose(t.Context(), etcdclient.Target{Endpoints: []string{"http://" + server.Listener.Addr().String()}})
	if !strings.Contains(fmt.Sprint(err), "the endpoint has http://, but etcd speaks TLS") {
		t.Errorf("got %v", err)
	}
}
