//go:build e2e

package e2e

import (
	"context"
	"crypto/tls"
	"net"
	"os"
	"strconv"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestServerNames verifies that external clients can connect through a user's Service once its address is in
// spec.tls.serverNames. No member restarts for the new certificate.
func TestServerNames(t *testing.T) {
	tier.Declare(t, 25*tier.Seconds, tier.Kubelets)
	t.Parallel()
	ns := newNamespace(t)
	op := ns.installOperator(withFlag("--secret-interval=1s"))
	c := ns.createReadyCluster("demo", 3, withOperator(op.identity()))
	before := c.identities()

	service := &corev1.Service{}
	text, err := os.ReadFile(testEnv.repoPath("config/samples/outside.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	if err := yaml.UnmarshalStrict(text, service); err != nil {
		t.Fatal(err)
	}
	service.Spec.Type = corev1.ServiceTypeNodePort
	ns.create(service)
	if err := testEnv.Get(callContext(t), client.ObjectKeyFromObject(service), service); err != nil {
		t.Fatal(err)
	}

	nodeIP := c.nodeIP(c.memberName(0))
	c.update(func(o *v1alpha1.EtcdCluster) { o.Spec.TLS.ServerNames = []string{nodeIP, "etcd.example.com"} })
	c.waitForReady()
	config := c.clientTLS()
	config.ServerName = nodeIP
	for _, member := range c.memberNames() {
		address := c.portForward(member, clientPort)
		eventually(t, longTimeout, member+" shows a certificate for "+nodeIP, func(ctx context.Context) error {
			conn, err := (&tls.Dialer{Config: config}).DialContext(ctx, "tcp", address)
			if err == nil {
				_ = conn.Close()
			}
			return err
		})
	}
	endpointFlag := "--endpoint=https://" + net.JoinHostPort(nodeIP, strconv.Itoa(int(service.Spec.Ports[0].NodePort)))
	c.runClientPod("writes", endpointFlag, "put", "greeting", "hello")
	assertContains(t, c.runClientPod("reads", endpointFlag, "get", "greeting"), "hello")
	c.assertUnchanged(before)
}

// nodeIP returns the address of the node that a member runs on.
func (c *cluster) nodeIP(member string) string {
	c.t.Helper()
	return c.pods()[member].Status.HostIP
}
