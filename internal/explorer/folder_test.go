package explorer

import (
	"net/http"
	"strings"
	"testing"
)

// TestExportWithSecrets verifies that Secret data is exported only on request, with the permission, and with a log line for each key.
func TestExportWithSecrets(t *testing.T) {
	t.Parallel()
	target, etcd, _ := startCluster(t, "a")
	noReveal := target
	noReveal.ID, noReveal.CanReveal = "hidden", false
	b := startAndSignIn(t, &LocalServer{Targets: []ResolvedTarget{target, noReveal}})
	secret := storedSecret(t, "hunter2", 0)
	putKey(t, etcd, "app/login", secret)
	putKey(t, etcd, "app/mode", "fast")
	withSecrets := apiPath("export", "prefix", "app/") + "&secrets=true"

	status, text := b.fetch("GET", strings.Replace(withSecrets, "/etcd/", "/hidden/", 1), nil)
	if status != http.StatusForbidden || findLeak(text) != "" {
		t.Errorf("without the permission: %d %s", status, text)
	}
	for _, path := range []string{apiPath("export", "prefix", "app/"), apiPath("keys", "prefix", "app/") + "&secrets=true"} {
		if _, text := b.fetch("GET", path, nil); findLeak(text) != "" || strings.Count(text, `"secret":true`) != 1 {
			t.Errorf("%s: want one Secret without its value, got %s", path, text)
		}
	}
	if log := b.log.String(); strings.Contains(log, "verb=reveal") {
		t.Errorf("nothing was revealed, and the log says:\n%s", log)
	}

	if _, text := b.fetch("GET", withSecrets, nil); !strings.Contains(text, encodeBase64(secret)) {
		t.Errorf("the export lacks the Secret: %s", text)
	}
	if log := b.log.String(); strings.Count(log, "verb=reveal") != 1 || !strings.Contains(log, "app/login") {
		t.Errorf("want one revealed key in the log:\n%s", log)
	}
}
