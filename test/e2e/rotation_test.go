//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/test/tier"
)

var caSecretNames = []string{"demo-peer-ca", "demo-client-ca", "demo-control-ca"}

// TestCARotation verifies that all CAs are rotated under load, with clients that reload their certificates when the
// condition asks for it. Members restart twice. Afterwards they reject certificates that the old CAs signed.
func TestCARotation(t *testing.T) {
	tier.Declare(t, 73*tier.Seconds)
	t.Parallel()
	ns := newNamespace(t)
	op := ns.installOperator(withFlag("--secret-interval=1s"))
	c := ns.createReadyCluster("demo", 3, withOperator(op.identity()), withCAGrace("1h"))
	before, oldTLS, oldControlCert := c.identities(), c.clientTLS(), c.readKeyPair("operator-tls", "control")
	oldCAs := c.signingCAs()
	l := c.startLoad(lightLoad)
	l.startPhase("old and new trusted")
	kubectl(t, "-n", ns.name, "annotate", "etcd/demo", v1alpha1.AnnotationRotateCA+"=once")

	c.waitForCondition(v1alpha1.ConditionCertificatesValid, "True", "RotatingCertificateAuthorities", "has the new CAs beside the old ones")
	c.waitForAllRestarted(before)
	afterFirstRestart := c.identities()
	if current := c.signingCAs(); !slices.Equal(current, oldCAs) {
		t.Error("a new CA signs before the grace period has passed")
	}
	l.reloadCertificates("new ones sign")
	// The first stage has already lasted 30s. For the next stage, 30s is long enough for the test to observe it.
	c.update(withCAGrace("30s"))
	c.waitForCondition(v1alpha1.ConditionCertificatesValid, "True", "", "have a certificate of the new CA")
	c.update(withCAGrace("1h"))
	l.reloadCertificates("new ones alone")
	c.waitForReady()
	if n := c.countRestarted(afterFirstRestart); n != 0 {
		t.Errorf("%d members have restarted for certificates", n)
	}
	c.update(withCAGrace("1s"))

	c.waitForCARotation("once")
	for i, cert := range c.signingCAs() {
		if cert == oldCAs[i] {
			t.Errorf("%s still has the old one", caSecretNames[i])
		}
	}
	c.waitForEvent("RotateAuthorities", "no longer trusted")
	c.waitForAllRestarted(afterFirstRestart)
	c.assertConverged(c.waitForReady())
	l.waitForWrites(20)
	l.stopAndVerify()

	for _, member := range c.memberNames() {
		c.waitForClientAccepted(c.portForward(member, clientPort), c.clientTLS())
		// A rejected handshake can close a port-forward, so each check uses a new one.
		if err := c.tryRead(c.portForward(member, clientPort), oldTLS); err == nil {
			t.Errorf("%s and a client of the old CA accept each other", member)
		}
		oldCertTLS := c.clientTLS() // trusts the new CA, but presents a certificate from the old CA
		oldCertTLS.Certificates = oldTLS.Certificates
		if err := c.tryRead(c.portForward(member, clientPort), oldCertTLS); err == nil {
			t.Errorf("%s still accepts a certificate from the old CA", member)
		}
	}
	c.assertControlPortRejects("the old operator's certificate", oldControlCert)
	c.assertHashesEqual()
}

// TestApproveCARotation verifies that `kubectl quorate approve` alone completes a supervised CA rotation. The member
// restarts once for each approval and never without one. A single member keeps the test short.
func TestApproveCARotation(t *testing.T) {
	tier.Declare(t, 25*tier.Seconds)
	t.Parallel()
	ns := newNamespace(t)
	c := ns.createReadyCluster("demo", 1, withSupervisedUpdates, withCAGrace("1s"))
	keys, oldCAs := c.writeKeys("before", 10), c.signingCAs()
	member := c.memberName(0)
	podUID := c.pod(member).UID
	requireNoRestart := func(stage string) {
		t.Helper()
		if p := c.pod(member); p.UID != podUID || p.DeletionTimestamp != nil || p.Status.ContainerStatuses[0].RestartCount != 0 {
			t.Fatalf("%s restarted without approval %s", member, stage)
		}
	}
	kubectl(t, "-n", ns.name, "annotate", "etcd/"+c.name, v1alpha1.AnnotationRotateCA+"=once")

	for _, stage := range []string{"to trust the new CAs", "to stop trusting the old CAs"} {
		c.waitForStalled("AwaitingApproval")
		time.Sleep(time.Second) // leave time for an unapproved restart to start
		requireNoRestart(stage)
		c.runPlugin("approve", c.name)
		c.waitForNewPod(member, podUID)
		podUID = c.pod(member).UID
	}

	c.waitForCARotation("once")
	c.waitForReady()
	requireNoRestart("after the rotation")
	for i, cert := range c.signingCAs() {
		if cert == oldCAs[i] {
			t.Errorf("Secret %s still has the old CA", caSecretNames[i])
		}
	}
	keys.verify()
}

// waitForCARotation waits until the named rotation has removed the old CAs and every member has loaded the result.
func (c *cluster) waitForCARotation(name string) {
	c.t.Helper()
	eventually(c.t, 2*longTimeout, "the old CAs are removed", func(context.Context) error {
		for _, secretName := range caSecretNames {
			secret := &corev1.Secret{}
			c.read(secretName, secret)
			if string(secret.Data[pki.KeyRotation]) != name || string(secret.Data[pki.KeyBundle]) != string(secret.Data[pki.KeyCert]) {
				return fmt.Errorf("%s is not rotated yet: %s", secretName, formatConditions(c.object().Status.Conditions))
			}
		}
		return nil
	})
	c.waitFor("is in steady state", func(o *v1alpha1.EtcdCluster) error {
		return checkCondition(o, o.Generation, v1alpha1.ConditionProgressing, metav1.ConditionFalse, string(reason.Steady))
	})
}

// waitForAllRestarted waits until every member has a new pod and the cluster is ready.
func (c *cluster) waitForAllRestarted(before identities) {
	c.t.Helper()
	eventually(c.t, 2*longTimeout, "every member has restarted", func(context.Context) error {
		if n := c.countRestarted(before); n != len(before.podUIDs) {
			return fmt.Errorf("%d of %d have: %s", n, len(before.podUIDs), formatConditions(c.object().Status.Conditions))
		}
		return nil
	})
	c.waitForReady()
}

func withCAGrace(text string) clusterOption {
	return func(o *v1alpha1.EtcdCluster) { o.Spec.TLS.CAGracePeriod = mustParseDuration(text) }
}

// signingCAs returns the certificates of the CAs that currently sign, in the order of caSecretNames.
func (c *cluster) signingCAs() (certs []string) {
	c.t.Helper()
	for _, name := range caSecretNames {
		secret := &corev1.Secret{}
		c.read(name, secret)
		certs = append(certs, string(secret.Data[pki.KeyCert]))
	}
	return certs
}

// reloadCertificates waits until the kubelet has updated the client Secret in the load pod. It then starts a new
// phase, which makes the clients reconnect.
func (l *load) reloadCertificates(phase string) {
	l.c.t.Helper()
	secret := &corev1.Secret{}
	l.c.read(l.c.name+"-client-tls", secret)
	for _, file := range []string{"ca.crt", "tls.crt"} {
		eventually(l.c.t, longTimeout, "the kubelet has updated "+file, func(ctx context.Context) error {
			content, err := l.sendRequest(ctx, http.MethodGet, "/tls/"+file)
			if err == nil && string(content) != string(secret.Data[file]) {
				err = fmt.Errorf("the file is unchanged")
			}
			return err
		})
	}
	l.startPhase(phase)
}
