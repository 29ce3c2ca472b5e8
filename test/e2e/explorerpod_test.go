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
)

// TestExplorerPod: the explorer for many people runs as config/explorer has it, and shows a cluster to who may read its keys.
func TestExplorerPod(t *testing.T) {
	t.Parallel()
	s, c := newSpace(t), sharedCluster(t)
	page := s.explorerPod()
	at, token := "/api/v1/targets/"+c.space.name+".demo", strings.TrimSpace(kubectl(t, "-n", s.name, "create", "token", "default"))
	page.answers(t, "", at, http.StatusUnauthorized, "Sign in")
	page.answers(t, token, at, http.StatusForbidden, "etcdclusters/keys")
	page.answers(t, strings.Repeat("a", 32<<10), at, http.StatusRequestHeaderFieldsTooLarge, "") // a stranger fills no memory

	kubectl(t, "-n", c.space.name, "apply", "-f", world.path("config", "samples", "explorer.yaml"))
	for role, account := range map[string]string{"demo-explorer": page.account, "demo-keys": "default"} {
		kubectl(t, "-n", c.space.name, "create", "rolebinding", role+"-pod", "--role="+role, "--serviceaccount="+s.name+":"+account)
	}
	page.answers(t, token, at, http.StatusOK, `"leader":true`)
	page.answers(t, token, at+"/level", http.StatusOK, `"revision"`)

	b := chromium.Launch(t, "https://"+page.address+"/?")
	b.Sees("Kubernetes bearer token")
	signIn := func(token string) {
		b.Until("the field has the focus", `document.activeElement?.id === 'token'`)
		b.Paste(token)
		b.Press(kb.Enter)
	}
	signIn("nobody")
	b.Sees("The token is invalid or has expired")
	signIn(token)
	b.Sees("demo ("+c.space.name+")", "Live") // the only cluster that this account may see
	for _, complaint := range b.Complained() {
		t.Error("the browser complains: " + complaint)
	}
}

// explorerPod is the explorer in a pod, behind a port-forward.
type explorerPod struct {
	address, account string
	http             *http.Client
}

// explorerPod applies config/explorer to the test's own namespace.
func (s *space) explorerPod() *explorerPod {
	s.t.Helper()
	folder := s.t.TempDir()
	from, err := filepath.Rel(folder, world.path("config", "explorer"))
	must(s.t, err)
	text := fmt.Sprintf("apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nnamespace: %[1]s\nnameSuffix: -%[1]s\nresources: [%[2]s]\n", s.name, from)
	must(s.t, os.WriteFile(filepath.Join(folder, "kustomization.yaml"), []byte(text), 0o600))
	s.t.Cleanup(func() { kubectl(s.t, "delete", "--ignore-not-found", "--wait=false", "-k", folder) }) // its ClusterRoles, too
	kubectl(s.t, "apply", "-k", folder)
	name := "quorate-explorer-" + s.name
	kubectl(s.t, "-n", s.name, "rollout", "status", "deployment/"+name, "--timeout", medium.String())
	pod := kubectl(s.t, "-n", s.name, "get", "pods", "-l", "app.kubernetes.io/component=explorer", "-o", "jsonpath={.items[0].metadata.name}")
	own := &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}} //nolint:gosec // the pod made its certificate itself: who may read is what is tested
	return &explorerPod{strings.Replace(s.forward(pod, 8443), "127.0.0.1", "localhost", 1), name, &http.Client{Transport: own}}
}

// answers waits for an answer: Kubernetes learns of new roles by a watch, and the explorer remembers a refusal for some seconds.
func (p *explorerPod) answers(t *testing.T, token, path string, status int, says string) {
	t.Helper()
	eventually(t, medium, fmt.Sprintf("%s answers %d", path, status), func(ctx context.Context) error {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+p.address+path, nil)
		if err != nil {
			return err
		}
		if token != "" {
			request.Header.Set("Authorization", "Bearer "+token)
		}
		answer, err := p.http.Do(request)
		if err != nil {
			return err
		}
		defer func() { _ = answer.Body.Close() }()
		text, err := io.ReadAll(answer.Body)
		if err == nil && (answer.StatusCode != status || !strings.Contains(string(text), says)) {
			err = fmt.Errorf("%s: %.500s", answer.Status, text)
		}
		return err
	})
}
