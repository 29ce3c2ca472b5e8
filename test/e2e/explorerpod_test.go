//go:build e2e

package e2e

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"github.com/quorate/quorate/test/chromium"
	"github.com/quorate/quorate/test/tier"
)

// TestExplorerPod verifies that the multi-user explorer in config/explorer shows a cluster only to users with
// permission to read its keys.
func TestExplorerPod(t *testing.T) {
	tier.Declare(t, 15*tier.Seconds, tier.Kubelets, tier.Browser)
	t.Parallel()
	ns, c := newNamespace(t), sharedCluster(t)
	pod := ns.deployExplorer()
	targetPath, token := "/api/v1/targets/"+c.namespace.name+".demo", strings.TrimSpace(kubectl(t, "-n", ns.name, "create", "token", "default"))
	pod.waitForResponse(t, "", targetPath, http.StatusUnauthorized, "Sign in")
	pod.waitForResponse(t, token, targetPath, http.StatusForbidden, "etcdclusters/keys")
	// An unauthenticated client must not be able to exhaust memory.
	pod.waitForResponse(t, strings.Repeat("a", 32<<10), targetPath, http.StatusRequestHeaderFieldsTooLarge, "")

	kubectl(t, "-n", c.namespace.name, "apply", "-f", testEnv.repoPath("config", "samples", "explorer.yaml"))
	for role, account := range map[string]string{"demo-explorer": pod.account, "demo-keys": "default"} {
		kubectl(t, "-n", c.namespace.name, "create", "rolebinding", role+"-pod", "--role="+role, "--serviceaccount="+ns.name+":"+account)
	}
	pod.waitForResponse(t, token, targetPath+"/health", http.StatusOK, `"leader":"`)
	pod.waitForResponse(t, token, targetPath+"/level", http.StatusOK, `"revision"`)

	b := chromium.Launch(t, "https://"+pod.address+"/?")
	b.WaitForText("Kubernetes bearer token")
	signIn := func(token string) {
		b.WaitUntil("the field has the focus", `document.activeElement?.id === 'token'`)
		b.Paste(token)
		b.Press(kb.Enter)
	}
	signIn("nobody")
	b.WaitForText("The token is invalid or has expired")
	signIn(token)
	b.WaitForText("demo ("+c.namespace.name+")", "Mean fsync time") // the only cluster that this account may see
	b.Click("Keys")
	b.WaitForText("Live")
	for _, browserError := range b.TakeConsoleErrors() {
		t.Error("browser error: " + browserError)
	}
}

// explorerPod is the explorer in a pod, behind a port-forward.
type explorerPod struct {
	address, account string
	http             *http.Client
}

// deployExplorer applies config/explorer to the test's namespace.
func (ns *namespace) deployExplorer() *explorerPod {
	ns.t.Helper()
	dir := ns.t.TempDir()
	basePath, err := filepath.Rel(dir, testEnv.repoPath("config", "explorer"))
	must(ns.t, err)
	text := fmt.Sprintf("apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nnamespace: %[1]s\nnameSuffix: -%[1]s\nresources: [%[2]s]\n",
		ns.name, basePath)
	must(ns.t, os.WriteFile(filepath.Join(dir, "kustomization.yaml"), []byte(text), 0o600))
	ns.t.Cleanup(func() { kubectl(ns.t, "delete", "--ignore-not-found", "--wait=false", "-k", dir) }) // also deletes the ClusterRoles
	kubectl(ns.t, "apply", "-k", dir)
	name := "quorate-explorer-" + ns.name
	kubectl(ns.t, "-n", ns.name, "rollout", "status", "deployment/"+name, "--timeout", mediumTimeout.String())
	pod := kubectl(ns.t, "-n", ns.name, "get", "pods", "-l", "app.kubernetes.io/component=explorer", "-o", "jsonpath={.items[0].metadata.name}")
	transport := &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}} //nolint:gosec // the pod's certificate is self-signed
	return &explorerPod{strings.Replace(ns.portForward(pod, 8443), "127.0.0.1", "localhost", 1), name, &http.Client{Transport: transport}}
}

// waitForResponse polls until the response has the given status and text. Kubernetes learns of new roles
// asynchronously, and the explorer caches a denial for some seconds.
func (p *explorerPod) waitForResponse(t *testing.T, token, path string, status int, wantText string) {
	t.Helper()
	eventually(t, mediumTimeout, fmt.Sprintf("%s answers %d", path, status), func(ctx context.Context) error {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+p.address+path, nil)
		if err != nil {
			return err
		}
		if token != "" {
			request.Header.Set("Authorization", "Bearer "+token)
		}
		resp, err := p.http.Do(request)
		if err != nil {
			return err
		}
		defer func() { _ = resp.Body.Close() }()
		text, err := io.ReadAll(resp.Body)
		if err == nil && (resp.StatusCode != status || !strings.Contains(string(text), wantText)) {
			err = fmt.Errorf("%s: %.500s", resp.Status, text)
		}
		return err
	})
}
