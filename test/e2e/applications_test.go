//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestApplications verifies that real applications, configured as in docs/client-examples.md, keep working while the operator
// changes their cluster. Each runs once with TLS, and once with a password over plaintext. None is restarted, and none is logged out.
// Interruptions are logged but not asserted, because they depend on the machine's load.
func TestApplications(t *testing.T) {
	tier.Declare(t, 160*tier.Seconds, tier.Loopback, tier.Root, tier.Applications)
	ns := newNamespace(t)
	ns.create(newBackupPVC(), newPVCStore())
	c := ns.createReadyCluster("demo", 3, withAuth(v1alpha1.AuthEnabled), func(o *v1alpha1.EtcdCluster) {
		o.Spec.TLS.Plaintext = v1alpha1.PlaintextWithPassword
	})
	apps := c.startApplications()

	apps.runThrough("new user", func() {
		c.create(c.newEtcdUser("other", v1alpha1.CredentialsPassword, "/other/"))
		waitForAccess(t, c.waitForUser("other").dial(0), "/other/key", "")
	})
	apps.runThrough("renewal", apps.renewCertificates)
	c.createBackup("first", pvcStore).waitForComplete()
	apps.runThrough("replacement", func() {
		before := c.identities()
		c.deleteVolume(1)
		c.waitForReplacement(1, before)
	})

	apps.waitForFirstCertificatesToExpire()
	slowest := apps.runThrough("rollout", func() {
		before := c.identities()
		c.update(withSnapshotCount(5000))
		c.waitForAllRestarted(before)
	})
	recordRolloutGap(t, slowest)

	// Patroni demotes PostgreSQL while etcd is down, and must promote it again.
	apps.recoverFrom("restore", func() {
		c.createRestore("first", "back").waitForComplete()
		c.waitForReady()
	})
}

// recordRolloutGap writes .images/applications.json for make bench.
func recordRolloutGap(t *testing.T, slowest probeGap) {
	t.Helper()
	t.Logf("apps.rollout.gap.seconds %.2f (%s)", slowest.duration.Seconds(), slowest.probe)
	path := testEnv.repoPath(".images", "applications.json")
	must(t, os.MkdirAll(filepath.Dir(path), 0o755))
	must(t, os.WriteFile(path, fmt.Appendf(nil, "{\"probe\": %q, \"seconds\": %.2f}\n", slowest.probe, slowest.duration.Seconds()), 0o644))
}

// renewCertificates makes the operator issue new certificates for the members and the applications, and mounts them.
func (s *applicationSet) renewCertificates() {
	s.t.Helper()
	oldSerial, oldTLS := s.servedSerial(), s.object().Spec.TLS
	for _, a := range s.applications {
		if a.user.object.Spec.Validity != nil { // The cluster's validity does not apply to this certificate.
			updateObject(s.namespace, a.user.secret.Name, &corev1.Secret{}, func(o *corev1.Secret) { o.Data[corev1.TLSCertKey] = []byte{} })
		}
	}
	s.update(func(o *v1alpha1.EtcdCluster) {
		o.Spec.TLS.Validity, o.Spec.TLS.RenewBefore = mustParseDuration("1h"), mustParseDuration("59m50s")
	})
	for _, a := range s.applications {
		secret := &corev1.Secret{}
		eventually(s.t, longTimeout, a.name+" has a new certificate", func(context.Context) error {
			s.read(a.user.secret.Name, secret)
			if cert := secret.Data[corev1.TLSCertKey]; len(cert) == 0 || bytes.Equal(cert, a.user.secret.Data[corev1.TLSCertKey]) {
				return errors.New("it was not issued yet")
			}
			return nil
		})
		a.mountSecret(secret.Data)
	}
	eventually(s.t, longTimeout, "a member serves a new certificate", func(context.Context) error {
		if s.servedSerial() == oldSerial {
			return errors.New("it serves the old one")
		}
		return nil
	})
	s.update(func(o *v1alpha1.EtcdCluster) { o.Spec.TLS = oldTLS })
	s.waitForReady()
}

func (s *applicationSet) waitForFirstCertificatesToExpire() {
	s.t.Helper()
	eventually(s.t, longTimeout, "the first certificates have expired", func(context.Context) error {
		if time.Now().Before(s.firstExpiry) {
			return errors.New("they are still valid")
		}
		return nil
	})
}
