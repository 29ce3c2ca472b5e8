//go:build e2e

package e2e

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestTwoTenantsOneIssuer: a cluster that serves goes from its own authority to an Issuer, to a
// ClusterIssuer and back, and no client that takes up ca.crt in time notices.
// Another tenant, for whom the same issuer signs whatever is asked, is let in
// neither as a client nor as a peer.
func TestTwoTenantsOneIssuer(t *testing.T) {
	t.Parallel()
	s, neighbour := newSpace(t), newSpace(t)
	op := s.operator(flag("--secret-interval=1s"))
	c := s.readyEtcd("demo", 3, operatedBy(op.identity()))
	before := c.identities()
	s.create(authority(t, "ours"), certManagers("Issuer", "ours", signsWith("ours")))
	issuer := clusterIssuer(t, s.name)
	l := c.load(relaxed)

	for _, next := range []v1alpha1.IssuerReference{{Kind: "Issuer", Name: "ours"}, {Kind: "ClusterIssuer", Name: issuer}} {
		old := c.servedSerial()
		c.change(func(o *v1alpha1.EtcdCluster) {
			grace("1h")(o)
			o.Spec.TLS.IssuerRef = &next
		})
		c.waitCondition(v1alpha1.ConditionCertificatesValid, metav1.ConditionTrue, "", "clients must load ca.crt")
		l.takeUp("the " + next.Kind + " is trusted too")
		if c.servedSerial() != old {
			t.Errorf("members show the %s's certificate before clients had their time", next.Kind)
		}
		c.change(grace("1s"))
		c.showsAnother(old)
		l.phase("the " + next.Kind + "'s certificate")
	}

	stolen := neighbour.issued(c, issuer)
	for _, port := range []int{clientPort, peerPort} {
		if err := c.authorizes(port, stolen); err == nil {
			t.Errorf("port %d lets another tenant of the issuer in", port)
		}
	}
	if err := c.authorizes(peerPort, c.secretPair("member-tls", "peer")); err != nil {
		t.Errorf("a peer of the cluster is refused: %v", err)
	}

	issued := c.servedSerial()
	c.change(func(o *v1alpha1.EtcdCluster) { o.Spec.TLS.IssuerRef = nil })
	c.showsAnother(issued)
	l.phase("its own certificate")
	l.finish()
	c.same(before)
}

// clusterIssuer makes a ClusterIssuer with an authority of the test.
func clusterIssuer(t *testing.T, name string) string {
	t.Helper()
	secret, issuer := authority(t, name), certManagers("ClusterIssuer", name, signsWith(name))
	secret.Namespace = "cert-manager"
	for _, o := range []client.Object{secret, issuer} {
		if err := world.Create(bounded(t), o); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			if err := world.Delete(context.Background(), o); err != nil && !apierrors.IsNotFound(err) {
				t.Error(err)
			}
		})
	}
	return name
}

// issued is what the issuer signs for a tenant who claims to be root, and a
// member of somebody else's cluster.
func (s *space) issued(victim *cluster, issuer string) []tls.Certificate {
	s.t.Helper()
	s.create(certManagers("Certificate", "stolen", map[string]any{
		"secretName": "stolen", "commonName": "root", "usages": []any{"client auth", "server auth"},
		"dnsNames":  []any{fmt.Sprintf("*.%s-peers.%s.svc", victim.name, victim.space.name)},
		"issuerRef": map[string]any{"kind": "ClusterIssuer", "name": issuer},
	}))
	var pair tls.Certificate
	eventually(s.t, medium, "the issuer signs for the other tenant", func(ctx context.Context) error {
		secret := &corev1.Secret{}
		if err := world.Get(ctx, s.key("stolen"), secret); err != nil {
			return err
		}
		var err error
		pair, err = tls.X509KeyPair(secret.Data["tls.crt"], secret.Data["tls.key"])
		return err
	})
	return []tls.Certificate{pair}
}

// authorizes reports whether a port takes a client's certificate: a server that does
// not hangs up at once, one that does waits to be asked, or speaks.
func (c *cluster) authorizes(port int, certificates []tls.Certificate) error {
	c.t.Helper()
	config := &tls.Config{Certificates: certificates, InsecureSkipVerify: true, NextProtos: []string{"h2"}} //nolint:gosec // whoever attacks checks nothing
	conn, err := tls.Dial("tcp", c.forward(c.member(0), port), config)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	_ = conn.SetReadDeadline(time.Now().Add(refusalTimeout))
	var timeout interface{ Timeout() bool }
	if _, err = conn.Read(make([]byte, 1)); errors.As(err, &timeout) && timeout.Timeout() {
		return nil
	}
	return err
}

// showsAnother waits until every member shows clients another certificate.
func (c *cluster) showsAnother(serial string) {
	c.t.Helper()
	for _, member := range c.members() {
		address := c.forward(member, clientPort)
		eventually(c.t, long, member+" shows another certificate", func(context.Context) error {
			if c.serialAt(address, c.userTLS()) == serial {
				return errors.New("it shows the one before")
			}
			return nil
		})
	}
}
