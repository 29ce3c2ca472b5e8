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
	"github.com/quorate/quorate/test/tier"
)

// TestTwoTenantsOneIssuer verifies that a running cluster can switch from its own CA to an Issuer, to a ClusterIssuer
// and back, without errors for clients that reload ca.crt in time. Another tenant that can get any certificate from
// the same issuer is rejected both as a client and as a peer.
func TestTwoTenantsOneIssuer(t *testing.T) {
	tier.Declare(t, 60*tier.Seconds, tier.Kubelets)
	t.Parallel()
	ns, otherTenant := newNamespace(t), newNamespace(t)
	op := ns.installOperator(withFlag("--secret-interval=1s"))
	c := ns.createReadyCluster("demo", 3, withOperator(op.identity()))
	before := c.identities()
	ns.create(newCASecret(t, "ours"), newCertManagerObject("Issuer", "ours", caIssuerSpec("ours")))
	issuer := createClusterIssuer(t, ns.name)
	l := c.startLoad(lightLoad)

	for _, issuerRef := range []v1alpha1.IssuerReference{{Kind: "Issuer", Name: "ours"}, {Kind: "ClusterIssuer", Name: issuer}} {
		oldSerial := c.servedSerial()
		c.update(func(o *v1alpha1.EtcdCluster) {
			withCAGrace("1h")(o)
			o.Spec.TLS.IssuerRef = &issuerRef
		})
		c.waitForCondition(v1alpha1.ConditionCertificatesValid, metav1.ConditionTrue, "", "has its CA beside the old one")
		l.reloadCertificates("the " + issuerRef.Kind + " is trusted too")
		if c.servedSerial() != oldSerial {
			t.Errorf("members show the %s's certificate before the grace period has passed", issuerRef.Kind)
		}
		c.update(withCAGrace("1s"))
		c.waitForNewSerial(oldSerial)
		l.startPhase("the " + issuerRef.Kind + "'s certificate")
	}

	impostorCert := otherTenant.issueImpostorCert(c, issuer)
	for _, port := range []int{clientPort, peerPort} {
		if err := c.checkCertAccepted(port, impostorCert); err == nil {
			t.Errorf("port %d lets another tenant of the issuer in", port)
		}
	}
	if err := c.checkCertAccepted(peerPort, c.readKeyPair("member-tls", "peer")); err != nil {
		t.Errorf("a peer of the cluster is refused: %v", err)
	}

	issuerSerial := c.servedSerial()
	c.update(func(o *v1alpha1.EtcdCluster) { o.Spec.TLS.IssuerRef = nil })
	c.waitForNewSerial(issuerSerial)
	l.startPhase("its own certificate")
	l.stopAndVerify()
	c.assertUnchanged(before)
}

// createClusterIssuer creates a ClusterIssuer with a new CA and returns its name.
func createClusterIssuer(t *testing.T, name string) string {
	t.Helper()
	secret, issuer := newCASecret(t, name), newCertManagerObject("ClusterIssuer", name, caIssuerSpec(name))
	secret.Namespace = "cert-manager"
	for _, o := range []client.Object{secret, issuer} {
		if err := testEnv.Create(callContext(t), o); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			if err := testEnv.Delete(context.Background(), o); err != nil && !apierrors.IsNotFound(err) {
				t.Error(err)
			}
		})
	}
	return name
}

// issueImpostorCert obtains a certificate from the issuer with the common name root and the peer DNS names of another
// tenant's cluster.
func (ns *namespace) issueImpostorCert(victim *cluster, issuer string) []tls.Certificate {
	ns.t.Helper()
	ns.create(newCertManagerObject("Certificate", "stolen", map[string]any{
		"secretName": "stolen", "commonName": "root", "usages": []any{"client auth", "server auth"},
		"dnsNames":  []any{fmt.Sprintf("*.%s-peers.%s.svc", victim.name, victim.namespace.name)},
		"issuerRef": map[string]any{"kind": "ClusterIssuer", "name": issuer},
	}))
	var pair tls.Certificate
	eventually(ns.t, mediumTimeout, "the issuer signs for the other tenant", func(ctx context.Context) error {
		secret := &corev1.Secret{}
		if err := testEnv.Get(ctx, ns.key("stolen"), secret); err != nil {
			return err
		}
		var err error
		pair, err = tls.X509KeyPair(secret.Data["tls.crt"], secret.Data["tls.key"])
		return err
	})
	return []tls.Certificate{pair}
}

// checkCertAccepted returns an error if the port rejects the client certificate. A server that rejects it closes the
// connection immediately. A server that accepts it waits for a request or sends data.
func (c *cluster) checkCertAccepted(port int, certificates []tls.Certificate) error {
	c.t.Helper()
	config := &tls.Config{Certificates: certificates, InsecureSkipVerify: true, NextProtos: []string{"h2"}} //nolint:gosec // simulates an attacker
	conn, err := tls.Dial("tcp", c.portForward(c.memberName(0), port), config)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	_ = conn.SetReadDeadline(time.Now().Add(rejectionTimeout))
	var timeout interface{ Timeout() bool }
	if _, err = conn.Read(make([]byte, 1)); errors.As(err, &timeout) && timeout.Timeout() {
		return nil
	}
	return err
}

// waitForNewSerial waits until every member presents a server certificate with a different serial number.
func (c *cluster) waitForNewSerial(oldSerial string) {
	c.t.Helper()
	for _, member := range c.memberNames() {
		address := c.portForward(member, clientPort)
		eventually(c.t, longTimeout, member+" shows another certificate", func(context.Context) error {
			if c.serialAt(address, c.clientTLS()) == oldSerial {
				return errors.New("it presents the old certificate")
			}
			return nil
		})
	}
}
