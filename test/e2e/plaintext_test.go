//go:build e2e

package e2e

import (
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestPlaintextMigration opens the client port to plaintext, and closes it again. In between, a client with only a password works
// beside a client with TLS. The peer port and the control port never serve plaintext.
func TestPlaintextMigration(t *testing.T) {
	tier.Declare(t, 57*tier.Seconds)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 1, withAuth(v1alpha1.AuthEnabled))
	c.create(c.newEtcdUser("app", v1alpha1.CredentialsPassword, "/app/"))
	app := c.waitForUser("app")
	var credentials etcdUser
	credentials.name, credentials.password = app.login()
	forward := func() string { return c.portForward(c.memberName(0), clientPort) }
	assertOnlyTLS := func() {
		t.Helper()
		waitForAccess(t, app.dial(0), "/app/tls", "/other")
		if client, err := tryLogin(forward(), nil, credentials); err == nil {
			_ = client.Close()
			t.Error("a client has logged in without TLS")
		}
	}
	assertOnlyTLS()

	c.update(withPlaintext(v1alpha1.PlaintextWithPassword))
	c.waitForReady()
	plainClient, tlsClient := c.login(forward(), nil, credentials), app.dial(0)
	waitForAccess(t, plainClient, "/app/plaintext", "/other")
	waitForAccess(t, tlsClient, "/app/tls", "/other")
	listed := c.waitForCondition(v1alpha1.ConditionSecured, metav1.ConditionFalse, string(reason.PlaintextAllowed), "In use by user "+credentials.name)
	if clients := listed.Status.PlaintextClients; len(clients) != 1 || clients[0].User != credentials.name || len(clients[0].Addresses) != 1 {
		t.Errorf("status.plaintextClients is %+v", clients)
	}
	keys := c.writeKeysWith(plainClient, "/app/keys", 3)
	keys.verifyWith(tlsClient)
	assertContains(t, fmt.Sprint(c.tryRead(forward(), nil)), "user name is empty")
	must(t, errorOf(readPlaintext(c.namespace, c.memberName(0), clientPort, "/version")))
	for port, path := range map[int]string{peerPort: "/version", controlPort: "/v1/report"} {
		if _, err := readPlaintext(c.namespace, c.memberName(0), port, path); err == nil {
			t.Errorf("port %d serves plaintext", port)
		}
	}

	c.update(withPlaintext(v1alpha1.PlaintextNever))
	c.waitForReady()
	if closed := c.waitForCondition(v1alpha1.ConditionSecured, metav1.ConditionTrue, string(reason.MutualTLS)); len(closed.Status.PlaintextClients) > 0 {
		t.Errorf("status.plaintextClients is %+v", closed.Status.PlaintextClients)
	}
	assertOnlyTLS()
	keys.verifyWith(app.dial(0))
}

func withPlaintext(policy v1alpha1.PlaintextPolicy) clusterOption {
	return func(c *v1alpha1.EtcdCluster) { c.Spec.TLS.Plaintext = policy }
}
