//go:build e2e

package e2e

import (
	"context"
	"crypto/tls"
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestLeafRotation verifies that certificates due for renewal are reissued, and that members load them without a
// restart. New client connections never fail meanwhile, with either the old or the new client certificate.
func TestLeafRotation(t *testing.T) {
	tier.Declare(t, 16*tier.Seconds)
	t.Parallel()
	ns := newNamespace(t)
	op := ns.installOperator(withFlag("--secret-interval=1s"))
	c := ns.createReadyCluster("demo", 3, withOperator(op.identity()))
	before, oldTLS := c.identities(), c.clientTLS()
	oldSerials := map[string]string{}
	dialers := map[string]func(*tls.Config) string{}
	for _, member := range c.memberNames() {
		address := c.portForward(member, clientPort)
		dialers[member] = func(config *tls.Config) string { return c.serialAt(address, config) }
		oldSerials[member] = dialers[member](oldTLS)
	}
	c.update(func(o *v1alpha1.EtcdCluster) {
		// Change both durations, so that the certificates issued for a year are due for renewal now.
		o.Spec.TLS.Validity, o.Spec.TLS.RenewBefore = mustParseDuration("1h"), mustParseDuration("59m50s")
	})
	handshakes := 0
	eventually(t, longTimeout, "every member shows a new certificate", func(context.Context) error {
		var pendingMembers []string
		for member, dial := range dialers {
			for _, config := range []*tls.Config{oldTLS, c.clientTLS()} {
				if handshakes++; dial(config) == oldSerials[member] {
					pendingMembers = append(pendingMembers, member)
				}
			}
		}
		if len(pendingMembers) > 0 {
			return fmt.Errorf("%v show the old one", pendingMembers)
		}
		return nil
	})
	t.Logf("%d handshakes, none failed", handshakes)
	c.writeKeysWith(c.dial(c.memberName(0)), "renewed", 3).verify()
	c.assertUnchanged(before)
	for name, p := range c.pods() {
		if n := p.Status.ContainerStatuses[0].RestartCount; n != 0 {
			t.Errorf("the container of %s has restarted %d times", name, n)
		}
	}
	c.assertHashesEqual() // the peers have reconnected too, or were never disconnected
}

// servedSerial returns the serial number of the certificate that member 0 presents to clients.
func (c *cluster) servedSerial() string {
	c.t.Helper()
	return c.serialAt(c.portForward(c.memberName(0), clientPort), c.clientTLS())
}

// serialAt returns the serial number of the server certificate at the address. A failed handshake fails the test.
func (c *cluster) serialAt(address string, config *tls.Config) string {
	c.t.Helper()
	config = config.Clone()
	config.NextProtos = []string{"h2"} // without ALPN, etcd closes the connection
	conn, err := tls.Dial("tcp", address, config)
	if err != nil {
		c.t.Fatalf("connect to %s: %v", address, err)
	}
	defer func() { _ = conn.Close() }()
	// The server verifies the client certificate after the client has finished its handshake. If it accepts the
	// certificate, it sends data first.
	_ = conn.SetReadDeadline(time.Now().Add(callTimeout))
	if _, err := conn.Read(make([]byte, 1)); err != nil {
		c.t.Fatalf("%s ends the connection: %v", address, err)
	}
	return conn.ConnectionState().PeerCertificates[0].SerialNumber.String()
}

func mustParseDuration(text string) *v1alpha1.Duration {
	d, err := time.ParseDuration(text)
	if err != nil {
		panic(err)
	}
	return &v1alpha1.Duration{Duration: d}
}
