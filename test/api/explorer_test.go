//go:build envtest

package api

import (
	"context"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/shared"
	"github.com/quorate/quorate/test/realetcd"
)

// TestExplorerShared: the explorer that many share, with the rights of its own manifests. Kubernetes says who may read and
// who may write, and a right that is taken away ends within ten seconds, also for what is under way.
func TestExplorerShared(t *testing.T) {
	mustKubectl(t, "", "apply", "-f", filepath.Join(root, "config", "default", "namespace.yaml"))
	mustKubectl(t, "", "apply", "-k", filepath.Join(root, "config", "explorer"))
	for _, controlPlane := range []string{"kubeadm", "kind", "minikube"} {
		mustKubectl(t, "", "apply", "--dry-run=server", "-k", filepath.Join(root, "config", "explorer", controlPlane))
	}
	namespace := makeNamespace(t, "explorer")
	mustKubectl(t, "", "apply", "-n", namespace, "-f", filepath.Join(root, "config", "samples", "explorer.yaml"))
	for _, name := range []string{"demo", "other"} { // nobody gave the explorer the certificate of other
		mustKubectl(t, "apiVersion: etcd.quorate.dev/v1alpha1\nkind: EtcdCluster\nmetadata: {name: "+name+"}\n"+
			"spec: {replicas: 1, version: 3.7.3, storage: {size: 1Gi}, tls: {disabled: true}}\n", "apply", "-n", namespace, "-f", "-")
	}
	people := map[string]string{"nobody": "", "somebody": "x"}
	for _, name := range []string{"stranger", "reader", "editor"} {
		mustKubectl(t, "", "create", "serviceaccount", name, "-n", namespace)
		people[name] = strings.TrimSpace(mustKubectl(t, "", "create", "token", name, "-n", namespace))
	}
	mustKubectl(t, "", "create", "rolebinding", "reader", "-n", namespace, "--role=demo-keys", "--serviceaccount="+namespace+":reader")
	mustKubectl(t, "", "create", "rolebinding", "editor", "-n", namespace, "--clusterrole=quorate-keys", "--serviceaccount="+namespace+":editor")
	page := servePod(t, realetcd.Cluster(t, "a")[0], people)
	// The authorizer learns of new roles by a watch.
	at := "/api/v1/targets/" + namespace + ".demo"
	page.until(t, http.StatusOK, "editor", "GET", at)
	page.until(t, http.StatusOK, "reader", "GET", at)

	create := explorer.Edit{Key: "YQ", Text: "1"}
	for _, of := range []struct {
		who, method, path string
		body              any
		status            int
		says              string
	}{
		{"nobody", "GET", at, nil, 401, "Sign in"},
		{"somebody", "GET", at, nil, 401, "token is invalid or has expired"},
		{"nobody", "GET", "/", nil, 401, "<form"},
		{"stranger", "GET", at, nil, 403, "etcdclusters/keys"},
		{"stranger", "GET", "/api/v1/targets", nil, 200, `"targets":[]`},
		{"reader", "GET", "/api/v1/targets", nil, 200, `"readOnly":"You need the verb update`},
		{"reader", "GET", strings.Replace(at, "demo", "other", 1), nil, 403, "etcdclusters/keys"},
		{"editor", "GET", strings.Replace(at, "demo", "other", 1), nil, 404, "other-client-tls"},
		{"editor", "GET", "/api/v1/targets", nil, 200, `"reveals":true`},
		{"reader", "POST", at + "/value", create, 403, "verb update"},
		{"editor", "POST", at + "/value", create, 200, "revision"},
		{"editor", "POST", at + "/value", create, 409, `"present":{"key":"YQ"`},
		{"editor", "GET", "//localhost" + at, nil, 421, "does not accept this host name"},
		{"reader", "GET", at + "/value?key=YQ", nil, 200, `"text":"1"`},
		{"reader", "GET", at + "/value?key=YQ&reveal=true", nil, 403, "secretkeys"},
		{"reader", "DELETE", at + "/value?key=YQ&modified=2", nil, 403, "verb delete"},
	} {
		if status, text := page.ask(t, of.who, of.method, of.path, of.body); status != of.status || !strings.Contains(text, of.says) {
			t.Errorf("%s %s %s: %d %.600s\nwant %d with %s", of.who, of.method, of.path, status, text, of.status, of.says)
		}
	}

	page.signIn(t, "editor", at)

	_, watched := page.begin(t, "reader", "GET", at+"/watch", nil)
	mustKubectl(t, "", "delete", "rolebinding", "reader", "-n", namespace)
	since := time.Now()
	page.until(t, http.StatusForbidden, "reader", "GET", at)
	if text := watched(); !strings.Contains(text, "event: failed") || !strings.Contains(text, "denied") {
		t.Errorf("the watch went on until %s", text)
	}
	if took := time.Since(since); took > 10*time.Second {
		t.Errorf("the right ended after %s", took)
	}
}

// inPod is the explorer as a browser with a token meets it.
type inPod struct {
	*httptest.Server
	people map[string]string
}

// servePod runs the explorer as its ServiceAccount, with one member in the place of all.
func servePod(t *testing.T, member *realetcd.Member, people map[string]string) *inPod {
	t.Helper()
	config, err := clientcmd.BuildConfigFromFlags("", server.kubeconfig)
	if err != nil {
		t.Fatal(err)
	}
	config.Impersonate = rest.ImpersonationConfig{UserName: "system:serviceaccount:quorate-system:quorate-explorer",
		Groups: []string{"system:authenticated", "system:serviceaccounts", "system:serviceaccounts:quorate-system"}}
	known := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{scheme.AddToScheme, v1alpha1.AddToScheme, corev1.AddToScheme} {
		if err := add(known); err != nil {
			t.Fatal(err)
		}
	}
	kubernetes, err := client.New(config, client.Options{Scheme: known})
	if err != nil {
		t.Fatal(err)
	}
	door := shared.NewDoor(kubernetes)
	door.Dial = func(ctx context.Context, _ string) (net.Conn, error) {
		return (&net.Dialer{}).DialContext(ctx, "tcp", strings.TrimPrefix(member.Client, "http://"))
	}
	s := &explorer.Server{Authenticate: door.Authenticate, Unauthenticated: http.HandlerFunc(door.SignIn), IsHost: func(name string) bool { return name == "127.0.0.1" }}
	page := &inPod{httptest.NewServer(s.Handler()), people}
	t.Cleanup(page.Close)
	return page
}

// ask sends a request. A path //host/... is asked for under another name than the explorer's.
func (p *inPod) ask(t *testing.T, who, method, path string, body any) (status int, text string) {
	t.Helper()
	status, rest := p.begin(t, who, method, path, body)
	return status, rest()
}

// begin returns once the answer has begun.
func (p *inPod) begin(t *testing.T, who, method, path string, body any) (status int, rest func() string) {
	t.Helper()
	sent, err := json.Marshal(body)
	if err != nil {
		t.Fatal(err)
	}
	host := ""
	if other, isOther := strings.CutPrefix(path, "//"); isOther {
		host, path, _ = strings.Cut(other, "/")
		path = "/" + path
	}
	request, err := http.NewRequestWithContext(t.Context(), method, p.URL+path, strings.NewReader(string(sent)))
	if err != nil {
		t.Fatal(err)
	}
	request.Host = host // its own, if empty
	if token := p.people[who]; token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	answer, err := p.Client().Do(request)
	if err != nil {
		t.Fatalf("%s %s: %v", method, path, err)
	}
	return answer.StatusCode, func() string {
		defer func() { _ = answer.Body.Close() }()
		all, err := io.ReadAll(answer.Body)
		if err != nil {
			t.Errorf("%s %s: %v", method, path, err)
		}
		return string(all)
	}
}

// signIn has a browser keep the token, and checks that another site cannot have it do so.
func (p *inPod) signIn(t *testing.T, who, path string) {
	t.Helper()
	browser := &http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	for site, want := range map[string]int{"same-origin": http.StatusSeeOther, "cross-site": http.StatusForbidden} {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, p.URL+"/", strings.NewReader(url.Values{"token": {p.people[who]}}.Encode()))
		if err != nil {
			t.Fatal(err)
		}
		request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		request.Header.Set("Sec-Fetch-Site", site)
		answer, err := browser.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		_ = answer.Body.Close()
		if answer.StatusCode != want {
			t.Errorf("signing in from %s: %s", site, answer.Status)
		}
		for _, cookie := range answer.Cookies() {
			if !cookie.Secure || !cookie.HttpOnly {
				t.Errorf("the cookie is %v", cookie)
			}
			request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, p.URL+path, nil)
			if err != nil {
				t.Fatal(err)
			}
			request.AddCookie(cookie)
			answer, err := browser.Do(request)
			if err != nil {
				t.Fatal(err)
			}
			_ = answer.Body.Close()
			if answer.StatusCode != http.StatusOK {
				t.Errorf("signed in, it says %s", answer.Status)
			}
		}
	}
}

// until asks again until the answer has that status.
func (p *inPod) until(t *testing.T, status int, who, method, path string) {
	t.Helper()
	deadline := time.Now().Add(time.Minute)
	for {
		got, text := p.ask(t, who, method, path, nil)
		if got == status {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("%s %s %s: still %d %s", who, method, path, got, text)
		}
		time.Sleep(100 * time.Millisecond)
	}
}
