package importer

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
)

const (
	withAuthEnabled = "  auth: {mode: Enabled}\n"
	lockedOut       = "ALL clients without a user, because spec.auth.mode turns authentication on"
	giveUsers       = "Give each an EtcdUser"
)

// TestImportWithAuthEnabled moves into a manifest like the production samples. The command says what that does to the source's
// clients before its first write, and again before it asks.
func TestImportWithAuthEnabled(t *testing.T) {
	t.Parallel()
	plain := func(t *testing.T) *fixture { return newFixture(t, "a") }
	withUsers := func(t *testing.T) *fixture { f := plain(t); f.enableAuth(); return f }
	withTLS := func(t *testing.T) *fixture { f, _ := newTLSFixture(t); return f }

	for name, test := range map[string]struct {
		newSource  func(*testing.T) *fixture
		flags      string
		want       string
		isLockout  bool
		wantPolicy v1alpha1.PlaintextPolicy
	}{
		"without authentication": {plain, "", "an EtcdUser with credentials: Password", true, v1alpha1.PlaintextAnonymous},
		"with certificates":      {withTLS, " --tls-secret certs", "or for gRPC the Secret demo-client-tls", true, ""},
		"with authentication":    {withUsers, "", "changes no user, password or permission", false, v1alpha1.PlaintextWithPassword},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f, args := test.newSource(t), "old -f - --yes"+test.flags
			f.stdin += withAuthEnabled
			f.must(f.run(args + " --dry-run"))
			f.requireOutput(test.want)

			f.onWrite = func(client.Object) error {
				f.onWrite = nil
				f.requireOutput(test.want)
				return nil
			}
			f.must(f.run(args))

			out := fmt.Sprint(f.sess.Out)
			_, preview, _ := strings.Cut(out, "Expected pause of writes")
			if !strings.Contains(preview, test.want) || strings.Contains(out, lockedOut) != test.isLockout || strings.Contains(out, giveUsers) != test.isLockout {
				t.Errorf("the output is:\n%s", out)
			}
			if spec := f.requireOpen().Spec; !spec.Auth.IsEnabled() || spec.TLS.Plaintext != test.wantPolicy {
				t.Errorf("the target has the spec %+v", spec)
			}
		})
	}
}

// TestExternalEndpointLeadsToTarget verifies that a target with authentication is not taken for a source without it that still answers.
func TestExternalEndpointLeadsToTarget(t *testing.T) {
	t.Parallel()
	f, target := newFixture(t, "a"), newFixture(t, "b")
	f.stdin += withAuthEnabled
	plugintest.RequireExitCode(t, f.run(importExternal), exit.Stalled, "writes stay paused")
	f.requireOutput(lockedOut)
	plugintest.RequireExitCode(t, f.run(importExternal+" --source-stopped"), exit.Stalled, "still answers")

	target.enableAuth()
	f.members[0].Close()
	f.secret.Data["endpoints"] = target.secret.Data["endpoints"]
	f.must(f.run(importExternal + " --source-stopped"))
	f.requireOpen()
}
