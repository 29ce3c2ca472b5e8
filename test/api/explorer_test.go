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

// TestExplorerShared verifies the shared explorer with the permissions from its own manifests. Kubernetes RBAC
// authorizes reads and writes. Revoking a permission takes effect within ten seconds, also for requests in progress.
func TestExplorerShared(t *testing.T) {
	mustKubectl(t, "", "apply", "-f", filepath.Join(repoRoot, "config", "default", "namespace.yaml"))
	mustKubectl(t, "", "apply", "-k", filepath.Join(repoRoot, "config", "explorer"))
	for _, controlPlane := range []string{"kubeadm", "kind", "minikube"} {
		mustKubectl(t, "", "apply", "--dry-run=server", "-k", filepath.Join(repoRoot, "config", "explorer", controlPlane))
	}
	namespace := createNamespace(t, "explorer")
	mustKubectl(t, "", "apply", "-n", namespace, "-f", filepath.Join(repoRoot, "config", "samples", "explorer.yaml"))
	for _, name := range []string{"demo", "other"} { // The explorer has no client certificate for "other".
		mustKubectl(t, "apiVersion: etcd.quorate.dev/v1alpha1\nkind: EtcdCluster\nmetadata: {name: "+name+"}\n"+
			"spec: {replicas: 1, version: 3.7.3, storage: {size: 1Gi}}\n", "apply", "-n", namespace, "-f", "-")
	}
	mustKubectl(t, "", "patch", "etcdcluster", "demo", "-n", namespace, "--subresource=status", "--type=merge",
		"-p", `{"status": {"members": [{"name": "demo-0", "ready": true}]}}`)
	tokens := map[string]string{"anonymous": "", "invalid-token": "x"}
	for _, name := range []string{"unauthorized", "reader", "editor"} {
		mustKubectl(t, "", "create", "serviceaccount", name, "-n", namespace)
		tokens[name] = strings.TrimSpace(mustKubectl(t, "", "create", "token", name, "-n", namespace))
	}
	mustKubectl(t, "", "create", "role", "overview", "-n", namespace, "--verb=get,list", "--resource=pods,etcdclusters,etcdbackups")
	mustKubectl(t, "", "create", "rolebinding", "overview", "-n", namespace, "--role=overview", "--serviceaccount="+namespace+":editor")
	mustKubectl(t, "", "create", "rolebinding", "reader", "-n", namespace, "--role=demo-keys", "--serviceaccount="+namespace+":reader")
	mustKubectl(t, "", "create", "rolebinding", "editor", "-n", namespace, "--clusterrole=quorate-keys", "--serviceaccount="+namespace+":editor")
	certs := realetcd.IssueCertificates(t, namespace)
	mustKubectl(t, "", "create", "secret", "generic", "demo-client-tls", "-n", namespace,
		"--from-file="+certs.Dir+"/ca.crt", "--from-file="+certs.Dir+"/tls.crt", "--from-file="+certs.Dir+"/tls.key")
	pod := startExplorerPod(t, realetcd.StartWithTLS(t, "a", certs), tokens)
	// The authorizer sees new roles only after a delay.
	targetPath := "/api/v1/targets/" + namespace + ".demo"
	pod.waitForStatus(t, http.StatusOK, "editor", "GET", targetPath)
	pod.waitForStatus(t, http.StatusOK, "reader", "GET", targetPath)

	createRequest := explorer.Edit{Key: "YQ", Text: "1"}
	for _, tc := range []struct {
		user, method, path string
		body               any
		wantStatus         int
		wantText           string
	}{
		{"anonymous", "GET", targetPath, nil, 401, "Sign in"},
		{"invalid-token", "GET", targetPath, nil, 401, "token is invalid or has expired"},
		{"anonymous", "GET", "/", nil, 401, "<form"},
		{"unauthorized", "GET", targetPath, nil, 403, "etcdclusters/keys"},
		{"unauthorized", "GET", "/api/v1/targets", nil, 200, `"targets":[]`},
		{"reader", "GET", "/api/v1/targets", nil, 200, `"readOnly":"You need the verb update`},
		{"reader", "GET", strings.Replace(targetPath, "demo", "other", 1), nil, 403, "etcdclusters/keys"},
		{"editor", "GET", strings.Replace(targetPath, "demo", "other", 1), nil, 404, "other-client-tls"},
		{"editor", "GET", "/api/v1/targets", nil, 200, `"reveals":true`},
		{"anonymous", "GET", targetPath + "/cluster", nil, 401, "Sign in"},
		{"unauthorized", "GET", targetPath + "/cluster", nil, 403, "etcdclusters/keys"},
		{"unauthorized", "GET", targetPath + "/health", nil, 403, "etcdclusters/keys"},
		{"reader", "GET", targetPath + "/health", nil, 200, `"state":"healthy"`},
		{"reader", "GET", targetPath + "/cluster", nil, 200, "you need the verb get on etcdclusters"},
		{"reader", "GET", targetPath + "/cluster", nil, 200, "you need the verb list on pods"},
		{"reader", "GET", targetPath + "/cluster", nil, 200, "you need the verb list on etcdbackups"},
		{"editor", "GET", targetPath + "/cluster", nil, 200, `{"backups":[],"backupCount":0}`},
		{"unauthorized", "GET", targetPath + "/users", nil, 403, "etcdclusters/keys"},
		{"unauthorized", "GET", targetPath + "/users/load", nil, 403, "etcdclusters/keys"},
		{"reader", "GET", targetPath + "/users", nil, 200, `"enabled":false`},
		{"reader", "POST", targetPath + "/value", createRequest, 403, "verb update"},
		{"editor", "POST", targetPath + "/value", createRequest, 200, "revision"},
		{"editor", "POST", targetPath + "/value", createRequest, 409, `"present":{"key":"YQ"`},
		{"editor", "GET", "//localhost" + targetPath, nil, 421, "does not accept this host name"},
		{"reader", "GET", targetPath + "/value?key=YQ", nil, 200, `"text":"1"`},
		{"reader", "GET", targetPath + "/value?key=YQ&reveal=true", nil, 403, "secretkeys"},
		{"reader", "GET", targetPath + "/wal?member=demo-0", nil, 403, "etcdclusters/wal"},
		{"editor", "GET", "/api/v1/targets", nil, 200, `"wal":true`},
		{"editor", "GET", targetPath + "/wal?member=demo-0", nil, 403, "Secret demo-wal-tls"},
		{"reader", "DELETE", targetPath + "/value?key=YQ&modified=2", nil, 403, "verb delete"},
	} {
		if status, text := pod.doRequest(t, tc.user, tc.method, tc.path, tc.body); status != tc.wantStatus || !strings.Contains(text, tc.wantText) {
			t.Errorf("%s %s %s: %d %.600s\nwant %d with %s", tc.user, tc.method, tc.path, status, text, tc.wantStatus, tc.wantText)
		}
	}

	pod.checkSignIn(t, "editor", targetPath)

	mustKubectl(t, "", "annotate", "etcd/demo", "-n", namespace, "etcd.quorate.dev/explorer-user=admin")
	if _, text := pod.doRequest(t, "reader", "GET", targetPath, nil); !strings.Contains(text, "may not read the Secret demo-user-admin") {
		t.Errorf("with an EtcdUser whose Secret the pod may not read: %s", text)
	}
	mustKubectl(t, "", "annotate", "etcd/demo", "-n", namespace, "etcd.quorate.dev/explorer-user-")

	_, readWatch := pod.startRequest(t, "reader", "GET", targetPath+"/watch", nil)
	mustKubectl(t, "", "delete", "rolebinding", "reader", "-n", namespace)
	revokedAt := time.Now()
	pod.waitForStatus(t, http.StatusForbidden, "reader", "GET", targetPath)
	if text := readWatch(); !strings.Contains(text, "event: failed") || !strings.Contains(text, "denied") {
		t.Errorf("the watch did not end with a denial: %s", text)
	}
	if elapsed := time.Since(revokedAt); elapsed > 10*time.Second {
		t.Errorf("the revocation took effect only after %s", elapsed)
	}
}

// explorerPod is a shared explorer server, together with the bearer token of each test user.
type explorerPod struct {
	*httptest.Server
	tokens map[string]string
}

// startExplorerPod runs the explorer under its ServiceAccount. All its etcd connections go to one member.
func startExplorerPod(t *testing.T, member *realetcd.Member, tokens map[string]string) *explorerPod {
	t.Helper()
	config, err := clientcmd.BuildConfigFromFlags("", server.kubeconfig)
	if err != nil {
		t.Fatal(err)
	}
	config.Impersonate = rest.ImpersonationConfig{UserName: "system:serviceaccount:quorate-system:quorate-explorer",
		Groups: []string{"system:authenticated", "system:serviceaccounts", "system:serviceaccounts:quorate-system"}}
	clientScheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{scheme.AddToScheme, v1alpha1.AddToScheme, corev1.AddToScheme} {
		if err := add(clientScheme); err != nil {
			t.Fatal(err)
		}
	}
	kubeClient, err := client.New(config, client.Options{Scheme: clientScheme})
	if err != nil {
		t.Fatal(err)
	}
	authenticator := shared.NewAuthenticator(kubeClient)
	authenticator.Dial = func(ctx context.Context, _ string) (net.Conn, error) {
		return (&net.Dialer{}).DialContext(ctx, "tcp", strings.TrimPrefix(member.ClientURL, "https://"))
	}
	s := &explorer.Server{Authenticate: authenticator.Authenticate, Unauthenticated: http.HandlerFunc(authenticator.SignIn),
		IsAllowedHost: func(name string) bool { return name == "127.0.0.1" }}
	pod := &explorerPod{httptest.NewServer(s.Handler()), tokens}
	t.Cleanup(pod.Close)
	return pod
}

// doRequest sends a request and returns the response. A path of the form //host/... overrides the Host header.
func (p *explorerPod) doRequest(t *testing.T, user, method, path string, body any) (status int, text string) {
	t.Helper()
	status, readBody := p.startRequest(t, user, method, path, body)
	return status, readBody()
}

// startRequest returns as soon as the response headers have arrived.
func (p *explorerPod) startRequest(t *testing.T, user, method, path string, body any) (status int, readBody func() string) {
	t.Helper()
	payload, err := json.Marshal(body)
	if err != nil {
		t.Fatal(err)
	}
	host := ""
	if hostAndPath, hasHost := strings.CutPrefix(path, "//"); hasHost {
		host, path, _ = strings.Cut(hostAndPath, "/")
		path = "/" + path
	}
	request, err := http.NewRequestWithContext(t.Context(), method, p.URL+path, strings.NewReader(string(payload)))
	if err != nil {
		t.Fatal(err)
	}
	request.Host = host // If empty, the host of the URL is used.
	if token := p.tokens[user]; token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	response, err := p.Client().Do(request)
	if err != nil {
		t.Fatalf("%s %s: %v", method, path, err)
	}
	return response.StatusCode, func() string {
		defer func() { _ = response.Body.Close() }()
		content, err := io.ReadAll(response.Body)
		if err != nil {
			t.Errorf("%s %s: %v", method, path, err)
		}
		return string(content)
	}
}

// checkSignIn verifies that signing in stores the token in a secure cookie, and that a cross-site request cannot sign in.
func (p *explorerPod) checkSignIn(t *testing.T, user, path string) {
	t.Helper()
	browser := &http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	for site, want := range map[string]int{"same-origin": http.StatusSeeOther, "cross-site": http.StatusForbidden} {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, p.URL+"/", strings.NewReader(url.Values{"token": {p.tokens[user]}}.Encode()))
		if err != nil {
			t.Fatal(err)
		}
		request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		request.Header.Set("Sec-Fetch-Site", site)
		response, err := browser.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		if response.StatusCode != want {
			t.Errorf("signing in from %s: %s", site, response.Status)
		}
		for _, cookie := range response.Cookies() {
			if !cookie.Secure || !cookie.HttpOnly {
				t.Errorf("the cookie must be Secure and HttpOnly: %v", cookie)
			}
			request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, p.URL+path, nil)
			if err != nil {
				t.Fatal(err)
			}
			request.AddCookie(cookie)
			response, err := browser.Do(request)
			if err != nil {
				t.Fatal(err)
			}
			_ = response.Body.Close()
			if response.StatusCode != http.StatusOK {
				t.Errorf("a request with the cookie returned %s", response.Status)
			}
		}
	}
}

// waitForStatus repeats a request until the response has the given status code.
func (p *explorerPod) waitForStatus(t *testing.T, status int, user, method, path string) {
	t.Helper()
	deadline := time.Now().Add(time.Minute)
	for {
		got, text := p.doRequest(t, user, method, path, nil)
		if got == status {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("%s %s %s: still %d %s", user, method, path, got, text)
		}
		time.Sleep(100 * time.Millisecond)
	}
}
