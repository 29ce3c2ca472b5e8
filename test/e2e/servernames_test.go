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
)

// TestServerNames: clients outside reach the members by a Service of the user's, once its address is in their certificate.
// No member restarts for that.
func TestServerNames(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	op := s.operator(flag("--secret-interval=1s"))
	c := s.readyEtcd("demo", 3, operatedBy(op.identity()))
	before := c.identities()

	outside := &corev1.Service{}
	text, err := os.ReadFile(world.path("config/samples/outside.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	if err := yaml.UnmarshalStrict(text, outside); err != nil {
		t.Fatal(err)
	}
	outside.Spec.Type = corev1.ServiceTypeNodePort
	s.create(outside)
	if err := world.Get(bounded(t), client.ObjectKeyFromObject(outside), outside); err != nil {
		t.Fatal(err)
	}

	node := c.nodeOf(c.member(0))
	c.change(func(o *v1alpha1.EtcdCluster) { o.Spec.TLS.ServerNames = []string{node, "etcd.example.com"} })
	c.waitReady()
	config := c.userTLS()
	config.ServerName = node
	for _, member := range c.members() {
		address := c.forward(member, clientPort)
		eventually(t, long, member+" shows a certificate for "+node, func(ctx context.Context) error {
			conn, err := (&tls.Dialer{Config: config}).DialContext(ctx, "tcp", address)
			if err == nil {
				_ = conn.Close()
			}
			return err
		})
	}
	through := "--endpoint=https://" + net.JoinHostPort(node, strconv.Itoa(int(outside.Spec.Ports[0].NodePort)))
	c.throughService("writes", through, "put", "greeting", "hello")
	prints(t, c.throughService("reads", through, "get", "greeting"), "hello")
	c.same(before)
}

// nodeOf returns the address of the node that a member runs on.
func (c *cluster) nodeOf(member string) string {
	c.t.Helper()
	return c.pods()[member].Status.HostIP
}
